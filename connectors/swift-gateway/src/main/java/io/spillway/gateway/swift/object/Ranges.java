package io.spillway.gateway.swift.object;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.cluster.api.object.ObjectContent.ByteRange;
/** Byte ranges as in RFC 9110, section 14. */
final class Ranges {
    private static final Pattern RANGE = Pattern.compile("(\\d{0,18})-(\\d{0,18})");
    /** Swift's limit. */
    private static final int MAX_RANGES = 50;
    /** Overlapping ranges may not multiply a response further. */
    private static final int MAX_AMPLIFICATION = 3;

    private Ranges() {}

    /** Returns the satisfiable ranges of a header, or empty if it is malformed and must be ignored. */
    static Optional<List<ByteRange>> parse(String header, long size) {
        String text = header.replace(" ", "").toLowerCase(Locale.ROOT);
        if (!text.startsWith("bytes=")) {
            return Optional.empty();
        }
        List<ByteRange> ranges = new ArrayList<>();
        for (String spec : text.substring("bytes=".length()).split(",", -1)) {
            Matcher ends = RANGE.matcher(spec);
            if (!ends.matches() || spec.equals("-")) {
                return Optional.empty();
            }
            boolean suffix = ends.group(1).isEmpty();
            long first = suffix ? Math.max(0, size - Long.parseLong(ends.group(2))) : Long.parseLong(ends.group(1));
            long last = suffix || ends.group(2).isEmpty() ? Long.MAX_VALUE : Long.parseLong(ends.group(2));
            if (last < first || suffix && size == 0) {
                return Optional.empty();
            }
            if (first < size) {
                ranges.add(new ByteRange(first, Math.min(last, size - 1) - first + 1));
            }
        }
        return Optional.of(ranges.size() > MAX_RANGES
                || ranges.stream().mapToDouble(ByteRange::length).sum() / MAX_AMPLIFICATION > size
                        ? List.of()
                        : ranges);
    }

    static String text(ByteRange range) {
        return range.offset() + "-" + (range.end() - 1);
    }

    static String contentRange(ByteRange range, long size) {
        return "bytes " + text(range) + "/" + size;
    }
}
