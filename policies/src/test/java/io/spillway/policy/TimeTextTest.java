package io.spillway.policy;

import java.time.Instant;
import java.time.ZonedDateTime;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class TimeTextTest {
    private static final ZonedDateTime NOW = ZonedDateTime.parse("2026-12-24T12:00-06:00[America/Chicago]");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2026-12-24 09:30               | 2026-12-24T15:30:00Z
            2026-12-24T09:30:01.250        | 2026-12-24T15:30:01.250Z
            2026-12-24                     | 2026-12-24T06:00:00Z
            09:30:05                       | 2026-12-24T15:30:05Z
            yesterday 09:30                | 2026-12-23T15:30:00Z
            yesterday                      | 2026-12-23T18:00:00Z
            now                            | 2026-12-24T18:00:00Z
            4 May, 14:02                   | 2026-05-04T19:02:00Z
            4 Sept 2025                    | 2025-09-04T05:00:00Z
            4 August 2025, 12:02:03 AM     | 2025-08-04T05:02:03Z
            3 days ago (21 December, 9:00) | 2026-12-21T15:00:00Z
            1 hour 30 minutes ago          | 2026-12-24T16:30:00Z
            0.4 s ago                      | 2026-12-24T17:59:59.600Z
            +2d                            | 2026-12-26T18:00:00Z
            2026-11-01 01:30 CDT           | 2026-11-01T06:30:00Z
            2026-11-01 01:30 CST           | 2026-11-01T07:30:00Z
            2026-07-01 12:00 CET           | 2026-07-01T11:00:00Z
            2026-07-01-12-00-05            | 2026-07-01T12:00:05Z
            """)
    void whatATimeLeavesOutIsTakenFromNow(String text, Instant expected) {
        assertThat(TimeText.parse(text, NOW)).contains(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "ago", "3/4/2026", "2026-02-30 10:00", "2026-12-24 25:00",
            "2026-12-24 18:00 IST",
            "2026-12-24T18:00:00 01:00", "2026-12-24T18:00:00 0100", "18:00 AM", "2 months ago", "101y ago",
            "1766599200"})
    void nothingAmbiguousIsGuessed(String text) {
        assertThat(TimeText.parse(text, NOW)).isEmpty();
    }
}
