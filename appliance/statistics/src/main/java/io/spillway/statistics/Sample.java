package io.spillway.statistics;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Named values of one interval. The first character of a name tells how intervals combine: {@code +} adds, {@code ^}
 * keeps the maximum, and {@code @} the later value. The names are stored; see docs/internals/formats/statistics.md.
 *
 * @param at in seconds since 1970
 */
record Sample(long at, Map<String, Double> values) {
    static final String SECONDS = "+seconds";
    static final String LAG = "^lag";
    static final String LOCAL = "@local";
    static final String COST = "@cost";
    /** The target's name follows this prefix. */
    static final String TARGET = "@target:";

    static long timeOf(String line) {
        return Long.parseLong(line.split(" ", 2)[0]);
    }

    static Sample parse(String line) {
        Map<String, Double> values = new HashMap<>();
        Stream.of(line.split(" ")).skip(1).map(pair -> pair.split("=", 2))
                .forEach(pair -> values.put(pair[0], Double.valueOf(pair[1])));
        return new Sample(timeOf(line), values);
    }

    String toLine() {
        return at + values.entrySet().stream().map(value -> " " + value).collect(Collectors.joining());
    }

    double get(String name) {
        return values.getOrDefault(name, 0.0);
    }

    Sample merge(Sample later) {
        Map<String, Double> both = new HashMap<>(later.values);
        values.forEach((name, value) -> {
            if (!name.startsWith("@")) {
                both.merge(name, value, name.startsWith("+") ? Double::sum : Math::max);
            }
        });
        return new Sample(at, both);
    }
}
