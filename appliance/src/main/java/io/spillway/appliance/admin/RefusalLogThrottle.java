package io.spillway.appliance.admin;

import java.time.Duration;

/** Limits the logging of a caller's refused requests: in the application log to one line a minute. */
final class RefusalLogThrottle {
    private static final long LOG_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    /** At this rate, one key takes four weeks to fill a cluster's audit log. */
    private static final int MAX_AUDITED_PER_HOUR = 30;

    private long hourBegun = System.nanoTime();
    private int audited;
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

    /** Returns whether the audit log takes another refusal of this caller. */
    synchronized boolean mayAudit() {
        long now = System.nanoTime();
        if (now - hourBegun >= Duration.ofHours(1).toNanos()) {
            hourBegun = now;
            audited = 0;
        }
        if (audited == MAX_AUDITED_PER_HOUR) {
            return false;
        }
        audited++;
        return true;
    }
}
