package io.spillway.policy;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses the times that people enter: those that Spillway prints, and those of common tools. */
public final class TimeText {
    /** Longer than any time, and bounds the work of the patterns. */
    private static final int MAX_LENGTH = 100;
    private static final Pattern CLOCK = Pattern.compile("(?i)(?<day>.*?)(?:(?<=\\d)[T:])?(?<!\\d)(?<hour>\\d\\d?)"
            + "(?<minutes>:\\d\\d(?::\\d\\d(?:[.,]\\d{1,9})?)?)(?: ?(?<half>[AP])M\\b)?(?<zone>.*)");
    /** date(1) and Git print the year after the time of day. */
    private static final Pattern LATE_YEAR = Pattern.compile(" \\d{4}\\b");
    private static final Pattern OFFSET = Pattern.compile("(?:UTC|GMT)?(Z|[+-][\\d:]+)(?: [A-Z]{3,5}|\\[.+])?");
    private static final Pattern AMOUNT = Pattern
            .compile("(\\d{1,9}(?:\\.\\d+)?) ?((?:second|minute|hour|day|year)s?|min|[smhdy]) ?");
    /** Others, such as CST, IST and BST, name several zones, and count only as the name of the local one. */
    private static final Map<String, Integer> HOURS_AHEAD = Map.ofEntries(Map.entry("UTC", 0), Map.entry("GMT", 0),
            Map.entry("WET", 0), Map.entry("WEST", 1), Map.entry("CET", 1), Map.entry("CEST", 2), Map.entry("EET", 2),
            Map.entry("EEST", 3), Map.entry("JST", 9), Map.entry("AEST", 10), Map.entry("AEDT", 11),
            Map.entry("EDT", -4),
            Map.entry("EST", -5), Map.entry("MDT", -6), Map.entry("MST", -7), Map.entry("PDT", -7),
            Map.entry("PST", -8));

    private TimeText() {}

    /** Parses a time that is in this machine's zone unless it names another. */
    public static Optional<Instant> parse(String text) {
        return parse(text, ZonedDateTime.now(ZoneId.systemDefault()));
    }

    /**
     * Returns the instant; empty if the text is not a time, or its zone is ambiguous.
     *
     * @param now supplies the zone, year or day that the text leaves out, and the origin of "2h ago" and "+90d"
     */
    public static Optional<Instant> parse(String text, ZonedDateTime now) {
        if (text.length() > MAX_LENGTH) {
            return Optional.empty();
        }
        String written = text.replaceAll("[\\s\\p{Z}]+", " ").strip().replaceFirst("^(?:\\[|.* ago \\()(.*)[\\])]$",
                "$1");
        if (written.endsWith("ago")) {
            return parseDuration(written.replaceFirst("ago$", "")).map(now.toInstant()::minus);
        }
        if (written.equalsIgnoreCase("yesterday") || written.equalsIgnoreCase("now")) {
            return Optional.of((written.equalsIgnoreCase("now") ? now : now.minusDays(1)).toInstant());
        }
        if (written.startsWith("+")) {
            return parseDuration(written.substring(1)).map(now.toInstant()::plus).or(() -> parseIso(written));
        }
        if (written.matches("@\\d{1,11}")) {
            return Optional.of(Instant.ofEpochSecond(Long.parseLong(written.substring(1))));
        }
        try {
            return parseIso(written).or(() -> Optional.of(parseCalendar(written, now)));
        } catch (DateTimeException _) {
            return Optional.empty();
        }
    }

    /** Parses like {@link #parse(String)}, except that a day such as 2027-08-01 begins at midnight UTC. */
    public static Optional<Instant> parseWithUtcDays(String text) {
        return parseIso(text.strip() + "T00:00:00Z").or(() -> parse(text));
    }

    private static Optional<Instant> parseIso(String text) {
        try {
            return Optional.of(Instant.parse(text));
        } catch (DateTimeException _) {
            return Optional.empty();
        }
    }

