package io.spillway.policy.fact;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.policy.fact.Facts.ElapsedFact;

/**
 * A date that is computed from a time of an object or of its folder, such as
 * {@code endOfYear(object.created) + years(10)}.
 *
 * @param zone whose calendar counts
 */
public record ObjectDate(Origin origin, List<Step> steps, ZoneId zone) {
    private static final Duration LEAP_YEAR = Duration.ofDays(366);
    /** Covers changes of a zone's offset, and the 29th to 31st of a month that lacks them. */
    private static final Duration SLACK = Duration.ofDays(4);

    public ObjectDate {
        steps = List.copyOf(steps);
    }

    /** The time that a date is counted from. */
    public sealed interface Origin {
        /** The name of the time that has passed since, as a policy writes it. */
        String written();

        record OfObject(ElapsedFact fact) implements Origin {
            @Override
            public String written() {
                return fact.written();
            }
        }

        /** @param fact {@code AGE} or {@code IDLE}; the folder's is the least among its objects */
        record OfFolder(int depth, ElapsedFact fact) implements Origin {
            @Override
            public String written() {
                return Folder.fact(depth, fact == ElapsedFact.IDLE ? "idle" : "age");
            }
        }

        ElapsedFact fact();
    }

    /** An operation that moves the date forward. */
    public sealed interface Step {
        record Exact(Duration duration) implements Step {}

        /** Advances to the same day and time of a later month, or to that month's last day. */
        record Months(long count) implements Step {
            @Override
            public String toString() {
                long amount = count % 12 == 0 ? count / 12 : count;
                return amount + (count % 12 == 0 ? " year" : " month") + (amount == 1 ? "" : "s");
            }
        }

        /** Advances to midnight at the end of the year. */
        record EndOfYear() implements Step {}
    }

    public ObjectDate then(List<Step> more) {
        return new ObjectDate(origin, Stream.concat(steps.stream(), more.stream()).toList(), zone);
    }

    /** The time of the origin; empty if that fact is missing. */
    public Optional<Instant> start(Facts facts) {
        return switch (origin) {
            case Origin.OfObject(ElapsedFact fact) -> facts.start(fact);
            case Origin.OfFolder(int depth, ElapsedFact fact) ->
                facts.folder(depth).map(folder -> fact == ElapsedFact.IDLE ? folder.used() : folder.written());
        };
    }

    public Optional<Instant> of(Facts facts) {
        return start(facts).map(this::from);
    }

    /** The date if the origin has this time. */
    public Instant from(Instant start) {
        Instant date = start;
        for (Step step : steps) {
            date = switch (step) {
                case Step.Exact(Duration duration) -> date.plus(duration);
                case Step.Months(long count) -> date.atZone(zone).plusMonths(count).toInstant();
                case Step.EndOfYear _ ->
                    LocalDate.of(date.atZone(zone).getYear() + 1, 1, 1).atStartOfDay(zone).toInstant();
            };
        }
        return date;
    }

    /** Returns a lower bound of the time from the origin to the date. */
    public Duration minOffset() {
        return steps.stream().map(step -> switch (step) {
            case Step.Exact(Duration duration) -> duration;
            case Step.Months(long count) -> Duration.ofDays(count / 12 * 365 + count % 12 * 28).minus(SLACK);
            case Step.EndOfYear _ -> Duration.ZERO;
        }).reduce(Duration.ZERO, Duration::plus);
    }

    /** Returns an upper bound of the time from the origin to the date. */
    public Duration maxOffset() {
        return steps.stream().map(step -> switch (step) {
            case Step.Exact(Duration duration) -> duration;
            case Step.Months(long count) -> Duration.ofDays(count / 12 * 366 + count % 12 * 31).plus(SLACK);
            case Step.EndOfYear _ -> LEAP_YEAR.plus(SLACK);
        }).reduce(Duration.ZERO, Duration::plus);
    }

    /**
     * Formats the offset for display, as in {@code 7 years}, or returns empty if the steps are not a plain duration.
     */
    public Optional<String> formatOffset(Function<Duration, String> durations) {
        return steps.isEmpty() || steps.contains(new Step.EndOfYear())
                ? Optional.empty()
                : Optional.of(steps.stream().map(step -> text(step, durations)).collect(Collectors.joining(" ")));
    }

    /** Formats the date for display. It must count from {@code object.created} or {@code object.mtime}. */
    public String format(Function<Duration, String> durations) {
        String text = origin.fact() == ElapsedFact.FILE_AGE ? Facts.MTIME : "object.created";
        for (Step step : steps) {
            text = step instanceof Step.EndOfYear ? "endOfYear(" + text + ")" : text + " + " + text(step, durations);
        }
        return text;
    }

    private static String text(Step step, Function<Duration, String> durations) {
        return step instanceof Step.Exact(Duration duration) ? durations.apply(duration) : step.toString();
    }
}
