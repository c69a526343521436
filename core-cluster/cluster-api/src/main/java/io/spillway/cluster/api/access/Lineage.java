package io.spillway.cluster.api.access;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The access keys behind a change: the one that made it, the one that created that key, and so on. Each change holds
 * its whole lineage, so deleting a key in between hides nothing.
 *
 * @param keys when each last acted, in seconds since 1970, by ID
 */
public record Lineage(Map<String, Long> keys) {
    /** Stands for keys that were not recorded. */
    public static final String UNKNOWN = "*";
    public static final Lineage NONE = new Lineage(Map.of());
    /** A key that creates its own successor would let a lineage grow for ever. */
    private static final int MAX_KEYS = 16;
    /** Precedes the ID of a key that is only possibly behind the change. */
    private static final String SUSPECTED_PREFIX = "?";

    public Lineage {
        keys = Map.copyOf(keys);
    }

    public static Lineage of(String key, long time) {
        return new Lineage(Map.of(key, time));
    }

    /**
     * Merges two lineages. Past the limit, the oldest and newest keys stay, and those between become {@link #UNKNOWN}.
     */
    public Lineage merge(Lineage other) {
        if (keys.isEmpty() || other.keys.isEmpty()) {
            return keys.isEmpty() ? other : this;
        }
        Map<String, Long> all = new HashMap<>(keys);
        other.keys.forEach((key, time) -> all.merge(key, time, Math::max));
        if (all.size() > MAX_KEYS) {
            var known = Map.copyOf(all).entrySet().stream().filter(key -> !key.getKey().equals(UNKNOWN))
                    .sorted(Map.Entry.comparingByValue()).toList();
            for (var dropped : known.subList(MAX_KEYS / 2, known.size() - MAX_KEYS / 2)) {
                all.remove(dropped.getKey());
                all.merge(UNKNOWN, dropped.getValue(), Math::max);
            }
        }
        return new Lineage(all);
    }

    public boolean hasActedSince(String key, Instant since) {
        return keys.getOrDefault(key, Long.MIN_VALUE) >= since.getEpochSecond();
    }

    /**
     * Returns these keys marked as possible authors, which {@link #mayHaveActedSince} finds and {@link #hasActedSince}
     * does not.
     */
    public Lineage asSuspected() {
        Map<String, Long> marked = new HashMap<>();
        keys.forEach((key, time) -> marked
                .merge(key.equals(UNKNOWN) || key.startsWith(SUSPECTED_PREFIX) ? key : SUSPECTED_PREFIX + key, time,
                        Math::max));
        return new Lineage(marked);
    }

    public boolean mayHaveActedSince(String key, Instant since) {
        return hasActedSince(SUSPECTED_PREFIX + key, since);
    }

    String encode() {
        return keys.entrySet().stream()
                .map(key -> URLEncoder.encode(key.getKey(), StandardCharsets.UTF_8) + "=" + key.getValue()).sorted()
                .collect(Collectors.joining(","));
    }

    static Lineage decode(String text) {
        return text.isEmpty()
                ? NONE
                : new Lineage(Stream.of(text.split(",")).map(key -> key.split("=", 2))
                        .collect(Collectors.toMap(key -> URLDecoder.decode(key[0], StandardCharsets.UTF_8),
                                key -> Long.valueOf(key[1]))));
    }
}
