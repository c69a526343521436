package io.spillway.policy;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Durations as people write and read them: {@code 7d} in a file or on a command line, {@code 7 days} in an answer. */
public final class DurationText {
    public static final String SYNTAX_HINT = "write a whole number and s, m, h, d or y, as in 30m, 12h, 7d or"
            + " 1y, up to 100y";
    /** Longer than any retention, and far from overflow. */
    static final Duration MAX_DURATION = Duration.ofDays(36_500);
    private static final Pattern DURATION_PATTERN = Pattern.compile("([0-9]{1,9})([smhdy])");
    private static final Map<String, Duration> UNITS = Map.of("s", Duration.ofSeconds(1), "m", Duration.ofMinutes(1),
            "h", Duration.ofHours(1), "d", Duration.ofDays(1), "y", Duration.ofDays(365));

    private DurationText() {}

    /** The duration that the text says, from {@code 0s} up to {@code 100y}; a year has 365 days. */
    public static Optional<Duration> parse(String text) {
        Matcher matcher = DURATION_PATTERN.matcher(text);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        return Optional.ofNullable(UNITS.get(matcher.group(2))).map(
                unit -> unit.multipliedBy(Long.parseLong(matcher.group(1)))).filter(
                        duration -> duration.compareTo(MAX_DURATION) <= 0);
    }

    /**
     * Formats a duration for display, as in {@code 7 days} or {@code 1 hour 30 minutes}, dropping fractions of a
     * second.
     */
    public static String format(Duration duration) {
        if (duration.isNegative()) {
            return "-" + format(duration.negated());
        }
        StringJoiner parts = new StringJoiner(" ").setEmptyValue("0 seconds");
        add(parts, duration.toDays(), "day");
        add(parts, duration.toHoursPart(), "hour");
        add(parts, duration.toMinutesPart(), "minute");
        add(parts, duration.toSecondsPart(), "second");
        return parts.toString();
    }

    private static void add(StringJoiner parts, long amount, String unit) {
        if (amount > 0) {
            parts.add(amount + " " + unit + (amount == 1 ? "" : "s"));
        }
    }
}
