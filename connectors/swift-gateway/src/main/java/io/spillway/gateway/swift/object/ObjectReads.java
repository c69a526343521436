package io.spillway.gateway.swift.object;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.Preconditions;
import io.spillway.gateway.swift.container.ContainerNames;
import io.spillway.gateway.swift.manifest.JoinedContent;
import io.spillway.gateway.swift.manifest.Manifest;
import io.spillway.gateway.swift.manifest.SwiftFilters;
import io.spillway.gateway.swift.request.Format;
import io.spillway.gateway.swift.request.Json;
import io.spillway.gateway.swift.request.Metadata;
import io.spillway.gateway.swift.request.SwiftCall;
import io.spillway.gateway.swift.request.SwiftException;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
/** GET and HEAD of an object. */
public record ObjectReads(ObjectReader store, ContainerNames names) {
    public S3Response get(SwiftCall call) throws SwiftException, ObjectStoreException, IOException {
        try {
            return read(call);
        } catch (ObjectStoreException.IsDeleteMarker e) {
            return S3Response.of(404, Map.of(ObjectMetadata.VERSION, e.marker().id().toString(), ObjectMetadata.TYPE,
                    ObjectMetadata.DELETE_MARKER));
        }
    }

    private S3Response read(SwiftCall call) throws SwiftException, ObjectStoreException, IOException {
        ObjectRef ref = call.versionOf(names.object(call.path()));
        if (call.isHead() && !wantsManifest(call)) {
            ObjectStat stat = store.stat(call.reading(ref), ref);
            var _ = Envelope.checkCustomerKey(Envelope.of(stat.attributes()), Optional.empty());
            return respond(call, ref, stat, Optional.empty());
        }
        ObjectContent content = open(call, ref);
        boolean handedOn = false;
        try {
            ObjectStat stat = content.stat();
            S3Response response = wantsManifest(call) && (Manifest.isStatic(stat) || ObjectMetadata.isComposite(stat))
                    ? manifest(call, content)
                    : respond(call, ref, stat, call.isHead() ? Optional.empty() : Optional.of(content));
            handedOn = response.body() instanceof S3Response.Content;
            return response;
        } finally {
            if (!handedOn) {
                content.close();
            }
        }
    }

    static boolean wantsManifest(SwiftCall call) {
        return call.parameter("multipart-manifest").equals("get");
    }

    ObjectContent open(SwiftCall call, ObjectRef ref) throws ObjectStoreException {
        return wantsManifest(call) ? openUnjoined(call, ref) : store.get(call.reading(ref), ref);
    }

    ObjectContent openUnjoined(SwiftCall call, ObjectRef ref) throws ObjectStoreException {
        return SwiftFilters.unjoined(() -> store.get(call.reading(ref), ref));
    }

    /** An S3 multipart object has no segments, so clients find none to delete. */
    private static S3Response manifest(SwiftCall call, ObjectContent stored) throws IOException, ObjectStoreException {
        JsonNode segments = Manifest.isStatic(stored.stat()) ? Manifest.segments(stored) : Json.stored("[]");
        boolean raw = call.parameter("format").equals("raw");
        String json = (raw ? StaticManifests.asUploaded(segments) : segments).toString();
        String etag = Manifest.md5(json.getBytes(UTF_8));
        int status = precondition(call, etag, stored.stat());
        S3Response response = Format.JSON
                .response(status, ObjectMetadata.headers(stored.stat()), status == 200 ? json : "")
                .withHeader("etag", etag);
        return raw ? response.withHeader(ObjectMetadata.TYPE, ObjectMetadata.type(stored.stat())) : response;
    }

