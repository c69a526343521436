package io.spillway.policy;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.util.stream.Stream;

/** When a policy's scheduled runs happen. A schedule has no state. */
public sealed interface Schedule {
    /**
     * The first run after an instant. Asked with the instant of the last run, it says what is due; an answer in the
     * past is a run that was missed.
     */
    Instant next(Instant after);

    /**
     * Runs at whole multiples of the interval since 1970 in UTC: {@code 6h} is at 0, 6, 12 and 18 o'clock. So neither a
     * restart nor a late run shifts the ones that follow.
     *
     * @param interval whole seconds, at least one
     */
    record Every(Duration interval) implements Schedule {
        public Every {
            if (interval.toSeconds() < 1) {
                throw new IllegalArgumentException("runs every " + interval + " would never end");
            }
        }

        @Override
        public Instant next(Instant after) {
            long seconds = interval.toSeconds();
            return Instant.ofEpochSecond((Math.floorDiv(after.getEpochSecond(), seconds) + 1) * seconds);
        }

        @Override
        public String toString() {
            return "every " + DurationText.format(interval);
        }
    }

    /** Runs once on each of the days, at a time of day in a zone. */
    record Daily(LocalTime at, Weekdays days, ZoneId zone) implements Schedule {
        @Override
        public Instant next(Instant after) {
            // Start one day early, because a clock that is set back over midnight repeats yesterday's date.
            return Stream.iterate(after.atZone(zone).toLocalDate().minusDays(1), date -> date.plusDays(1)).filter(
                    date -> days.days().contains(date.getDayOfWeek())).map(date -> instant(date, at, zone)).filter(
                            run -> run.isAfter(after))
                    .findFirst().orElseThrow();
        }

        @Override
        public String toString() {
            return "at " + at + " " + nameOf(zone) + ", " + days;
        }
    }

    /** Names a zone for display. Java's own name for the offset of UTC is "Z". */
    static String nameOf(ZoneId zone) {
        return (zone instanceof ZoneOffset offset ? ZoneId.ofOffset("UTC", offset) : zone).getId();
    }

    /**
     * When a clock on the wall first shows the time, or passes it: a time that is skipped when summer time begins is
     * the instant of the change, and one that comes twice when it ends is the first of the two.
     */
    static Instant instant(LocalDate date, LocalTime time, ZoneId zone) {
        LocalDateTime local = date.atTime(time);
        ZoneOffsetTransition change = zone.getRules().getTransition(local);
        return change != null && change.isGap()
                ? change.getInstant()
                : local.atZone(zone).withEarlierOffsetAtOverlap().toInstant();
    }
}
