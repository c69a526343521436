package io.spillway.appliance.admin;

import java.time.Duration;

/** Counts the refused requests of a caller between two lines about them. */
final class Refusals {
    private static final long TELL_NANOS = Duration.ofMinutes(1).toNanos();

    private long untold;
    private long told = System.nanoTime() - TELL_NANOS;

    /** How many to tell of now; 0 if a line was written less than a minute ago. */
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
