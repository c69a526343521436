package io.spillway.policy.yaml;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Characters that word processors and web pages put into a text, and that look like those which YAML and conditions
 * need.
 */
public final class LookalikeCharacters {

    private static final Pattern ODD = Pattern
            .compile("[\\p{Z}\\p{Cf}\u2018-\u201f\u2010-\u2015\u2212\uff01-\uff5e&&[^ ]]");

    private static final Pattern SEPARATOR = Pattern.compile("^(?:(?:[\\w.-]++:|-)[\\p{Z}\\p{Cf}]|[\\w.-]++\uff1a)");

    private LookalikeCharacters() {}

    /**
     * The problem, with the odd character of its line if there is one: that is the likelier cause, and cannot be seen.
     */
    static Problem annotate(Problem problem, String text) {
        return findInLine(text, problem.line()).filter(odd -> !problem.message().contains(odd.message()))
                .map(odd -> new Problem(problem.line(), odd.column(),
                        problem.message() + "; the line has " + odd.message(),
                        odd.remedy() + "; else " + problem.remedy()))
                .orElse(problem);
    }

    /** The first odd character of a line, outside quotes and comments. */
    static Optional<Problem> findInLine(String text, int number) {
        String line = text.lines().skip(number - 1L).findFirst().orElse("");
        String code = Pattern.compile("\"[^\"]*\"|(?<![^ ])#.*|^\ufeff").matcher(line)
                .replaceAll(quoted -> "x".repeat(quoted.group().length()));
        Matcher odd = ODD.matcher(code);
        return odd.find()
                ? Optional.of(
                        new Problem(number, line.codePointCount(0, odd.start()) + 1, name(odd.group().codePointAt(0)),
                                remedy(odd.group().codePointAt(0))))
                : Optional.empty();
    }

    /** An odd character at either end of a word, where nobody means one; empty if there is none. */
    public static Optional<String> findAtEnds(String word) {
        return word.isEmpty()
                ? Optional.empty()
                : Stream.of(word.codePointAt(0), word.codePointBefore(word.length()))
                        .filter(point -> ODD.matcher(Character.toString(point)).matches()).findFirst()
                        .map(point -> name(point) + "; " + remedy(point));
    }

    /**
     * An odd character in place of the colon or blank of {@code key: value} or {@code - item}, which makes one word of
     * the line.
     */
    public static Optional<String> findAsSeparator(String word) {
        return SEPARATOR.matcher(word).results().findFirst().flatMap(start -> findAtEnds(start.group()));
    }

    private static String name(int point) {
        return "a %s (U+%04X)".formatted(String.valueOf(Character.getName(point)).toLowerCase(Locale.ROOT), point);
    }

    private static String remedy(int point) {
        if (Character.isSpaceChar(point)) {
            return "type ordinary spaces instead";
        }
        return Character.getType(point) == Character.FORMAT
                ? "delete this invisible character"
                : "type its ASCII form instead";
    }
}
