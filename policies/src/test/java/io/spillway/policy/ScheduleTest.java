package io.spillway.policy;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Paris goes from 02:00 to 03:00 on 29 March 2026, a Sunday, and from 03:00 back to 02:00 on 25 October. */
class ScheduleTest {
    @ParameterizedTest
    @CsvSource({"6h, 2026-03-29T00:59:59Z, 2026-03-29T06:00:00Z", "6h, 2026-03-29T06:00:00Z, 2026-03-29T12:00:00Z",
            "6h, 2026-03-29T05:59:59.999Z, 2026-03-29T06:00:00Z", "1m, 2026-03-29T05:59:00.001Z, 2026-03-29T06:00:00Z",
            "1d, 1969-12-31T13:00:00Z, 1970-01-01T00:00:00Z"})
    void anIntervalRunsAtItsMultiplesWhateverRanBefore(String interval, Instant after, Instant next) {
        assertThat(new Schedule.Every(DurationText.parse(interval).orElseThrow()).next(after)).isEqualTo(next);
    }

    @ParameterizedTest
    @CsvSource({
            // Before, at and after a run of an ordinary winter's day.
            "02:00, mon-fri, 2026-01-07T00:59:59Z, 2026-01-07T01:00:00Z",
            "02:00, mon-fri, 2026-01-07T01:00:00Z, 2026-01-08T01:00:00Z",
            "02:00, mon-fri, 2026-01-09T01:00:00Z, 2026-01-12T01:00:00Z",
            "02:00, fri, 2026-01-09T01:00:00Z, 2026-01-16T01:00:00Z",
            // 02:30 is skipped: the run comes when the clock has passed it, at 03:00, and a day later at 02:30 again.
            "02:30, sat-mon, 2026-03-28T01:30:00Z, 2026-03-29T01:00:00Z",
            "02:30, sat-mon, 2026-03-29T01:00:00Z, 2026-03-30T00:30:00Z",
            "02:00, sun, 2026-03-28T12:00:00Z, 2026-03-29T01:00:00Z",
            "03:00, sun, 2026-03-28T12:00:00Z, 2026-03-29T01:00:00Z",
            // 02:30 comes twice: the run comes once, at the first.
            "02:30, sat-mon, 2026-10-24T12:00:00Z, 2026-10-25T00:30:00Z",
            "02:30, sat-mon, 2026-10-25T00:30:00Z, 2026-10-26T01:30:00Z",
            "02:30, sat-mon, 2026-10-25T01:30:00Z, 2026-10-26T01:30:00Z"})
    void aTimeOfDayFollowsTheClockOnTheWall(LocalTime at, String days, Instant after, Instant next) {
        Schedule schedule = new Schedule.Daily(at, Weekdays.parse(days).orElseThrow(), ZoneId.of("Europe/Paris"));

        assertThat(schedule.next(after)).isEqualTo(next);
    }

    @ParameterizedTest
    @CsvSource({"Z, UTC", "+02:00, UTC+02:00", "Europe/Paris, Europe/Paris"})
    void schedulesAndWindowsNameTheirZone(ZoneId zone, String name) {
        assertThat(new Schedule.Daily(LocalTime.MIDNIGHT, Weekdays.ALL, zone).toString())
                .startsWith("at 00:00 " + name + ",");
        assertThat(new Window(Weekdays.ALL, LocalTime.MIDNIGHT, LocalTime.NOON, zone).toString())
                .startsWith("00:00 to 12:00 " + name + ",");
    }

    @Test
    void everyDayOfAYearHasOneRunWhereverTheClockIsSet() {
        // Havana goes from 00:00 to 01:00 and back from 01:00 to 00:00; Lord Howe moves by half an hour; Apia left a day out.
        for (String zone : List.of("Europe/Paris", "America/Havana", "Australia/Lord_Howe", "Asia/Beirut", "UTC")) {
            for (LocalTime at : List.of(LocalTime.MIDNIGHT, LocalTime.of(0, 30), LocalTime.of(1, 45), LocalTime.of(2,
                    30), LocalTime.of(23, 59))) {
                Schedule schedule = new Schedule.Daily(at, Weekdays.ALL, ZoneId.of(zone));
                Instant year = Instant.parse("2026-01-01T12:00:00Z");

                List<Instant> runs = Stream.iterate(schedule.next(year), schedule::next).takeWhile(run -> run.isBefore(
                        year.plus(Duration.ofDays(365)))).toList();

                assertThat(runs).as("%s in %s", at, zone).hasSize(365).isSorted();
            }
        }
    }

    @Test
    void aDayThatAZoneLeavesOutHasNoRunOfItsOwn() {
        Schedule schedule = new Schedule.Daily(LocalTime.MIDNIGHT, Weekdays.ALL, ZoneId.of("Pacific/Apia"));

        Instant friday = schedule.next(Instant.parse("2011-12-29T10:00:00Z"));

        assertThat(friday).isEqualTo("2011-12-30T10:00:00Z");
        assertThat(schedule.next(friday)).isEqualTo("2011-12-31T10:00:00Z");
    }

    @Test
    void aScheduleIsWrittenForPeople() {
        assertThat(new Schedule.Every(Duration.ofHours(6))).hasToString("every 6 hours");
        assertThat(new Schedule.Daily(LocalTime.of(2, 0), Weekdays.parse("sat-mon").orElseThrow().plus(Weekdays.parse(
                "wed").orElseThrow()), ZoneId.of("Europe/Paris"))).hasToString("at 02:00 Europe/Paris, wed, sat-mon");
    }
}
