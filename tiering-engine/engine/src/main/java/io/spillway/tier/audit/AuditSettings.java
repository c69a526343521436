package io.spillway.tier.audit;

import java.time.Duration;

/**
 * The interval and budget of audits.
 *
 * @param every {@code tier.audit-every}: the time between the starts of two audits
 * @param requests {@code tier.audit-requests}: the maximum requests per target and interval
 * @param bytes {@code tier.audit-bytes}: the maximum bytes read per target and interval
 * @param eraseWithin {@code tier.erase-within}: a longer lock raises an alarm
 */
public record AuditSettings(Duration every, long requests, long bytes, Duration eraseWithin) {
    /** The default budget costs about a dollar a month at S3's prices. */
    public static final AuditSettings DEFAULT = new AuditSettings(Duration.ofDays(30), 100_000, 10L << 30);
    /** With fewer requests, an audit would make no progress. */
    private static final long MIN_REQUESTS = 10;

    /** Uses the default erasure deadline. */
    public AuditSettings(Duration every, long requests, long bytes) {
        this(every, requests, bytes, Duration.ofDays(90));
    }

    public AuditSettings {
        if (!every.isPositive()) {
            throw new IllegalArgumentException("tier.audit-every is zero; write a duration such as 30d");
        }
        if (requests < MIN_REQUESTS || bytes < 0) {
            throw new IllegalArgumentException("tier.audit-requests is " + requests + "; choose at least "
                    + MIN_REQUESTS);
        }
    }
}
