package io.spillway.appliance.admin;

import java.time.Duration;

/** Limits the logging of a caller's refused requests to one line a minute. */
final class RefusalLogThrottle {
    private static final long LOG_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    private long unloggedRefusals;
    private long lastLogged = System.nanoTime() - LOG_INTERVAL_NANOS;

    /** Counts a refusal, and returns the count to log, or 0 if a line was logged within the last minute. */
    synchronized long add() {
        unloggedRefusals++;
        long now = System.nanoTime();
        if (now - lastLogged < LOG_INTERVAL_NANOS) {
            return 0;
        }
        long count = unloggedRefusals;
        unloggedRefusals = 0;
        lastLogged = now;
        return count;
    }
}
