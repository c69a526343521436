package io.spillway.dashboard;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Pattern;

import io.spillway.cluster.api.text.DataSize;
import io.spillway.policy.price.Money;
import org.jspecify.annotations.Nullable;

/**
 * Numbers and times as all pages write them; sizes as the command line does. Times are those of the appliance's zone,
 * and name it.
 */
public final class Words {
    private static final long COUNTED_IN_FULL = 9_999_999;
    /** Matches ISO instants, except as the argument of --to, which must stay exact. */
    private static final Pattern INSTANT_PATTERN = Pattern
            .compile("(?<!--to )\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d(\\.\\d+)?Z");
    private static final DateTimeFormatter TIME_OF_DAY_FORMAT = DateTimeFormatter.ofPattern("HH:mm z", Locale.ENGLISH);
    private static final DateTimeFormatter TO_THE_SECOND_FORMAT = DateTimeFormatter.ofPattern("HH:mm:ss z",
            Locale.ENGLISH);
    private static final DateTimeFormatter EXACT_FORMAT = DateTimeFormatter.ofPattern("d MMMM yyyy, HH:mm:ss z",
            Locale.ENGLISH);
    private static final DateTimeFormatter DAY_FORMAT = DateTimeFormatter.ofPattern("d MMMM", Locale.ENGLISH);
    private static final DateTimeFormatter SHORT_DAY = DateTimeFormatter.ofPattern("d MMM", Locale.ENGLISH);
    private static final DateTimeFormatter DAY_AND_YEAR_FORMAT = DateTimeFormatter.ofPattern("d MMMM yyyy",
            Locale.ENGLISH);

    private Words() {}

    public static String size(long bytes) {
        return new DataSize(Math.max(0, bytes)).toString();
    }

    public static String count(long number) {
        return number <= COUNTED_IN_FULL
                ? String.format(Locale.ROOT, "%,d", number)
                : String.format(Locale.ROOT, "%.1f million", number / 1e6);
    }

    /** {@code 1 object}, {@code 3 objects}. */
    public static String count(long number, String thing) {
        return count(number) + " " + thing + (number == 1 ? "" : "s");
    }

    /** Formats a percentage, never rounding a partial share to 0 or 100. */
    public static String percent(long part, long whole) {
        if (whole <= 0) {
            return "unknown";
        }
        double share = 100.0 * part / whole;
        if (part > 0 && share < 1) {
            return "under 1 %";
        }
        return part < whole && share > 99 ? "over 99 %" : Math.round(share) + " %";
    }

    /** Formats a time such as {@code 14:02 CET}, with the date unless it is today. */
    public static String formatTime(@Nullable Instant at) {
        return at == null ? "never" : formatTime(at, ZonedDateTime.now(ZoneId.systemDefault()));
    }

    static String formatTime(Instant at, ZonedDateTime now) {
        if (at.equals(Instant.EPOCH)) {
            return "always";
        }
        ZonedDateTime there = at.atZone(now.getZone());
        LocalDate day = there.toLocalDate();
        LocalDate today = now.toLocalDate();
        if (day.equals(today)) {
            return TIME_OF_DAY_FORMAT.format(there);
        }
        if (day.equals(today.plusDays(1))) {
            return "tomorrow " + TIME_OF_DAY_FORMAT.format(there);
        }
        if (day.equals(today.minusDays(1))) {
            return "yesterday " + TIME_OF_DAY_FORMAT.format(there);
        }
        return day.getYear() == today.getYear()
                ? DAY_FORMAT.format(there) + ", " + TIME_OF_DAY_FORMAT.format(there)
                : DAY_AND_YEAR_FORMAT.format(there);
    }

    /** Formats a time with its year and its seconds. */
    public static String formatExactTime(Instant at) {
        return EXACT_FORMAT.format(at.atZone(ZoneId.systemDefault()));
    }

    /** Formats a time, with seconds if it is today. */
    public static String formatTimeWithSeconds(@Nullable Instant at) {
        if (at == null || at.equals(Instant.EPOCH)) {
            return "not yet";
        }
        ZonedDateTime there = at.atZone(ZoneId.systemDefault());
        return there.toLocalDate().equals(LocalDate.now(ZoneId.systemDefault()))
                ? TO_THE_SECOND_FORMAT.format(there)
                : formatTime(at);
    }

    /**
     * A length of time in its largest unit: {@code 0.4 s}, {@code 12 s}, {@code 5 min}, {@code 3 h}, {@code 2 days}.
     */
    public static String duration(Duration time) {
        long seconds = Math.max(0, time.toSeconds());
        if (seconds < 10) {
            return String.format(Locale.ROOT, "%.1f s", Math.max(0, time.toMillis()) / 1000.0);
        }
        if (seconds < 120) {
            return seconds + " s";
        }
        return seconds < 7200
                ? seconds / 60 + " min"
                : seconds < 172_800 ? seconds / 3600 + " h" : seconds / 86_400 + " days";
    }

    /** {@code 3 days ago (4 May, 14:02 CEST)}. */
    public static String ago(Instant at) {
        return duration(Duration.between(at, Instant.now())) + " ago (" + formatTime(at) + ")";
    }

    /** Replaces the ISO instants in an API message with readable times. */
    public static String formatEmbeddedTimes(String text) {
        return formatEmbeddedTimes(text, Words::formatTime);
    }

    public static String formatEmbeddedTimes(String text, Function<Instant, String> format) {
        return INSTANT_PATTERN.matcher(text).replaceAll(instant -> format.apply(Instant.parse(instant.group())));
    }

    /** A day of this year without the year. */
    public static String day(LocalDate day) {
        return (day.getYear() == LocalDate.now(ZoneId.systemDefault()).getYear()
                ? SHORT_DAY
                : DateTimeFormatter.ofPattern("d MMM yyyy", Locale.ENGLISH)).format(day);
    }

    /** Whole dollars, and cents below one; a sum with an unknown part is at least so much. */
    public static String money(double amount, String currency, boolean complete) {
        return new Money(amount, complete).format(currency);
    }

    /** Formats an amount with cents, for tables. */
    public static String formatWithCents(double amount, boolean complete) {
        return new Money(amount, complete).formatWithCents();
    }

    /** {@code a}, {@code a and b}, {@code a, b and c}. */
    public static String list(List<String> names) {
        return names.size() < 2
                ? String.join("", names)
                : String.join(", ", names.subList(0, names.size() - 1)) + " and " + names.getLast();
    }

    /** Capitalizes the first letter of a message. */
    public static String capitalize(String text) {
        return text.isEmpty() ? text : text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
    }
}
