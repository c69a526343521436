package io.spillway.gateway.swift.object;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.http.Frontend;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.PercentCoding;
import io.spillway.gateway.swift.container.ContainerNames;
import io.spillway.gateway.swift.container.ContainerOperations;
import io.spillway.gateway.swift.manifest.Manifest;
import io.spillway.gateway.swift.request.Format;
import io.spillway.gateway.swift.request.Json;
import io.spillway.gateway.swift.request.SwiftCall;
import io.spillway.gateway.swift.request.SwiftException;
import io.spillway.gateway.swift.request.SwiftPath;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
/**
 * Bulk delete, and the delete of a static large object with its segments. As in Swift, failures are reported in the
 * body of a 200.
 */
public record BulkDeletes(ContainerNames names, ContainerOperations containers, ObjectReads reads,
        ObjectWrites writes) {
    public static final int MAX_DELETES = 10_000;
    private static final int MAX_BYTES = 4 << 20;
    /** Concurrent deletes share a sync of the log. */
    private static final int MAX_CONCURRENT_DELETES = 32;

    private record Failure(String name, SwiftException error) {}

    public S3Response bulkDelete(SwiftCall call) throws SwiftException, IOException {
        if (call.caller().isAnonymous()) {
            throw new SwiftException(401, "A bulk delete needs a token");
        }
        Format format = Format.of(call);
        List<String> lines = new String(call.readBody(MAX_BYTES), ISO_8859_1).lines()
                .map(line -> line.strip().replaceFirst("^/+", "")).filter(line -> !line.isEmpty())
                .limit(MAX_DELETES + 1).toList();
        if (lines.size() > MAX_DELETES) {
            throw new SwiftException(413, "A bulk delete takes at most " + MAX_DELETES + " names");
        }
        Map<Boolean, List<String>> byIsObject = lines.stream()
                .collect(Collectors.partitioningBy(line -> line.matches("(?s)[^/]+/.+")));
        List<Failure> failures = deleteAll(call, byIsObject.getOrDefault(true, List.of()));
        failures.addAll(deleteAll(call, byIsObject.getOrDefault(false, List.of())));
        return report(format, lines.size(), failures);
    }

    /** Keeps the manifest if a segment cannot be deleted, so that the request can be repeated. */
    public S3Response deleteWithSegments(SwiftCall call) throws SwiftException, ObjectStoreException, IOException {
        Format format = Format.of(call);
        writes.authoriseDelete(call, call.versionOf(names.object(call.path())));
        var _ = writes.requireDeletable(call);
        Set<String> segments = new LinkedHashSet<>();
        Deque<String> nested = new ArrayDeque<>();
        collectSegments(call, call.versionOf(names.object(call.path())), segments, nested);
        while (!nested.isEmpty()) {
            SwiftPath path = SwiftPath.in(call.path().account(), nested.remove());
            Optional<ContainerName> bucket = names.find(path);
            if (bucket.isPresent()) {
                collectSegments(call, ObjectRef.current(bucket.get(), path.key()), segments, nested);
            }
        }
        List<Failure> failures = deleteAll(call, List.copyOf(segments));
        if (failures.stream().anyMatch(failure -> failure.error().status() != 404)) {
            return report(format, segments.size(), failures);
        }
        delete(call, PercentCoding.encodeKey("/" + call.path().withinAccount())).ifPresent(failures::add);
        return report(format, segments.size() + 1, failures);
    }

    private void collectSegments(SwiftCall call, ObjectRef manifest, Set<String> segments, Deque<String> nested)
            throws SwiftException, ObjectStoreException, IOException {
        try (ObjectContent stored = reads.openUnjoined(call, manifest)) {
            for (JsonNode segment : Manifest.isStatic(stored.stat())
                    ? Manifest.segments(stored)
                    : List.<JsonNode>of()) {
                String name = segment.path("name").asText();
                if (!name.isEmpty() && segments.add(PercentCoding.encodeKey(name)) && segment.has("sub_slo")) {
                    nested.add(name);
                }
            }
        } catch (ObjectStoreException.NoSuchKey _) {
            // Its delete is counted as not found.
        }
        if (segments.size() > MAX_DELETES) {
            throw new SwiftException(400, "Too many segments for one request; delete the nested manifests first");
        }
    }

    private List<Failure> deleteAll(SwiftCall call, List<String> encoded) {
        return encoded.stream().gather(Gatherers.mapConcurrent(MAX_CONCURRENT_DELETES, name -> delete(call, name)))
                .flatMap(Optional::stream).collect(Collectors.toCollection(ArrayList::new));
    }

    private Optional<Failure> delete(SwiftCall call, String encoded) {
        try {
            SwiftPath path = SwiftPath.in(call.path().account(), SwiftPath.decode(encoded));
            writes.requireVisible(call, path);
            S3Response response = path.object().isEmpty() ? containers.delete(call, path) : writes.delete(call, path);
            return response.status() == 404
                    ? Optional.of(new Failure(encoded, new SwiftException(404, "The object does not exist")))
                    : Optional.empty();
        } catch (SwiftException e) {
            return Optional.of(new Failure(encoded, e));
        } catch (ObjectStoreException e) {
            return Optional.of(new Failure(encoded, SwiftException.of(e)));
        } catch (IOException e) {
            return Optional.of(new Failure(encoded, new SwiftException(503, String.valueOf(e.getMessage()))));
        }
    }

    private static S3Response report(Format format, int attempts, List<Failure> failures) {
        List<Failure> errors = failures.stream().filter(failure -> failure.error().status() != 404).toList();
        int status = errors.stream().anyMatch(failure -> failure.error().status() >= 500)
                ? 502
                : errors.isEmpty() && attempts > 0 ? 200 : 400;
        Map<String, Object> fields = new TreeMap<>(Map.of("Number Deleted", attempts - failures.size(),
                "Number Not Found", failures.size() - errors.size(),
                "Response Status", Frontend.statusLine(status), "Response Body",
                attempts == 0 ? "Invalid bulk delete." : ""));
        return format.response(200, Map.of(), switch (format) {
            case JSON -> {
                fields.put("Errors",
                        errors.stream().map(failure -> List.of(failure.name(), failure.error().statusLine())).toList());
                yield Json.write(fields);
            }
            case TEXT -> fields.entrySet().stream().map(field -> field.getKey() + ": " + field.getValue() + "\n")
                    .collect(Collectors.joining("", "", "Errors:\n"))
                    + errors.stream().map(failure -> failure.name() + ", " + failure.error().statusLine() + "\n")
                            .collect(Collectors.joining());
            case XML, TEXT_XML -> fields.entrySet().stream()
                    .map(field -> "<%1$s>%2$s</%1$s>"
                            .formatted(field.getKey().toLowerCase(Locale.ROOT).replace(' ', '_'), field.getValue()))
                    .collect(Collectors.joining("", "<delete>", "<errors>"))
                    + errors.stream()
                            .map(failure -> "<object><name>%s</name><status>%s</status></object>"
                                    .formatted(Format.escape(failure.name()), failure.error().statusLine()))
                            .collect(Collectors.joining("", "", "</errors></delete>"));
        });
    }
}
