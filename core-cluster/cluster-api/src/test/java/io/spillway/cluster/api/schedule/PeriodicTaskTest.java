package io.spillway.cluster.api.schedule;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class PeriodicTaskTest {
    private static final Duration OFTEN = Duration.ofMillis(1);

    @Test
    void aBlockedTaskDelaysNoOtherAndNeverOverlapsItself() throws Exception {
        var entered = new Semaphore(0);
        var others = new CountDownLatch(20);
        try (var _ = PeriodicTask.diskBound("slow", OFTEN, () -> {
            entered.release();
            new CountDownLatch(1).await();
        }).startNow()) {
            assertThat(entered.tryAcquire(2, TimeUnit.MINUTES)).isTrue();
            try (var _ = PeriodicTask.diskBound("quick", OFTEN, others::countDown).start()) {
                assertThat(others.await(2, TimeUnit.MINUTES)).isTrue();
            }
            assertThat(entered.availablePermits()).isZero();
        }
    }

    @Test
    void aFailedRunIsFollowedByTheNext() throws Exception {
        var runs = new CountDownLatch(2);
        try (var _ = PeriodicTask.of("failing", OFTEN, () -> {
            runs.countDown();
            throw new IOException("refused");
        }).start()) {
            assertThat(runs.await(2, TimeUnit.MINUTES)).isTrue();
        }
    }

    @Test
    void closeInterruptsTheCurrentRunAndDrainWaitsForIt() throws Exception {
        var entered = new CountDownLatch(1);
        var ended = new AtomicInteger();
        PeriodicTask task = PeriodicTask.of("blocked", OFTEN, () -> {
            try {
                entered.countDown();
                new CountDownLatch(1).await();
            } finally {
                ended.incrementAndGet();
            }
        }).startNow();
        assertThat(entered.await(2, TimeUnit.MINUTES)).isTrue();
        task.close();
        task.drain(Duration.ofSeconds(30));
        assertThat(ended).hasValue(1);
    }
}
