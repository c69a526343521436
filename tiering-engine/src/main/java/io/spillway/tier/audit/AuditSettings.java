package io.spillway.tier.audit;

import java.time.Duration;

/**
 * How often each target is audited, and what that may cost.
 *
 * @param every {@code tier.audit-every}: from the beginning of one audit to that of the next
 * @param requests {@code tier.audit-requests}: that one target is asked in this time
 * @param bytes {@code tier.audit-bytes}: that are read from it
 * @param eraseWithin {@code tier.erase-within}: a longer lock is an alarm
 */
public record AuditSettings(Duration every, long requests, long bytes, Duration eraseWithin) {
    /** At S3's prices a dollar a month. */
    public static final AuditSettings DEFAULT = new AuditSettings(Duration.ofDays(30), 100_000, 10L << 30);
    /** With less, an audit would not get beyond its first questions. */
    private static final long LEAST_REQUESTS = 10;

    /** With the usual time for deleted bytes to leave. */
    public AuditSettings(Duration every, long requests, long bytes) {
        this(every, requests, bytes, Duration.ofDays(90));
    }

    public AuditSettings {
        if (!every.isPositive()) {
            throw new IllegalArgumentException("tier.audit-every is zero; write a duration such as 30d");
        }
        if (requests < LEAST_REQUESTS || bytes < 0) {
            throw new IllegalArgumentException("tier.audit-requests is " + requests + "; choose at least "
                    + LEAST_REQUESTS);
        }
    }
}