    private S3Response respond(SwiftCall call, ObjectRef ref, ObjectStat stat, Optional<ObjectContent> content)
            throws SwiftException, ObjectStoreException, IOException {
        Map<String, String> headers = ObjectMetadata.headers(stat);
        if (Manifest.isStatic(stat)) {
            headers.put("x-manifest-etag", store.stat(call.systemContext(), stat.ref()).etag());
        }
        int status = precondition(call, Manifest.hash(stat), stat);
        if (status != 200) {
            return S3Response.of(status, headers);
        }
        Optional<List<ByteRange>> ranges = wantsPart(call, stat)
                ? Optional.of(part(call, ref, headers))
                : call.header("range")
                        .filter(_ -> !call.isHead() && conditions(call, Manifest.hash(stat), stat).allowsRange())
                        .flatMap(range -> Ranges.parse(range, stat.size()));
        if (ranges.isEmpty()) {
            return new S3Response(200, headers, body(content, stat.size()));
        }
        if (ranges.get().isEmpty()) {
            headers.remove("content-encoding");
            return Format.TEXT.response(416, headers, "The range is outside the object").withHeader("content-range",
                    "bytes */" + stat.size());
        }
        if (ranges.get().size() > 1) {
            return multipart(call, ref, content.orElseThrow(), ranges.get());
        }
        ByteRange range = ranges.get().getFirst();
        content.ifPresent(open -> open.select(range));
        headers.put("content-range", Ranges.contentRange(range, stat.size()));
        return new S3Response(206, headers, body(content, range.length()));
    }

    private static S3Response.Body body(Optional<ObjectContent> content, long length) {
        return content.isPresent() ? new S3Response.Content(content.get(), length) : new S3Response.LengthOnly(length);
    }

    static boolean wantsPart(SwiftCall call, ObjectStat stat) {
        return call.head().query().has("part-number") && Manifest.isStatic(stat);
    }

    /** Returns no range for a part past the end. */
    List<ByteRange> part(SwiftCall call, ObjectRef ref, Map<String, String> headers)
            throws SwiftException, ObjectStoreException, IOException {
        if (!call.parameter("part-number").matches("[1-9]\\d{0,8}") || call.header("range").isPresent()) {
            throw new SwiftException(400, "part-number must be a positive integer, and excludes a Range header");
        }
        int number = Integer.parseInt(call.parameter("part-number"));
        try (ObjectContent stored = openUnjoined(call, ref)) {
            List<Long> sizes = new ArrayList<>();
            if (Manifest.isStatic(stored.stat())) {
                Manifest.segments(stored).forEach(segment -> sizes.add(Manifest.range(segment).length()));
            }
            headers.put("x-parts-count", Integer.toString(sizes.size()));
            return number > sizes.size()
                    ? List.of()
                    : List.of(new ByteRange(sizes.stream().limit(number - 1).reduce(0L, Long::sum),
                            sizes.get(number - 1)));
        }
    }

    private S3Response multipart(SwiftCall call, ObjectRef ref, ObjectContent content, List<ByteRange> ranges) {
        ObjectStat stat = content.stat();
        String boundary = UUID.randomUUID().toString().replace("-", "");
        JoinedContent.Opener same = () -> {
            ObjectContent again = open(call, ref);
            if (!again.stat().etag().equals(stat.etag())) {
                again.close();
                throw new ObjectStoreException.Unavailable(ref + " was replaced during the request", Duration.ZERO);
            }
            return again;
        };
        List<JoinedContent.Piece> pieces = new ArrayList<>();
        for (ByteRange range : ranges) {
            pieces.add(new JoinedContent.Literal(ISO_8859_1.encode(
                    (pieces.isEmpty() ? "--" : "\r\n--") + boundary + "\r\nContent-Type: " + ObjectMetadata.type(stat)
                            + "\r\nContent-Range: " + Ranges.contentRange(range, stat.size()) + "\r\n\r\n")));
            pieces.add(new JoinedContent.Slice(same, range));
        }
        pieces.add(new JoinedContent.Literal(ISO_8859_1.encode("\r\n--" + boundary + "--")));
        long length = pieces.stream().mapToLong(JoinedContent::length).sum();
        return new S3Response(206, ObjectMetadata.headers(stat),
                new S3Response.Content(new JoinedContent(content::close, stat, length, () -> pieces), length))
                .withHeader(ObjectMetadata.TYPE, "multipart/byteranges;boundary=" + boundary);
    }

    /** Returns 200 if the request's conditions hold. */
    static int precondition(SwiftCall call, String etag, ObjectStat stat) {
        Preconditions conditions = conditions(call, etag, stat);
        return conditions.findMismatch().map(_ -> 412).or(() -> conditions.findNotModified().map(_ -> 304)).orElse(200);
    }

    private static Preconditions conditions(SwiftCall call, String etag, ObjectStat stat) {
        return new Preconditions(call.head().headers(), "", etag, Metadata.lastModified(stat.modified()));
    }
}
