package io.spillway.tiering.targets;

import java.time.Instant;
import java.util.Map;

import io.spillway.cloud.api.PacedCloudStore.Pace;
import io.spillway.tiering.TierException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class TargetRateLimitTest {
    private static final double MIB = 1 << 20;
    private static final TargetRateLimit FREE = TargetRateLimit.of(Map.of("bucket", "b"));

    @ParameterizedTest
    @CsvSource({"2026-12-21T08:59:00Z,5", "2026-12-21T17:01:00Z,20", "2026-12-20T10:00:00Z,20",
            "2026-12-21T06:59:00Z,20",
            "2026-12-19T22:30:00Z,50", "2026-12-19T23:30:00Z,20"})
    void officeHoursHaveARateOfTheirOwn(Instant instant, double mib) throws Exception {
        TargetRateLimit pace = FREE.withSettings(Map.of("bandwidth",
                "20MiB/s, 5 MiB/s mon-fri 08:00-18:00, 50MiB/s sat", "zone", "Europe/Paris"));

        assertThat(pace.at(instant).bytes()).isEqualTo(mib * MIB);
        assertThat(pace.text()).contains("20MiB/s, 5 MiB/s mon-fri 08:00-18:00, 50MiB/s sat Europe/Paris");
    }

    @Test
    void anEstimateFollowsTheHours() throws Exception {
        TargetRateLimit pace = FREE.withSettings(Map.of("bandwidth", "1MiB/s 08:00-18:00"));
        Instant five = Instant.parse("2026-12-21T17:00:00Z");

        assertThat(pace.estimateSeconds(4200L << 20, five, 10 * MIB, 10 * MIB)).isEqualTo(3600 + 60);
        assertThat(pace.estimateSeconds((14 * (10 + 14 * 10) * 3600L) << 20, five, 10 * MIB, 10 * MIB))
                .isEqualTo(14 * 86_400);
    }

    @Test
    void whatIsNotGivenStaysAndNoneLiftsIt() throws Exception {
        TargetRateLimit both = FREE.withSettings(Map.of("bandwidth", "1GB/s")).withSettings(Map.of("calls", "50"));

        assertThat(both.at(Instant.EPOCH)).isEqualTo(new Pace(1e9, 50));
        assertThat(TargetRateLimit.of(both.settings()).at(Instant.EPOCH)).isEqualTo(new Pace(1e9, 50));
        assertThat(both.withSettings(Map.of("bandwidth", "none")).text()).contains("50 calls a second");
        assertThat(both.withSettings(Map.of("bandwidth", "none", "calls", "none")).settings()).isEmpty();
        assertThat(FREE.at(Instant.EPOCH)).isEqualTo(Pace.FREE);
        assertThat(FREE.text()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"bandwidth | 20 | is not a valid bandwidth",
            "bandwidth | fast/s | write a size",
            "bandwidth | 20Mb/s | means bits", "bandwidth | 100KiB/s | too little",
            "bandwidth | 5MiB/s mun-fri | are no days",
            "bandwidth | 5MiB/s 25:00-26:00 | is not a valid bandwidth",
            "bandwidth | 5MiB/s, 6MiB/s | hold at all times",
            "calls | 0 | is not a valid number of calls", "calls | -3 | is not a valid number of calls",
            "budget | 500GiB | is not a valid budget", "budget | 5GiB/week | is not a valid budget",
            "budget | 0 calls/day | is not a valid budget",
            "budget | 5GiB/day, x calls/day | is not a valid budget", "zone | Paris | time zone"})
    void whatCannotBeUnderstoodIsNamed(String name, String value, String message) {
        assertThatExceptionOfType(TierException.class).isThrownBy(() -> FREE.withSettings(Map.of(name, value)))
                .withMessageContaining(message).withMessageContaining("write");
    }
}
