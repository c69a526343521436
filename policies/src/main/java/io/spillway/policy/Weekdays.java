package io.spillway.policy;

import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Holds a non-empty set of days of the week. */
public record Weekdays(Set<DayOfWeek> days) {
    public static final Weekdays ALL = new Weekdays(EnumSet.allOf(DayOfWeek.class));

    public Weekdays {
        days = Collections.unmodifiableSet(EnumSet.copyOf(days));
    }

    /** Reads {@code sat} or {@code mon-fri}; a range may pass the end of the week, as in {@code sat-mon}. */
    public static Optional<Weekdays> parse(String text) {
        List<Optional<DayOfWeek>> ends = Stream.of(text.split("-", -1)).map(Weekdays::day).toList();
        if (ends.size() > 2 || ends.stream().anyMatch(Optional::isEmpty)) {
            return Optional.empty();
        }
        EnumSet<DayOfWeek> days = EnumSet.of(ends.getLast().orElseThrow());
        for (DayOfWeek day = ends.getFirst().orElseThrow(); !days.contains(day); day = day.plus(1)) {
            days.add(day);
        }
        return Optional.of(new Weekdays(days));
    }

    public Weekdays plus(Weekdays others) {
        EnumSet<DayOfWeek> both = EnumSet.copyOf(days);
        both.addAll(others.days);
        return new Weekdays(both);
    }

    private static Optional<DayOfWeek> day(String text) {
        return Stream.of(DayOfWeek.values()).filter(day -> name(day).equals(text)).findFirst();
    }

    private static String name(DayOfWeek day) {
        return day.name().substring(0, 3).toLowerCase(Locale.ROOT);
    }

    /** Formats the days for display, as in {@code mon-fri}, {@code mon, wed} or {@code every day}. */
    @Override
    public String toString() {
        if (days.size() == DayOfWeek.values().length) {
            return "every day";
        }
        List<String> runs = new ArrayList<>();
        for (DayOfWeek first : days) {
            // A range starts at a day whose predecessor is missing, and may wrap from Sunday to Monday.
            if (!days.contains(first.minus(1))) {
                DayOfWeek last = first;
                while (days.contains(last.plus(1))) {
                    last = last.plus(1);
                }
                runs.add(first == last ? name(first) : name(first) + "-" + name(last));
            }
        }
        return String.join(", ", runs);
    }
}
