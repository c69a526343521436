package io.spillway.tier.pace;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

import io.spillway.tier.pace.AdaptiveRate.Kind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The controller against a model of a machine, on a clock of the test's own. */
class AdaptiveRateTest {
    private static final long MIB = 1 << 20;
    private static final double FULL = 100 * MIB;
    private static final int STEPS_A_SECOND = 100;

    private final AtomicLong clock = new AtomicLong();
    private final AdaptiveRate rate = new AdaptiveRate(2 * MIB, clock::get);
    private final Random random = new Random(7);

    /** @param share of the full rate that moved */
    private record Run(double share, long p99) {}

    /** Up to the knee, a share of the full rate, moves disturb nobody; beyond it, ever more requests wait behind them. */
    private Run run(int seconds, double requestsASecond, double knee, boolean moving) {
        List<Long> latencies = new ArrayList<>();
        double shares = 0;
        double due = 0;
        for (int step = 0; step < seconds * STEPS_A_SECOND; step++) {
            clock.addAndGet(1_000_000_000L / STEPS_A_SECOND);
            double share = moving && rate.remainingPauseNanos() == 0 ? Math.min(1, rate.bytesPerSecond() / FULL) : 0;
            if (share > 0) {
                rate.recordMovedBytes((long) (share * FULL / STEPS_A_SECOND));
            }
            shares += share;
            for (due += requestsASecond / STEPS_A_SECOND; due >= 1; due--) {
                double millis = 3 * Math.exp(0.4 * random.nextGaussian())
                        + (random.nextDouble() < (share - knee) / 4 ? 30 : 0);
                latencies.add((long) (millis * 1e6));
                rate.recordClientRequest(Kind.WRITE, Duration.ofNanos(latencies.getLast()));
            }
        }
        Collections.sort(latencies);
        return new Run(shares / seconds / STEPS_A_SECOND,
                latencies.isEmpty() ? 0 : latencies.get(latencies.size() * 99 / 100));
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.5, 5, 400})
    void besideALightLoadMovesTakeAtLeastHalfTheFullRate(double requestsASecond) {
        assertThat(run(600, requestsASecond, 1, true).share()).isGreaterThan(0.5);
    }

    @ParameterizedTest
    @CsvSource({"40, 0.3", "400, 0.05", "400, 0.3", "400, 0.8", "4000, 0.3"})
    @Tag("faults")
    void clientsKeepTheirLatencyAndMovesTakeWhatIsLeft(double requestsASecond, double knee) {
        // Clients that never rest: the quiet latency has to be measured in the pauses.
        Run beside = run(900, requestsASecond, knee, true);
        Run quiet = run(300, requestsASecond, knee, false);

        assertThat((double) beside.p99()).isLessThanOrEqualTo(1.5 * quiet.p99());
        assertThat(beside.share()).isGreaterThan(knee / 2);
    }

    @Test
    void theRateFallsWithinSecondsAndComesBack() {
        run(120, 400, 1, true);
        assertThat(rate.bytesPerSecond()).isInfinite();

        run(8, 400, 0.05, true);
        assertThat(rate.bytesPerSecond()).isLessThan(0.2 * FULL);

        run(60, 400, 1, true);
        assertThat(rate.bytesPerSecond()).isInfinite();
    }

    @Test
    void withoutRequestsOnThisNodeTheRateIsTheInitialOne() {
        run(60, 400, 1, true);
        run(10, 0, 1, true);

        assertThat(rate.bytesPerSecond()).isEqualTo(2.0 * MIB);
    }

    @Test
    void movesAfterAnIdleTimeDoNotInheritACollapsedRate() {
        run(10, 400, 1, false);
        run(10, 400, -1, true);
        assertThat(rate.bytesPerSecond()).isEqualTo(1.0 * MIB);
        run(15, 400, 1, false);

        run(8, 400, 1, true);

        assertThat(rate.bytesPerSecond()).isGreaterThan(FULL / 2);
    }
}
