package io.spillway.policy.access;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A policy's text with the wildcards {@code *} and {@code ?}, and variables. A variable's value is never a wildcard.
 */
final class Template {
    private static final int ANY_CHARACTERS = -1;
    private static final int ONE_CHARACTER = -2;
    /** Steps for each substituted character, which keeps an expansion under 1 MiB. */
    private static final long EXPANSION_COST = 32;
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([^{},]++)(?:, *+'([^']*+)' *+)?}");
    private static final Set<String> ESCAPES = Set.of("*", "?", "$");

    private final String text;
    private final String written;
    private final List<Part> parts = new ArrayList<>();

    private sealed interface Part {}
    private record Text(String text) implements Part {}
    private record Variable(String key, Optional<String> fallback) implements Part {}

    /** Takes a dollar sign literally, as policies of version 2008-10-17 do. */
    static Template plain(String text) {
        return plain(text, text);
    }

    private static Template plain(String text, String written) {
        Template template = new Template(text, written);
        template.parts.add(new Text(text));
        return template;
    }

    /** Matches lower-case values, and prints as it was written. */
    static Template lowerCase(String text) {
        return plain(text.toLowerCase(Locale.ROOT), text);
    }

    static Template withVariables(String text) throws MalformedPolicyException {
        Template template = new Template(text, text);
        int end = 0;
        for (Matcher variable = VARIABLE.matcher(text); variable.find(); end = variable.end()) {
            String name = variable.group(1).strip();
            template.parts.add(new Text(text.substring(end, variable.start())));
            template.parts.add(ESCAPES.contains(name)
                    ? new Variable(name, Optional.of(name))
                    : new Variable(Vocabulary.normaliseKey(name), Optional.ofNullable(variable.group(2))));
        }
        template.parts.add(new Text(text.substring(end)));
        return template;
    }

    private Template(String text, String written) {
        this.written = written;
        this.text = text;
    }

    /** Returns the condition keys that its variables name. */
    Stream<String> variables() {
        return parts.stream().filter(Variable.class::isInstance).map(part -> ((Variable) part).key())
                .filter(key -> !ESCAPES.contains(key));
    }

    /** Returns a template in which a wildcard replaces these variables, and whose first text is corrected. */
    Template widened(Predicate<String> replaced, UnaryOperator<String> correction) {
        List<Part> others = parts.stream()
                .map(part -> part instanceof Variable(String key, var _) && !ESCAPES.contains(key) && replaced.test(key)
                        ? new Text("*")
                        : part)
                .collect(Collectors.toCollection(ArrayList::new));
        others.set(0, new Text(correction.apply(((Text) others.getFirst()).text)));
        String shown = others.stream().map(part -> switch (part) {
            case Text(String fixed) -> fixed;
            case Variable(String key, var _) -> "${" + key + "}";
        }).collect(Collectors.joining());
        Template template = new Template(shown, shown);
        template.parts.addAll(others);
        return template;
    }

    boolean isFixed() {
        return parts.size() == 1 && !text.contains("*") && !text.contains("?");
    }

    /** Returns the code points with variables substituted; empty if a variable has no single value. */
    private Optional<int[]> expand(AccessQuery query, IntUnaryOperator ofText) {
        IntStream.Builder points = IntStream.builder();
        for (Part part : parts) {
            switch (part) {
                case Text(String fixed) -> fixed.codePoints().map(ofText).forEach(points);
                case Variable(String key, Optional<String> fallback) -> {
                    List<String> values = query.keys().apply(key);
                    values.forEach(value -> query.work().spend(EXPANSION_COST * value.length()));
                    if (values.size() != 1 && fallback.isEmpty()) {
                        return Optional.empty();
                    }
                    (values.size() == 1 ? values.getFirst() : fallback.get()).codePoints().forEach(points);
                }
            }
        }
        return Optional.of(points.build().toArray());
    }

    Optional<String> value(AccessQuery query) {
        return expand(query, point -> point).map(points -> new String(points, 0, points.length));
    }

    /** Matches a template that has no variables. */
    boolean matches(String value) {
        return matches(value, new AccessQuery("", List.of(), "", "", _ -> List.of()));
    }

    boolean matches(String value, AccessQuery query) {
        return isFixed()
                ? text.equals(value)
                : expand(query, point -> point == '*' ? ANY_CHARACTERS : point == '?' ? ONE_CHARACTER : point)
                        .filter(pattern -> matches(pattern, value.codePoints().toArray(), query.work())).isPresent();
    }

    /** Backtracks only to the last star, so the time is at most the product of the lengths. */
    private static boolean matches(int[] pattern, int[] value, WorkLimit work) {
        work.spend((long) pattern.length + value.length);
        int next = 0;
        int star = -1;
        int resume = 0;
        for (int at = 0; at < value.length;) {
            work.spend(1);
            if (next < pattern.length && (pattern[next] == ONE_CHARACTER || pattern[next] == value[at])) {
                next++;
                at++;
            } else if (next < pattern.length && pattern[next] == ANY_CHARACTERS) {
                star = next++;
                resume = at;
            } else if (star >= 0) {
                next = star + 1;
                at = ++resume;
            } else {
                return false;
            }
        }
        return Arrays.stream(pattern, next, pattern.length).allMatch(point -> point == ANY_CHARACTERS);
    }

    @Override
    public String toString() {
        return written;
    }
}
