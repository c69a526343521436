package io.spillway.cluster.api.object;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The modification time that upload tools keep in an object's user metadata. The directory indexes the result when it
 * applies a write, so reading another key, or one of these differently, needs a new format level.
 */
public final class FileTimes {
    private static final Pattern SECONDS = Pattern.compile("(-?\\d{1,11})(?:[.#](\\d{1,9})\\d*)?");
    private static final Pattern NANOS_OR_MILLIS = Pattern.compile("(-?\\d{1,19})(ns|ms)?");
    private static final Pattern ATTRIBUTE = Pattern.compile("(?:^|/)mtime:([^/]*)");
    private static final int NANO_DIGITS = 9;
    /** A later time is rejected, because the number must have been in another unit. */
    private static final Instant LATEST = Instant.parse("2262-01-01T00:00:00Z");

    private FileTimes() {}

    /**
     * The time in whole milliseconds; empty if no key holds a readable one. The first of these counts: {@code mtime}
     * (rclone, s3fs), {@code file-mtime} (AWS DataSync and Storage Gateway), {@code s3cmd-attrs}, {@code mc-attrs}.
     *
     * @param metadata by lower-case names without {@code x-amz-meta-}
     */
    public static Optional<Instant> mtime(Map<String, String> metadata) {
        if (metadata.isEmpty()) {
            return Optional.empty();
        }
        long millis = plainMillis(metadata.getOrDefault("mtime", ""));
        if (millis >= 0 && millis < LATEST.toEpochMilli()) {
            return Optional.of(Instant.ofEpochMilli(millis));
        }
        return read(metadata, "mtime", FileTimes::secondsOrTimestamp)
                .or(() -> read(metadata, "file-mtime", FileTimes::nanosOrMillis))
                .or(() -> read(metadata, "s3cmd-attrs", FileTimes::attribute))
                .or(() -> read(metadata, "mc-attrs", FileTimes::attribute));
    }

    /** Parses ten digits of seconds and any fraction, which nearly all files have. Returns -1 for any other text. */
    private static long plainMillis(String text) {
        int point = 10;
        if (text.length() != point && (text.length() < point + 2 || text.charAt(point) != '.')) {
            return -1;
        }
        long millis = 0;
        for (int at = 0; at < Math.max(text.length(), point + 4); at++) {
            int digit = at == point || at >= text.length() ? 0 : text.charAt(at) - '0';
            if (digit < 0 || digit > 9) {
                return -1;
            }
            if (at != point && at < point + 4) {
                millis = 10 * millis + digit;
            }
        }
        return millis;
    }

    private static Optional<Instant> read(Map<String, String> metadata, String name,
            Function<String, Optional<Instant>> parser) {
        try {
            return Optional.ofNullable(metadata.get(name)).map(String::strip).flatMap(parser)
                    .filter(LATEST::isAfter).map(time -> time.truncatedTo(ChronoUnit.MILLIS));
        } catch (DateTimeException | NumberFormatException _) {
            // Clients may store any text under these names.
            return Optional.empty();
        }
    }

    private static Optional<Instant> secondsOrTimestamp(String text) {
        Matcher seconds = SECONDS.matcher(text);
        if (!seconds.matches()) {
            return Optional.of(OffsetDateTime.parse(text).toInstant())
                    .filter(time -> time.getEpochSecond() > -1L << 40);
        }
        String fraction = Objects.requireNonNullElse(seconds.group(2), "0");
        // mc writes a count of nanoseconds behind its '#'; the others write a decimal fraction.
        long nanos = Long
                .parseLong(text.contains("#") ? fraction : fraction + "0".repeat(NANO_DIGITS - fraction.length()));
        return Optional
                .of(Instant.ofEpochSecond(Long.parseLong(seconds.group(1)), text.startsWith("-") ? -nanos : nanos));
    }

    private static Optional<Instant> nanosOrMillis(String text) {
        Matcher number = NANOS_OR_MILLIS.matcher(text);
        if (!number.matches()) {
            return Optional.empty();
        }
        long value = Long.parseLong(number.group(1));
        return Optional.of(text.endsWith("ns") ? Instant.EPOCH.plusNanos(value) : Instant.ofEpochMilli(value));
    }

    private static Optional<Instant> attribute(String text) {
        Matcher mtime = ATTRIBUTE.matcher(text);
        return mtime.find() ? secondsOrTimestamp(mtime.group(1)) : Optional.empty();
    }
}
