package io.spillway.admin;

import java.time.Instant;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * A webhook, without its token.
 *
 * @param account whose buckets may name it; {@code *} for all
 * @param url scheme, host and port; the path may be secret
 * @param arn what rules of buckets name it by
 * @param inside whether its address may be inside the network
 * @param delivered events since the start
 * @param waitingSeconds the age of the oldest undelivered event; 0 if there is none
 * @param problem why deliveries are failing
 */
@Serdeable
public record WebhookAnswer(String name, String account, String url, String arn, boolean inside, boolean token,
        long delivered,
        long waitingSeconds, @Nullable String problem) {
    /** A permanently failed webhook delivery. */
    @Serdeable
    public record FailureAnswer(Instant time, String bucket, String what, String reason) {}
}
