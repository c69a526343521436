package io.spillway.tier.audit;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Limits its caller to a 50% duty cycle, which leaves the processor, disk and target to others. */
final class HalfDutyThrottle {
    private static final Duration MAX_PAUSE = Duration.ofSeconds(1);

    private long startNanos = System.nanoTime();

    /** Sleeps as long as the work took since the last pause. */
    void pause() throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(Math.min(System.nanoTime() - startNanos, MAX_PAUSE.toNanos()));
        startNanos = System.nanoTime();
    }
}