    private static Optional<Duration> parseDuration(String text) {
        if (text.isEmpty() || !AMOUNT.matcher(text).replaceAll("").isEmpty()) {
            return Optional.empty();
        }
        double millis = AMOUNT.matcher(text).results().mapToDouble(amount -> Double.parseDouble(amount.group(1))
                * DurationText.parse("1" + amount.group(2).charAt(0)).orElseThrow().toMillis()).sum();
        return Optional.of(Duration.ofMillis(Math.round(millis)))
                .filter(sum -> sum.compareTo(DurationText.MAX_DURATION) <= 0);
    }

    private static Instant parseCalendar(String text, ZonedDateTime now) {
        // The times in signatures, and in the names of inventories and access logs, have no colons.
        Matcher clock = CLOCK
                .matcher(text.replaceFirst("^(\\d{4})(\\d\\d)(\\d\\d)T(\\d\\d)(\\d\\d)(\\d\\d)", "$1-$2-$3T$4:$5:$6")
                        .replaceFirst("T(\\d\\d)-(\\d\\d)Z$", "T$1:$2Z")
                        .replaceFirst("^(\\d{4}-\\d\\d-\\d\\d)-(\\d\\d)-(\\d\\d)-(\\d\\d)$", "$1T$2:$3:$4Z"));
        if (!clock.matches()) {
            return parseDay(text, now.getYear()).atStartOfDay(now.getZone()).toInstant();
        }
        Matcher year = LATE_YEAR.matcher(clock.group("zone"));
        String day = clock.group("day").strip() + (year.find() ? year.group() : "");
        LocalDate date = switch (day.toLowerCase(Locale.ROOT)) {
            case "", "today" -> now.toLocalDate();
            case "yesterday" -> now.toLocalDate().minusDays(1);
            case "tomorrow" -> now.toLocalDate().plusDays(1);
            default -> parseDay(day, now.getYear());
        };
        int hour = Integer.parseInt(clock.group("hour"));
        if (clock.group("half") != null) {
            hour = ChronoField.CLOCK_HOUR_OF_AMPM.checkValidIntValue(hour) % 12
                    + ("P".equalsIgnoreCase(clock.group("half")) ? 12 : 0);
        }
        LocalTime time = LocalTime.parse("00" + clock.group("minutes").replace(',', '.')).withHour(hour);
        return inZone(date.atTime(time), year.replaceFirst("").replaceAll("[()]", "").strip(), now.getZone())
                .toInstant();
    }

    /** A numeric date must begin with the year, since 3/4/2026 may be in March or in April. */
    private static LocalDate parseDay(String text, int thisYear) {
        String words = text.toLowerCase(Locale.ROOT).replaceAll("[ ,/-]+", " ").strip()
                .replaceFirst("^(mon|tue|wed|thu|fri|sat|sun)[a-z]* ", "").replaceFirst("\\bsept\\b", "sep")
                .replaceFirst("^([a-z]+) (\\d\\d?)\\b", "$2 $1");
        return LocalDate.parse(words, new DateTimeFormatterBuilder().parseCaseInsensitive()
                .appendPattern("[uuuu MM dd][d [MMMM][MMM][ uuuu]]").parseDefaulting(ChronoField.YEAR, thisYear)
                .toFormatter(Locale.ENGLISH).withResolverStyle(ResolverStyle.STRICT));
    }

    private static ZonedDateTime inZone(LocalDateTime time, String zone, ZoneId local) {
        if (zone.isEmpty()) {
            return time.atZone(local);
        }
        String name = zone.toUpperCase(Locale.ROOT);
        Matcher offset = OFFSET.matcher(name);
        if (offset.matches()) {
            return time.atZone(ZoneOffset.of(offset.group(1)));
        }
        for (ZonedDateTime here : List.of(time.atZone(local), time.atZone(local).withLaterOffsetAtOverlap())) {
            if (Stream.of(Locale.US, Locale.getDefault(Locale.Category.FORMAT))
                    .anyMatch(locale -> DateTimeFormatter.ofPattern("z", locale).format(here).equalsIgnoreCase(zone))) {
                return here;
            }
        }
        Integer hours = HOURS_AHEAD.get(name);
        return time.atZone(hours == null ? ZoneId.of(zone) : ZoneOffset.ofHours(hours));
    }
}
