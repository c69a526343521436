package io.spillway.gateway.swift.container;

import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.swift.request.Format;
import io.spillway.gateway.swift.request.Json;
import io.spillway.gateway.swift.request.Metadata;
import io.spillway.gateway.swift.request.SwiftCall;
import io.spillway.gateway.swift.request.SwiftException;
import io.spillway.gateway.swift.request.SwiftPath;

import static java.nio.charset.StandardCharsets.UTF_8;
/** Selects one page from entries that arrive in ascending order, and writes it in the requested format. */
public final class ListingPage {
    /** Clients take a shorter page for the last one. */
    public static final int MAX_LIMIT = 10_000;
    static final Comparator<String> ORDER = Comparator.comparing(name -> name.getBytes(UTF_8), Arrays::compareUnsigned);
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSS")
            .withZone(ZoneOffset.UTC);
    /** An entry and its copies in the response, apart from the name. */
    private static final int HEAP_PER_ENTRY = 1200;
    private static final int HEAP_PER_CHAR = 12;

    private final Format format;
    private final boolean reverse;
    private final int limit;
    private final String after;
    private final String before;
    private final String beforeVersion;
    private final Deque<ObjectNode> entries = new ArrayDeque<>();
    private boolean ended;

    public ListingPage(SwiftCall call) throws SwiftException {
        format = call.head().query().has("versions") ? Format.ofVersions(call) : Format.of(call);
        reverse = Metadata.isTrue(call.parameter("reverse"));
        after = call.parameter(reverse ? "end_marker" : "marker");
        before = call.parameter(reverse ? "marker" : "end_marker");
        beforeVersion = reverse ? call.parameter("version_marker") : "";
        String asked = call.parameter("limit");
        limit = asked.matches("\\d+") ? (int) Double.parseDouble(asked) : MAX_LIMIT;
        if (limit > MAX_LIMIT) {
            throw new SwiftException(412, "Maximum limit is " + MAX_LIMIT);
        }
    }

    public String after() {
        return after;
    }

    /** How many more entries to fetch. The store has no descending scan, so a reverse listing reads its whole range. */
    public int nextFetchSize() {
        return ended || limit == 0 ? 0 : Math.min(ListRequest.MAX_LIMIT, reverse ? MAX_LIMIT : limit - entries.size());
    }

    /** Adds a batch that follows all earlier ones. */
    public void add(SwiftCall call, List<ObjectNode> batch) throws SwiftException, IOException {
        for (ObjectNode entry : batch.stream().sorted(Comparator.comparing(ListingPage::name, ORDER)).toList()) {
            int order = before.isEmpty() ? -1 : ORDER.compare(name(entry), before);
            ended |= order > 0 || order == 0
                    && (beforeVersion.isEmpty() || entry.path("version_id").asText().equals(beforeVersion));
            if (nextFetchSize() > 0) {
                entries.add(entry);
            }
            if (entries.size() > limit) {
                entries.removeFirst();
            }
        }
        call.reserveHeap(entries.stream().mapToLong(entry -> HEAP_PER_ENTRY + (long) HEAP_PER_CHAR * name(entry)
                .length())
                .sum());
    }

    public static ObjectNode subdir(String name) {
        return Json.object().put("subdir", name);
    }

    public static String time(Instant time) {
        return TIME.format(time);
    }

    private static String name(ObjectNode entry) {
        return entry.path(entry.has("subdir") ? "subdir" : "name").asText();
    }

    public S3Response response(SwiftCall call, Map<String, String> headers) {
        Deque<ObjectNode> ordered = reverse ? entries.reversed() : entries;
        String body = call.isHead() ? "" : switch (format) {
            case TEXT -> ordered.stream().map(entry -> name(entry) + "\n").collect(Collectors.joining());
            case JSON -> ordered.stream().map(ObjectNode::toString).collect(Collectors.joining(",", "[", "]"));
            case XML, TEXT_XML -> call.path().container().isEmpty()
                    ? xml("account", SwiftPath.ACCOUNT_PREFIX + call.path().account(), "container", ordered)
                    : xml("container", call.path().container(), "object", ordered);
        };
        return format.response(body.isEmpty() ? 204 : 200, headers, body).withHeader("accept-ranges", "bytes");
    }

    private static String xml(String root, String name, String element, Deque<ObjectNode> entries) {
        StringBuilder xml = new StringBuilder(
                "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<" + root + " name=\"" + Format.escape(name) + "\">");
        for (ObjectNode entry : entries) {
            xml.append(entry.has("subdir")
                    ? "<subdir name=\"%1$s\"><name>%1$s</name></subdir>".formatted(Format.escape(name(entry)))
                    : entry.properties().stream()
                            .map(field -> "<" + field.getKey() + ">" + Format.escape(field.getValue().asText()) + "</"
                                    + field.getKey() + ">")
                            .collect(Collectors.joining("", "<" + element + ">", "</" + element + ">")));
        }
        return xml.append("</").append(root).append('>').toString();
    }
}
