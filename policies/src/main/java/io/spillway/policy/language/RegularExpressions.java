package io.spillway.policy.language;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * Regular expressions of RE2, bounded before they are compiled: RE2 writes every repeat out, so that a few characters
 * such as {@code ((a{1000}){1000}){1000}} become a program that no memory can hold.
 */
final class RegularExpressions {
    static final int MAX_LENGTH = 1_000;
    /** The maximum number of program steps. Each step may run for every character of a key. */
    static final int MAX_SIZE = 1_000;
    /** Patterns are cached because compiling takes longer than matching. This size covers several policies. */
    private static final int CACHE_SIZE = 100;
    private static final java.util.regex.Pattern REPEAT = java.util.regex.Pattern.compile(
            "\\{([0-9]+)(,([0-9]*))?}");
    private static final java.util.regex.Pattern FLAGS = java.util.regex.Pattern.compile("\\(\\?[A-Za-z-]*\\)");

    private static final Cache<String, Pattern> COMPILED = Caffeine.newBuilder().maximumSize(CACHE_SIZE)
            .executor(Runnable::run).build();

    private RegularExpressions() {}

    /**
     * Whether the expression matches some part of the text; one that is not valid or too large is refused with the
     * reason.
     */
    static boolean find(String text, String expression) {
        return pattern(expression).matcher(text).find();
    }

    private static Pattern pattern(String expression) {
        return COMPILED.get(expression, RegularExpressions::compile);
    }

    /** Refuses an expression that is not valid or too large with an {@link IllegalArgumentException}. */
    static Pattern compile(String expression) {
        if (expression.length() > MAX_LENGTH) {
            throw new IllegalArgumentException("the regular expression is longer than " + MAX_LENGTH + " characters");
        }
        if (new Estimate(expression).size() > MAX_SIZE) {
            throw new IllegalArgumentException(
                    "the regular expression repeats too much: written out, it would have more"
                            + " than " + MAX_SIZE + " steps");
        }
        try {
            return Pattern.compile(expression);
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException("the regular expression is not valid: " + e.getDescription() + ": "
                    + e.getPattern(), e);
        }
    }

    /**
     * Reads an expression as RE2 does, as far as repeats and what they repeat are concerned. It may count too many
     * steps, never too few.
     */
    static final class Estimate {
        /** Counts saturate at this value, which exceeds every limit but cannot overflow when it is repeated. */
        private static final long SATURATED_STEPS = 1L << 32;

        private final String expression;
        private final Deque<Long> outer = new ArrayDeque<>();
        /** Steps of the group that is open now. */
        private long group;
        /** The steps of the last element, to which a repeat would apply. */
        private long last;

        Estimate(String expression) {
            this.expression = expression;
        }

        long size() {
            int at = 0;
            while (at < expression.length()) {
                at = step(at);
            }
            // One step each to begin, to match and to fail.
            return outer.stream().reduce(group, Long::sum) + 3;
        }

        private int step(int at) {
            switch (expression.charAt(at)) {
                case '\\' -> {
                    return escape(at);
                }
                case '[' -> {
                    add(1);
                    return endOfClass(at);
                }
                case '(' -> {
                    Matcher flags = FLAGS.matcher(expression).region(at, expression.length());
                    if (flags.lookingAt()) {
                        // RE2 applies a repeat after a flag group to the element before that group.
                        return flags.end();
                    }
                    outer.push(group);
                    group = 0;
                    last = 0;
                }
                case ')' -> {
                    // A group adds one step for each parenthesis, and one in case it ends empty.
                    long inner = group + 3;
                    group = outer.isEmpty() ? 0 : outer.pop();
                    add(inner);
                }
                case '*', '+', '?' -> repeat(1);
                case '{' -> {
                    Matcher repeat = REPEAT.matcher(expression).region(at, expression.length());
                    if (repeat.lookingAt()) {
                        repeat(Math.max(1, Math.max(count(repeat.group(1)), count(repeat.group(3)))));
                        return repeat.end();
                    }
                    add(1);
                }
                // An alternation adds one step for the choice, and one in case a side is empty.
                case '|' -> add(2);
                default -> add(1);
            }
            return at + 1;
        }

        private void add(long steps) {
            last = Math.min(steps, SATURATED_STEPS);
            group = Math.min(group + last, SATURATED_STEPS);
        }

        private void repeat(long times) {
            long once = last;
            group -= once;
            add(times * (once + 1) + 1);
        }

        /** RE2 refuses counts above 1,000 by itself. */
        private static long count(@Nullable String digits) {
            return digits == null || digits.isEmpty() ? 0 : digits.length() > 4 ? 1_000 : Long.parseLong(digits);
        }

        private int escape(int at) {
            char kind = at + 1 < expression.length() ? expression.charAt(at + 1) : ' ';
            if (kind == 'Q') {
                int end = expression.indexOf("\\E", at + 2);
                int literal = (end < 0 ? expression.length() : end) - at - 2;
                for (int i = 0; i < literal; i++) {
                    add(1);
                }
                return end < 0 ? expression.length() : end + 2;
            }
            add(1);
            // \p{Greek} and \x{10FFFF}: what stands in their braces repeats nothing.
            boolean braces = "pPx".indexOf(kind) >= 0 && expression.startsWith("{", at + 2);
            int end = braces ? expression.indexOf('}', at) : -1;
            return end < 0 ? at + 2 : end + 1;
        }

        private int endOfClass(int start) {
            int at = start + (expression.startsWith("[^", start) ? 2 : 1);
            // A bracket that comes first stands for itself.
            int first = at;
            while (at < expression.length() && (expression.charAt(at) != ']' || at == first)) {
                int name = expression.startsWith("[:", at) ? expression.indexOf(":]", at + 2) : -1;
                at = name >= 0 ? name + 2 : at + (expression.charAt(at) == '\\' ? 2 : 1);
            }
            return at + 1;
        }
    }
}
