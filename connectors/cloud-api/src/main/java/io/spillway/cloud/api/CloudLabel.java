package io.spillway.cloud.api;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToIntBiFunction;

/**
 * The headers and user metadata stored with an object, for other programs that read it. An unversioned target may drop
 * them.
 *
 * @param mark identifies the writer where others write the same key, and is returned by {@link StoredObject#mark}; at
 *     most 100 characters of a-z, 0-9 and -
 * @param headers HTTP headers with lower-case names; only {@link #HEADERS} are stored
 * @param metadata user metadata, stored as far as the target's limits allow
 */
public record CloudLabel(Optional<String> mark, Map<String, String> headers, Map<String, String> metadata) {
    public static final CloudLabel NONE = new CloudLabel(Optional.empty(), Map.of(), Map.of());
    /** The name of the metadata entry that stores the mark. */
    public static final String MARK = "spillway-attempt";
    public static final String CONTENT_TYPE = "content-type";
    /** The headers that are stored, in order of priority. */
    public static final List<String> HEADERS = List.of(CONTENT_TYPE, "cache-control", "content-disposition",
            "content-encoding", "content-language");

    public CloudLabel {
        headers = Map.copyOf(headers);
        metadata = Map.copyOf(metadata);
    }

    /**
     * A target's limits on headers and user metadata. The mark counts as a metadata entry.
     *
     * @param lines the maximum number of headers and entries, excluding Content-Type
     * @param pairBytes the maximum total size of metadata names and values
     * @param bytes the maximum total size of all headers and entries
     * @param counting returns the size of one header or entry
     */
    public record Room(int lines, int pairBytes, int bytes, ToIntBiFunction<String, String> counting) {}

    /**
     * Trims the label to a target's limits. The mark and content type always stay; then come other headers, then
     * metadata, each in name order. Values that are not printable ASCII are dropped.
     */
    public CloudLabel within(Room room) {
        Map<String, String> fittingHeaders = new HashMap<>();
        Map<String, String> fittingPairs = new HashMap<>();
        int lines = mark.isPresent() ? 1 : 0;
        int pairBytes = mark.map(value -> MARK.length() + value.length()).orElse(0);
        int bytes = mark.map(value -> room.counting().applyAsInt(MARK, value)).orElse(0);
        for (String name : HEADERS) {
            String value = headers.getOrDefault(name, "");
            int more = room.counting().applyAsInt(name, value);
            boolean isType = name.equals(CONTENT_TYPE);
            if (isPrintable(value) && (isType || lines < room.lines() && bytes + more <= room.bytes())) {
                fittingHeaders.put(name, value);
                lines += isType ? 0 : 1;
                bytes += more;
            }
        }
        for (Map.Entry<String, String> pair : new TreeMap<>(metadata).entrySet()) {
            int length = pair.getKey().length() + pair.getValue().length();
            int more = room.counting().applyAsInt(pair.getKey(), pair.getValue());
            if (lines < room.lines() && pairBytes + length <= room.pairBytes() && bytes + more <= room.bytes()
                    && !pair.getKey().equals(MARK) && pair.getKey().matches("[a-z0-9-]{1,50}")
                    && isPrintable(pair.getValue())) {
                fittingPairs.put(pair.getKey(), pair.getValue());
                lines++;
                pairBytes += length;
                bytes += more;
            }
        }
        return new CloudLabel(mark, fittingHeaders, fittingPairs);
    }

    /** Returns the user metadata with the mark added. */
    public Map<String, String> pairs() {
        Map<String, String> pairs = new HashMap<>(metadata);
        mark.ifPresent(value -> pairs.put(MARK, value));
        return pairs;
    }

    private static boolean isPrintable(String value) {
        return !value.isEmpty() && value.length() <= 1024 && value.chars().allMatch(c -> c >= ' ' && c < 0x7f);
    }
}
