package io.spillway.gateway.swift.manifest;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectFilters;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.swift.request.Json;

/** The system metadata that makes an object stand for its segments. See docs/internals/formats/swift.md. */
public sealed interface Manifest {
    /**
     * The object's bytes list the segments. The ETag ends with a dash and their number, so S3 clients do not take it
     * for an MD5.
     */
    record Static(long size, String etag) implements Manifest {}

    /** @param location the percent-encoded {@code container/prefix} of the segments */
    record Dynamic(String location) implements Manifest {}

    static Optional<Manifest> of(ObjectAttributes attributes) {
        return attributes.system(ObjectFilters.MANIFEST).map(text -> text.startsWith("static ")
                ? new Static(Long.parseLong(text.split(" ")[1]), text.split(" ")[2])
                : new Dynamic(text.substring("dynamic ".length())));
    }

    static boolean isStatic(ObjectStat object) {
        return of(object.attributes()).orElse(null) instanceof Static;
    }

    default ObjectAttributes mark(ObjectAttributes attributes) {
        return attributes.withSystem(ObjectFilters.MANIFEST, Optional.of(switch (this) {
            case Static(long size, String etag) -> "static " + size + " " + etag;
            case Dynamic(String location) -> "dynamic " + location;
        }));
    }

    /** Reads the segments of a static manifest. */
    static JsonNode segments(ObjectContent stored) throws IOException, ObjectStoreException {
        ByteBuffer json = ByteBuffer.allocate(Math.toIntExact(stored.stat().size()));
        while (json.hasRemaining()) {
            if (stored.read(json) < 0) {
                throw new EOFException("the manifest " + stored.stat().ref() + " ends early");
            }
        }
        return Json.parse(json.array());
    }

    /** The bytes that a segment of a static manifest contributes. */
    static ByteRange range(JsonNode segment) {
        if (!segment.has("range")) {
            return new ByteRange(0, segment.has("data") ? data(segment).length : segment.path("bytes").asLong());
        }
        String[] ends = segment.path("range").asText().split("-");
        return new ByteRange(Long.parseLong(ends[0]), Long.parseLong(ends[1]) - Long.parseLong(ends[0]) + 1);
    }

    static byte[] data(JsonNode segment) {
        return Base64.getDecoder().decode(segment.path("data").asText());
    }

    /** An object's ETag in Swift, which has no part count. */
    static String hash(ObjectStat object) {
        int dash = object.etag().indexOf('-');
        return dash < 0 ? object.etag() : object.etag().substring(0, dash);
    }

    static String md5(byte[] bytes) {
        return HexFormat.of().formatHex(Digests.md5().digest(bytes));
    }
}
