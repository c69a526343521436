package io.spillway.gateway.swift.object;

import java.net.URLConnection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.gateway.s3.date.HttpDates;
import io.spillway.gateway.swift.manifest.Expirer;
import io.spillway.gateway.swift.manifest.Manifest;
import io.spillway.gateway.swift.request.Metadata;
import io.spillway.gateway.swift.request.SwiftCall;
import io.spillway.gateway.swift.request.SwiftException;
import io.spillway.gateway.swift.request.SwiftPath;
/** Converts between Swift's object headers and the store's attributes. */
final class ObjectMetadata {
    static final String TYPE = "content-type";
    static final String VERSION = "x-object-version-id";
    static final String DYNAMIC = "x-object-manifest";
    static final String DELETE_MARKER = "application/x-deleted;swift_versions_deleted=1";
    private static final String META = "x-object-meta-";
    private static final String DEFAULT_TYPE = "application/octet-stream";
    private static final List<String> STORED_HEADERS = List.of(TYPE, "content-encoding", "content-disposition",
            "content-language", "cache-control", "expires", "x-robots-tag");
    private static final long LATEST_EXPIRY = 9_999_999_999L;

    private ObjectMetadata() {}

    /** Applies the request's headers to inherited attributes. */
    static ObjectAttributes of(SwiftCall call, ObjectAttributes inherited) throws SwiftException {
        Map<String, String> headers = new HashMap<>(inherited.headers());
        headers.keySet().removeIf(name -> !STORED_HEADERS.contains(name) && !name.equals(Expirer.DELETE_AT));
        STORED_HEADERS.forEach(name -> call.header(name).ifPresent(value -> headers.put(name, value)));
        if (!headers.containsKey(TYPE) || call.header("x-detect-content-type").filter(Metadata::isTrue).isPresent()) {
            headers.put(TYPE, Objects.requireNonNullElse(URLConnection.guessContentTypeFromName(call.path().object()),
                    DEFAULT_TYPE));
        }
        deleteAt(call).ifPresent(at -> headers.put(Expirer.DELETE_AT, Long.toString(at)));
        Map<String, String> changes = new HashMap<>();
        Metadata.changes(call, META).forEach((name, value) -> changes.put(name.substring(META.length()), value));
        ObjectAttributes attributes = new ObjectAttributes(headers,
                changes.isEmpty() ? inherited.metadata() : Metadata.merge(inherited.metadata(), changes, ""));
        Optional<String> location = call.header(DYNAMIC);
        if (location.isEmpty()) {
            return attributes;
        }
        if (!location.get().matches("[^/?&][^?&]*")
                || SwiftPath.in(call.path().account(), SwiftPath.decode(location.get())).object().isEmpty()) {
            throw new SwiftException(400, "X-Object-Manifest must be in the format container/prefix");
        }
        return new Manifest.Dynamic(location.get()).mark(attributes);
    }

    private static OptionalLong deleteAt(SwiftCall call) throws SwiftException {
        Optional<String> after = call.header("x-delete-after");
        Optional<String> given = after.or(() -> call.header(Expirer.DELETE_AT));
        if (given.isEmpty()) {
            return OptionalLong.empty();
        }
        String name = after.isPresent() ? "X-Delete-After" : "X-Delete-At";
        if (!given.get().matches("-?\\d+")) {
            throw new SwiftException(400, "Non-integer " + name);
        }
        long now = call.time().getEpochSecond();
        long at = (long) Math.min(LATEST_EXPIRY, Double.parseDouble(given.get())) + (after.isPresent() ? now : 0);
        if (at <= now) {
            throw new SwiftException(400, name + " in past");
        }
        return OptionalLong.of(Math.min(at, LATEST_EXPIRY));
    }

    static String type(ObjectStat object) {
        return object.attributes().headers().getOrDefault(TYPE, DEFAULT_TYPE);
    }

    static ObjectAttributes onlyType(String type) {
        return new ObjectAttributes(Map.of(TYPE, type), Map.of());
    }

    /** Whether the ETag is not the MD5 of the bytes. */
    static boolean isComposite(ObjectStat object) {
        return object.etag().contains("-");
    }

    /** The headers of a response to a write. */
    static Map<String, String> headersForWriteResponse(ObjectStat object) {
        Map<String, String> headers = new HashMap<>();
        headers.put("etag", isComposite(object) ? '"' + Manifest.hash(object) + '"' : object.etag());
        headers.put("last-modified", lastModified(object));
        object.publicId().filter(version -> !version.equals(VersionId.NULL))
                .ifPresent(version -> headers.put(VERSION, version.toString()));
        return headers;
    }

    static String lastModified(ObjectStat object) {
        return HttpDates.formatForHeader(Metadata.lastModified(object.modified()));
    }

    /** The headers of a response to a read. */
    static Map<String, String> headers(ObjectStat object) {
        Map<String, String> headers = headersForWriteResponse(object);
        headers.putAll(object.attributes().visible().headers());
        headers.put(TYPE, type(object));
        headers.put("accept-ranges", "bytes");
        headers.put("x-timestamp", Metadata.timestamp(object.modified()));
        object.attributes().metadata().forEach((name, value) -> headers.put(META + name,
                Metadata.encodeHeaderValue(value)));
        Manifest manifest = Manifest.of(object.attributes()).orElse(null);
        if (manifest instanceof Manifest.Dynamic(String location)) {
            headers.put(DYNAMIC, location);
        } else if (manifest != null || isComposite(object)) {
            // Without this header, clients compare the ETag of an S3 multipart object with its MD5.
            headers.put("x-static-large-object", "True");
        }
        return headers;
    }
}
