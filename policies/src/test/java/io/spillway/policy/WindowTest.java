package io.spillway.policy;

import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Paris goes from 02:00 to 03:00 on 29 March 2026, a Sunday, and from 03:00 back to 02:00 on 25 October. */
class WindowTest {
    private static final ZoneId PARIS = ZoneId.of("Europe/Paris");

    @ParameterizedTest
    @CsvSource({
            // Friday's window goes on into Saturday; none begins on Saturday or Sunday.
            "mon-fri, 20:00, 06:00, 2026-01-09T18:59:59Z, 2026-01-09T19:00:00Z",
            "mon-fri, 20:00, 06:00, 2026-01-09T19:00:00Z, 2026-01-09T19:00:00Z",
            "mon-fri, 20:00, 06:00, 2026-01-10T04:59:59Z, 2026-01-10T04:59:59Z",
            "mon-fri, 20:00, 06:00, 2026-01-10T05:00:00Z, 2026-01-12T19:00:00Z",
            "mon-fri, 20:00, 06:00, 2026-01-12T03:00:00Z, 2026-01-12T19:00:00Z",
            "mon-fri, 09:00, 17:00, 2026-01-09T16:00:00Z, 2026-01-12T08:00:00Z",
            "sun, 00:00, 00:00, 2026-01-10T23:00:00Z, 2026-01-10T23:00:00Z",
            "sun, 00:00, 00:00, 2026-01-11T23:00:00Z, 2026-01-17T23:00:00Z",
            // The night in which summer time begins is an hour shorter, the one in which it ends an hour longer.
            "sat, 20:00, 06:00, 2026-03-29T03:59:59Z, 2026-03-29T03:59:59Z",
            "sat, 20:00, 06:00, 2026-03-29T04:00:00Z, 2026-04-04T18:00:00Z",
            "sat, 20:00, 06:00, 2026-10-25T04:59:59Z, 2026-10-25T04:59:59Z",
            "sat, 20:00, 06:00, 2026-10-25T05:00:00Z, 2026-10-31T19:00:00Z",
            // What begins in the skipped hour begins after it; what lies within it does not come that day.
            "sun, 02:30, 04:00, 2026-03-29T00:59:59Z, 2026-03-29T01:00:00Z",
            "sun, 02:15, 02:45, 2026-03-29T00:00:00Z, 2026-04-05T00:15:00Z",
            // An hour that comes twice counts once, the first time.
            "sun, 02:15, 02:45, 2026-10-25T00:00:00Z, 2026-10-25T00:15:00Z",
            "sun, 02:15, 02:45, 2026-10-25T01:15:00Z, 2026-11-01T01:15:00Z"})
    void aWindowFollowsTheClockOnTheWall(String days, LocalTime from, LocalTime to, Instant asked, Instant opens) {
        Window window = new Window(Weekdays.parse(days).orElseThrow(), from, to, PARIS);

        assertThat(window.nextOpenTime(asked)).isEqualTo(opens);
        assertThat(window.isOpen(asked)).isEqualTo(asked.equals(opens));
        assertThat(window.isOpen(opens)).isTrue();
    }

    @Test
    void withoutAWindowBytesMayAlwaysMove() {
        Instant anytime = Instant.parse("2026-03-29T00:59:59.123Z");

        assertThat(Window.ALWAYS.isOpen(anytime)).isTrue();
        assertThat(Window.ALWAYS).hasToString("always");
    }
}
