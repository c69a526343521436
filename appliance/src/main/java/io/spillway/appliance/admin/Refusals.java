package io.spillway.appliance.admin;

import java.time.Duration;

/** Limits the logging of a caller's refused requests to one line a minute. */
final class Refusals {
    private static final long TELL_NANOS = Duration.ofMinutes(1).toNanos();

    private long untold;
    private long told = System.nanoTime() - TELL_NANOS;

    /** Counts a refusal, and returns the count to log, or 0 if a line was logged within the last minute. */
    synchronized long add() {
        untold++;
        long now = System.nanoTime();
        if (now - told < TELL_NANOS) {
            return 0;
        }
        long count = untold;
        untold = 0;
        told = now;
        return count;
    }
}
