package io.spillway.gateway.swift.request;

import java.time.Instant;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
/** Metadata headers, with Swift's default limits. */
public final class Metadata {
    public static final int MAX_NAME = 128;
    public static final int MAX_VALUE = 256;
    public static final int MAX_COUNT = 90;
    public static final int MAX_TOTAL = 4096;

    private Metadata() {}

    /** Returns the headers with this prefix. An empty value, or the header's X-Remove form, means removal. */
    public static Map<String, String> changes(SwiftCall call, String prefix) throws SwiftException {
        Map<String, String> changes = new TreeMap<>();
        for (String name : call.head().headers().names()) {
            if (name.startsWith(prefix)) {
                changes.put(name, utf8(call.header(name).orElse("").getBytes(ISO_8859_1))
                        .orElseThrow(() -> new SwiftException(400, "Metadata must be valid UTF-8")));
            } else if (name.startsWith("x-remove-") && name.startsWith(prefix.substring(2), "x-remove-".length())) {
                changes.putIfAbsent(name.replaceFirst("remove-", ""), "");
            }
        }
        return changes;
    }

    /** Applies changes, and checks the limits of the entries with this prefix. */
    public static Map<String, String> merge(Map<String, String> old, Map<String, String> changes, String prefix)
            throws SwiftException {
        Map<String, String> merged = new TreeMap<>(old);
        merged.putAll(changes);
        merged.values().removeIf(String::isEmpty);
        int count = 0;
        int total = 0;
        for (Map.Entry<String, String> entry : merged.entrySet()) {
            if (entry.getKey().startsWith(prefix)) {
                int name = entry.getKey().length() - prefix.length();
                int value = entry.getValue().getBytes(UTF_8).length;
                if (name == 0 || name > MAX_NAME || value > MAX_VALUE) {
                    throw new SwiftException(400, "Metadata names have 1 to %d bytes, and values at most %d: %s"
                            .formatted(MAX_NAME, MAX_VALUE, entry.getKey()));
                }
                count++;
                total += name + value;
            }
        }
        if (count > MAX_COUNT || total > MAX_TOTAL) {
            throw new SwiftException(400,
                    "Too much metadata; the limits are %d items and %d bytes".formatted(MAX_COUNT, MAX_TOTAL));
        }
        return merged;
    }

    /** Returns empty for malformed UTF-8 or a NUL. */
    public static Optional<String> utf8(byte[] bytes) {
        String text = new String(bytes, UTF_8);
        return text.indexOf(0) < 0 && Arrays.equals(text.getBytes(UTF_8), bytes) ? Optional.of(text) : Optional.empty();
    }

    /** Encodes a header value with one char for each byte of UTF-8. */
    public static String encodeHeaderValue(String text) {
        return new String(text.replaceAll("[\\p{Cntrl}&&[^\t]]", " ").strip().getBytes(UTF_8), ISO_8859_1);
    }

    public static boolean isTrue(String value) {
        return Set.of("true", "1", "yes", "on", "t", "y").contains(value.toLowerCase(Locale.ROOT));
    }

    /** The value of X-Timestamp: seconds with five decimals. */
    public static String timestamp(Instant time) {
        return time.getEpochSecond() + "." + Integer.toString(100_000 + time.getNano() / 10_000).substring(1);
    }

    /** Swift rounds Last-Modified up to a whole second. */
    public static Instant lastModified(Instant time) {
        return Instant.ofEpochSecond(Math.ceilDiv(time.toEpochMilli(), 1000));
    }
}
