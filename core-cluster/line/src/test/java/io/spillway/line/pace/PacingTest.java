package io.spillway.line.pace;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class PacingTest implements Ticker {
    private long now = Long.MAX_VALUE - 1000;
    private final long begun = now;
    private Runnable whileWaiting = () -> {};

    @Override
    public long nanos() {
        return now;
    }

    @Override
    public void park(long nanos) {
        now += nanos;
        whileWaiting.run();
    }

    @Test
    void delaysDoubleUpToTheLongestAndDiffer() {
        Map.of(1, 1000L, 3, 4000L, 7, 60_000L, Integer.MAX_VALUE, 60_000L).forEach((failures,
                millis) -> assertThat(
                        Stream.generate(() -> Backoff.STANDARD.after(failures).toMillis()).limit(100).distinct())
                        .hasSizeGreaterThan(10).allMatch(delay -> delay >= millis * 3 / 4 && delay <= millis));
    }

    @Test
    void idleTimeAllowsNoMoreThanTheBurst() {
        var limiter = new RateLimiter(() -> 100, Duration.ofSeconds(1), this);
        park(Duration.ofHours(1).toNanos());
        assertThat(Stream.generate(() -> limiter.nanosUntil(limiter.reserve(100)) / 1_000_000).limit(4))
                .containsExactly(0L, 0L, 1000L, 2000L);
    }

    @Test
    void aNewRateAppliesToACallerThatWaits() {
        var throttle = new Throttle(this);
        throttle.setRate(1);
        whileWaiting = () -> throttle.setRate(1000);
        throttle.throttleAndCount(5000);
        assertThat(since(begun).toMillis()).isBetween(4999L, 5100L);
    }

    @Test
    void aStopEndsTheWaitAndTheBytesDoNotPass() {
        var throttle = new Throttle(this);
        throttle.setRate(1);
        whileWaiting = throttle::stop;
        assertThatThrownBy(() -> throttle.throttleAndCount(5000)).isInstanceOf(CancellationException.class);
        assertThat(since(begun)).isLessThan(Duration.ofSeconds(1));
        assertThat(throttle.bytesTransferred()).isZero();
    }
}
