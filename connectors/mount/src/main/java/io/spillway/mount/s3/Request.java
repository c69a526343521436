package io.spillway.mount.s3;

import java.net.URLEncoder;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

import static java.nio.charset.StandardCharsets.UTF_8;
/** An unsigned request, with its query and headers in the order that the signature needs. */
final class Request {
    final String method;
    /** {@code BUCKET/KEY}, not encoded. */
    final String object;
    final SortedMap<String, String> headers = new TreeMap<>();
    Body body = Body.EMPTY;
    private final SortedMap<String, String> parameters = new TreeMap<>();

    Request(String method, String object) {
        this.method = method;
        this.object = object;
    }

    Request parameter(String name, Object value) {
        parameters.put(name, name + "=" + encode(value.toString()));
        return this;
    }

    Request header(String name, String value) {
        headers.put(name, value);
        return this;
    }

    Request headers(Map<String, String> more) {
        headers.putAll(more);
        return this;
    }

    /** @param etag the ETag that the object must have, {@link Bucket#ABSENT} or {@link Bucket#ANY} */
    Request expecting(String etag) {
        return switch (etag) {
            case Bucket.ANY -> this;
            case Bucket.ABSENT -> header("if-none-match", "*");
            default -> header("if-match", etag);
        };
    }

    Request body(Body content) {
        body = content;
        return this;
    }

    String query() {
        return String.join("&", parameters.values());
    }

    static String path(String object) {
        return "/" + encode(object).replace("%2F", "/");
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20").replace("*", "%2A").replace("%7E", "~");
    }
}
