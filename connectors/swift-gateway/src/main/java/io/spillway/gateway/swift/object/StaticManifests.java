package io.spillway.gateway.swift.object;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.request.PercentCoding;
import io.spillway.gateway.swift.container.ContainerNames;
import io.spillway.gateway.swift.manifest.Manifest;
import io.spillway.gateway.swift.manifest.SwiftFilters;
import io.spillway.gateway.swift.request.Json;
import io.spillway.gateway.swift.request.SwiftCall;
import io.spillway.gateway.swift.request.SwiftException;
import io.spillway.gateway.swift.request.SwiftPath;

import static java.nio.charset.StandardCharsets.UTF_8;
/** Checks an uploaded manifest against its segments. */
public record StaticManifests(ObjectReader store, ContainerNames names) {
    public static final int MAX_SEGMENTS = 1000;
    /** Readers keep a manifest in memory. */
    public static final int MAX_BYTES = 2 << 20;
    /** Nested manifests could otherwise overflow a long. */
    private static final long MAX_SIZE = 1L << 52;
    private static final Set<String> FIELDS = Set.of("path", "etag", "size_bytes", "range");

    /** @param hash the ETag of the whole object in Swift */
    record ValidatedManifest(String json, String hash, Manifest manifest) {}

    ValidatedManifest check(SwiftCall call, SwiftPath target, byte[] json) throws SwiftException, ObjectStoreException {
        List<JsonNode> segments = new ArrayList<>();
        StringBuilder errors = new StringBuilder();
        for (JsonNode entry : parse(json)) {
            try {
                segments.add(entry.has("data") ? inline(entry) : segment(call, target, entry));
            } catch (SwiftException e) {
                errors.append('\n').append(PercentCoding.encodeKey(entry.path("path").asText())).append(", ")
                        .append(e.status() == 400 ? e.getMessage() : e.statusLine());
            }
        }
        if (!errors.isEmpty()) {
            throw new SwiftException(400, "Errors:" + errors);
        }
        String hash = Manifest.md5(segments
                .stream().map(segment -> segment.has("data")
                        ? Manifest.md5(Manifest.data(segment))
                        : segment.path("hash").asText()
                                + (segment.has("range") ? ":" + segment.path("range").asText() + ";" : ""))
                .collect(Collectors.joining()).getBytes(UTF_8));
        long size = segments.stream().mapToLong(segment -> Manifest.range(segment).length()).sum();
        String stored = Json.write(segments);
        if (size > MAX_SIZE || stored.length() > 2 * MAX_BYTES) {
            throw new SwiftException(413, "The object or its manifest is too large; use fewer segments");
        }
        if (!Upload.etag(call).orElse(hash).equalsIgnoreCase(hash)) {
            throw new SwiftException(422, "The ETag must be the MD5 of the segments' ETags");
        }
        return new ValidatedManifest(stored, hash, new Manifest.Static(size, hash + "-" + segments.size()));
    }

    private static JsonNode parse(byte[] json) throws SwiftException {
        try {
            JsonNode entries = Json.parse(json);
            int objects = entries.findValues("path").size();
            if (!entries.isArray() || objects == 0) {
                throw new SwiftException(400, "The manifest must be a list with at least one segment that has a path");
            }
            if (objects > MAX_SEGMENTS || entries.size() > 3 * MAX_SEGMENTS) {
                throw new SwiftException(413, "A manifest has at most " + MAX_SEGMENTS + " segments; use larger ones");
            }
            return entries;
        } catch (IOException _) {
            throw new SwiftException(400, "The manifest must be valid JSON");
        }
    }

    private static JsonNode inline(JsonNode entry) throws SwiftException {
        try {
            require(entry.size() == 1 && entry.path("data").isTextual() && Manifest.data(entry).length > 0,
                    "A data segment has at least one byte and no other field");
            return entry;
        } catch (IllegalArgumentException _) {
            throw new SwiftException(400, "A data segment must be Base64");
        }
    }

    private JsonNode segment(SwiftCall call, SwiftPath target, JsonNode entry)
            throws SwiftException, ObjectStoreException {
        require(entry.properties().stream().allMatch(field -> FIELDS.contains(field.getKey())),
                "Only path, etag, size_bytes and range are allowed");
        SwiftPath path = SwiftPath.in(target.account(), entry.path("path").asText());
        require(!path.equals(target), "A manifest must not include itself");
        ObjectStat stat = stat(call, names.object(path));
        require(!entry.hasNonNull("size_bytes") || entry.path("size_bytes").asLong(-1) == stat.size(), "Size Mismatch");
        require(!entry.hasNonNull("etag") || entry.path("etag").asText().replace("\"", "").equals(Manifest.hash(stat)),
                "Etag Mismatch");
        ObjectNode segment = ObjectListings.entry("/" + path.withinAccount(), stat);
        if (Manifest.isStatic(stat)) {
            segment.put("sub_slo", true);
        }
        if (entry.hasNonNull("range")) {
            List<ByteRange> ranges = Ranges.parse("bytes=" + entry.path("range").asText(), stat.size())
                    .orElse(List.of());
            require(ranges.size() == 1, "Unsatisfiable Range");
            if (ranges.getFirst().length() < stat.size()) {
                segment.put("range", Ranges.text(ranges.getFirst()));
            }
        }
        return segment;
    }

    private ObjectStat stat(SwiftCall call, ObjectRef ref) throws SwiftException, ObjectStoreException {
        try {
            return SwiftFilters.asSegment(() -> store.stat(call.reading(ref), ref));
        } catch (ObjectStoreException.NoSuchKey | ObjectStoreException.AccessDenied
                | ObjectStoreException.BeyondKeyRights e) {
            throw SwiftException.of(e);
        }
    }

    private static void require(boolean condition, String message) throws SwiftException {
        if (!condition) {
            throw new SwiftException(400, message);
        }
    }

    /** Converts stored segments to the form that a PUT takes. */
    static JsonNode asUploaded(JsonNode segments) {
        JsonNode copy = segments.deepCopy();
        for (JsonNode segment : copy) {
            if (segment instanceof ObjectNode entry && entry.has("name")) {
                entry.put("path", entry.path("name").asText()).put("etag", entry.path("hash").asText())
                        .put("size_bytes", entry.path("bytes").asLong()).retain(FIELDS);
            }
        }
        return copy;
    }
}
