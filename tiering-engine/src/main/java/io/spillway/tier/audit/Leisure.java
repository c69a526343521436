package io.spillway.tier.audit;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Limits its caller to a 50% duty cycle, which leaves the processor, disk and target to others. */
final class Leisure {
    private static final Duration LONGEST = Duration.ofSeconds(1);

    private long begun = System.nanoTime();

    /** Sleeps as long as the work took since the last pause. */
    void rest() throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(Math.min(System.nanoTime() - begun, LONGEST.toNanos()));
        begun = System.nanoTime();
    }
}
