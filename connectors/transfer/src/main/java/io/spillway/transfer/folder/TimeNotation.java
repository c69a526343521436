package io.spillway.transfer.folder;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.util.Optional;

/**
 * The three notations of times in a file's metadata. Times from 1970 to 2255 avoid {@code BigDecimal} and
 * {@code DateTimeFormatter}, which are slow on a node that has just started.
 */
final class TimeNotation {
    private static final int BILLION = 1_000_000_000;
    private static final int NANO_DIGITS = 9;
    /** Times before this second fit a long in nanoseconds. */
    private static final long MAX_USUAL_SECOND = 9L * BILLION;
    private static final int MAX_CHARS = 32;
    private static final String ISO_SHAPE = "0000-00-00T00:00:00";

    private TimeNotation() {}

    private static boolean isUsual(Instant time) {
        return time.getEpochSecond() >= 0 && time.getEpochSecond() < MAX_USUAL_SECOND;
    }

    /** Decimal seconds without trailing zeros. */
    static String formatSeconds(Instant time) {
        return isUsual(time)
                ? appendFraction(new StringBuilder(MAX_CHARS).append(time.getEpochSecond()), time, 10).toString()
                : FileMetadata.seconds(time).stripTrailingZeros().toPlainString();
    }

    static String formatNanos(Instant time) {
        return isUsual(time)
                ? (time.getEpochSecond() * BILLION + time.getNano()) + "ns"
                : FileMetadata.seconds(time).unscaledValue() + "ns";
    }

    /** Equal to {@link Instant#toString}. */
    static String formatIso(Instant time) {
        if (!isUsual(time)) {
            return time.toString();
        }
        String whole = LocalDateTime.ofEpochSecond(time.getEpochSecond(), 0, ZoneOffset.UTC).toString();
        var text = new StringBuilder(MAX_CHARS).append(whole).append(whole.length() < ISO_SHAPE.length() ? ":00" : "");
        return appendFraction(text, time, 1000).append('Z').toString();
    }

    /** @param unit 10 to drop single zeros at the end, or 1000 to drop them in threes */
    private static StringBuilder appendFraction(StringBuilder text, Instant time, int unit) {
        int digits = BILLION + time.get(ChronoField.NANO_OF_SECOND);
        while (digits % unit == 0) {
            digits /= unit;
        }
        if (digits > 1) {
            // The point takes the place of the leading 1, which has kept the fraction's leading zeros.
            int point = text.length();
            text.append(digits).setCharAt(point, '.');
        }
        return text;
    }

    /** Parses decimal seconds or an ISO time in UTC. Empty if the text needs the general parsers. */
    static Optional<Instant> parseUsual(String text) {
        boolean iso = text.endsWith("Z");
        int end = iso ? text.length() - 1 : text.length();
        int point = text.indexOf('.') < 0 ? end : text.indexOf('.');
        long nanos = point == end ? 0 : parseDigits(text, point + 1, end, NANO_DIGITS);
        for (int digits = end - point - 1; digits < NANO_DIGITS; digits++) {
            nanos *= 10;
        }
        long seconds = iso ? parseIsoSeconds(text, point) : parseDigits(text, 0, point, 10);
        return seconds < 0 || nanos < 0 ? Optional.empty() : Optional.of(Instant.ofEpochSecond(seconds, nanos));
    }

    /** Negative unless the text has {@link #ISO_SHAPE} up to its end. */
    private static long parseIsoSeconds(String text, int end) {
        if (end != ISO_SHAPE.length()) {
            return -1;
        }
        int[] fields = new int[6];
        int field = 0;
        for (int i = 0; i < end; i++) {
            char c = text.charAt(i);
            if (ISO_SHAPE.charAt(i) == '0' && c >= '0' && c <= '9') {
                fields[field] = 10 * fields[field] + c - '0';
            } else if (ISO_SHAPE.charAt(i) == c) {
                field++;
            } else {
                return -1;
            }
        }
        return LocalDateTime.of(fields[0], fields[1], fields[2], fields[3], fields[4], fields[5])
                .toEpochSecond(ZoneOffset.UTC);
    }

    /** Negative unless the range holds one to {@code maxDigits} digits. */
    private static long parseDigits(String text, int from, int to, int maxDigits) {
        long value = from < to && to - from <= maxDigits ? 0 : -1;
        for (int i = from; i < to && value >= 0; i++) {
            char c = text.charAt(i);
            value = c >= '0' && c <= '9' ? 10 * value + c - '0' : -1;
        }
        return value;
    }
}
