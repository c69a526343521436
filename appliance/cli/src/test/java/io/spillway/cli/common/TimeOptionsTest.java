package io.spillway.cli.common;

import java.time.Instant;
import java.util.List;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class TimeOptionsTest {
    @ParameterizedTest
    @ValueSource(strings = {"2025-12-24T18:00:00Z", "2025-12-24 18:00Z", "2025-12-24 18:00 UTC",
            "2025-12-24T19:00:00+0100", "2025-12-24 20:00:00+02", "2025-12-24 19:00 CET", "2025-12-24t18:00:00.000z",
            "2025-12-24 19:00:00 +0100 CET", "2025-12-24 23:30 GMT+05:30", "2025-12-24 19:00 Europe/Berlin",
            "2025-12-24T19:00+01:00[Europe/Berlin]", "2025-12-24T13:00:00,000000000-05:00", "2025-12-24T13:00-05",
            "Wed, 24 Dec 2025 18:00:00 GMT", "Wed Dec 24 07:00:00 PM CET 2025", "Wed Dec 24 19:00:00 2025 +0100",
            "Wed 2025-12-24 10:00:00 PST", "[24/Dec/2025:18:00:00 +0000]", "20251224T180000Z", "2025-12-24T18-00Z",
            "24 December 2025, 18:00:00 UTC", "December 24, 2025, 19:00:00 (UTC+01:00)", "@1766599200"})
    void everyOptionTakesEverySpellingOfATimeWithItsZone(String text) {
        assertThat(List.of(new MomentConverter().convert(text), new InstantConverter().convert(text)))
                .containsOnly(Instant.parse("2025-12-24T18:00:00Z"));
    }
}
