package io.spillway.dashboard;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.cluster.api.text.DataSize;
import io.spillway.policy.DurationText;

/**
 * Reads sizes, counts, rates and durations as the pages print and suggest them, and writes them as the API reads them.
 * Any other text passes unchanged, so that the API explains what is wrong with it.
 */
final class Quantities {
    /** A comma only groups thousands, so that 1,5 is never read as 15. */
    private static final Pattern NUMBER = Pattern
            .compile("((?:[1-9]\\d{0,2}(?:,\\d{3}){1,5}|\\d{1,18})(?:\\.\\d{1,9})?) ?([A-Za-z]*)");
    /** A single letter must be lower case, because 6M may mean months. */
    private static final Pattern DURATION_PART = Pattern.compile(
            "\\G([1-9]\\d{0,2}(?:,\\d{3}){1,2}|\\d{1,9}) ?((?i:(?:second|minute|min|hour|day|year)s?)|[smhdy]) ?");

    private Quantities() {}

    /** Returns an empty text for a word that asks for the field's default, such as "never". */
    static String normalize(String field, String typed) {
        String word = typed.toLowerCase(Locale.ROOT);
        return switch (field) {
            case "bytes", "memory" -> word.equals("unchanged") ? "" : size(typed);
            case "objects", "buckets", "uploads" -> word.equals("unchanged") ? "" : count(typed);
            case "rate", "speed" -> word.equals("none") ? "" : size(typed.replaceFirst(" ?/s$", ""));
            case "expires", "every" -> word.equals("never") || word.equals("none") ? "" : duration(typed);
            case "grace", "idle" -> duration(typed);
            default -> typed;
        };
    }

    private static String size(String typed) {
        Matcher number = NUMBER.matcher(typed);
        try {
            // Without a unit, 1.500 may mean a thousand and five hundred.
            return number.matches() && !(number.group(2).isEmpty() && typed.contains("."))
                    ? multiply(number, DataSize.parse("1" + number.group(2)).bytes())
                    : typed;
        } catch (IllegalArgumentException _) {
            return typed;
        }
    }

    private static String count(String typed) {
        Matcher number = NUMBER.matcher(typed.toLowerCase(Locale.ROOT).replaceFirst(" (object|bucket|upload)s?$", ""));
        if (number.matches() && number.group(2).equals("million")) {
            return multiply(number, 1_000_000);
        }
        return number.matches() && number.group(2).isEmpty() && !typed.contains(".") ? multiply(number, 1) : typed;
    }

    private static String multiply(Matcher number, long unit) {
        return new BigDecimal(number.group(1).replace(",", "")).multiply(BigDecimal.valueOf(unit))
                .setScale(0, RoundingMode.CEILING).toPlainString();
    }

    private static String duration(String typed) {
        if (typed.equals("0")) {
            return "0s";
        }
        if (typed.isEmpty() || !DURATION_PART.matcher(typed).replaceAll("").isEmpty()) {
            return typed;
        }
        long seconds = DURATION_PART.matcher(typed).results()
                .mapToLong(part -> Long.parseLong(part.group(1).replace(",", "")) * secondsOf(part.group(2))).sum();
        // The audit log shows this text, so it has the largest unit that is exact.
        String unit = Stream.of("d", "h", "m").filter(each -> seconds > 0 && seconds % secondsOf(each) == 0)
                .findFirst().orElse("s");
        return seconds / secondsOf(unit) + unit;
    }

    private static long secondsOf(String unit) {
        return DurationText.parse("1" + Character.toLowerCase(unit.charAt(0))).orElseThrow().toSeconds();
    }
}
