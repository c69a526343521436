package io.spillway.policy;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.stream.Stream;

/**
 * When a policy's moves may begin. It does not gate runs, and a move that has begun continues to its end.
 *
 * @param days on which it opens; if it passes midnight, it closes on the day after
 * @param from when it opens
 * @param to when it closes; at or before {@code from}, it is a time of the next day
 */
public record Window(Weekdays days, LocalTime from, LocalTime to, ZoneId zone) {
    /** A policy without a window may move bytes at any time. */
    public static final Window ALWAYS = new Window(Weekdays.ALL, LocalTime.MIDNIGHT, LocalTime.MIDNIGHT,
            ZoneOffset.UTC);

    private record Opening(Instant from, Instant until) {}

    public boolean isOpen(Instant instant) {
        return nextOpenTime(instant).equals(instant);
    }

    /**
     * The first instant, from the given one on, at which the window is open: the given one itself if it is open then.
     */
    public Instant nextOpenTime(Instant instant) {
        // Start two days early: one for a window that spans midnight, and one for a clock that is set back over it.
        return Stream.iterate(instant.atZone(zone).toLocalDate().minusDays(2), date -> date.plusDays(1)).filter(
                date -> days.days().contains(date.getDayOfWeek())).map(this::openingOn).filter(
                        opening -> opening.until().isAfter(instant) && opening.until().isAfter(opening.from()))
                .findFirst().map(opening -> opening.from().isAfter(instant) ? opening.from() : instant).orElseThrow();
    }

    private Opening openingOn(LocalDate date) {
        LocalDate end = to.isAfter(from) ? date : date.plusDays(1);
        return new Opening(Schedule.instant(date, from, zone), Schedule.instant(end, to, zone));
    }

    @Override
    public String toString() {
        return equals(ALWAYS) ? "always" : from + " to " + to + " " + Schedule.nameOf(zone) + ", " + days;
    }
}
