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
 * @param waitingSeconds how old the oldest event is that it has not taken; 0 if it has all
 * @param problem why it takes nothing now
 */
@Serdeable
public record WebhookAnswer(String name, String account, String url, String arn, boolean inside, boolean token,
        long delivered,
        long waitingSeconds, @Nullable String problem) {
    /** What a webhook will never get. */
    @Serdeable
    public record FailureAnswer(Instant time, String bucket, String what, String reason) {}
}
