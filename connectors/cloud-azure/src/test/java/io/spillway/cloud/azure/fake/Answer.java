package io.spillway.cloud.azure.fake;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import static java.nio.charset.StandardCharsets.UTF_8;

/** A response. Headers and elements without a value are left out. */
record Answer(int status, Map<String, String> headers, List<ByteBuffer> body) {
    private static final DateTimeFormatter DATE = DateTimeFormatter
            .ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US).withZone(ZoneOffset.UTC);

    static Answer of(int status) {
        return of(status, List.of());
    }

    static Answer of(int status, List<ByteBuffer> body) {
        return new Answer(status, new LinkedHashMap<>(), body);
    }

    /** The service's XML begins with a byte order mark. */
    static Answer xml(int status, String xml) {
        return of(status, List.of(UTF_8.encode("\uFEFF<?xml version=\"1.0\" encoding=\"utf-8\"?>" + xml)))
                .with("Content-Type", "application/xml");
    }

    static String element(String name, Object value) {
        return value == null
                ? ""
                : "<" + name + ">" + text(value).replace("&", "&amp;").replace("<", "&lt;") + "</" + name + ">";
    }

    private static String text(Object value) {
        return value instanceof Instant time ? DATE.format(time) : value.toString();
    }

    Answer with(String header, Object value) {
        if (value != null) {
            headers.put(header, text(value));
        }
        return this;
    }

    int length() {
        return body.stream().mapToInt(ByteBuffer::remaining).sum();
    }

    /** Announces the whole body, and sends so many of its bytes. */
    void send(OutputStream out, int bytes) throws IOException {
        StringBuilder head = new StringBuilder("HTTP/1.1 " + status + " Fake\r\nContent-Length: " + length() + "\r\n");
        headers.forEach((name, value) -> head.append(name).append(": ").append(value).append("\r\n"));
        out.write(head.append("\r\n").toString().getBytes(UTF_8));
        int left = bytes;
        for (ByteBuffer piece : body) {
            int count = Math.min(left, piece.remaining());
            out.write(piece.array(), piece.arrayOffset() + piece.position(), count);
            left -= count;
        }
    }
}
