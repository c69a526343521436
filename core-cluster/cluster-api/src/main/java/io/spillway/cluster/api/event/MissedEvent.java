package io.spillway.cluster.api.event;

import java.time.Instant;

/**
 * An event that was not delivered to a webhook and will not be retried.
 *
 * @param what the event, or the number of events
 */
public record MissedEvent(Instant time, String bucket, String what, String reason) {
    public static final int MAX_KEPT_PER_WEBHOOK = 100;
}
