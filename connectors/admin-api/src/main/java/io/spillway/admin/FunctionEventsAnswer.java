package io.spillway.admin;

import java.time.Instant;
import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
/** The unprocessed events of a function. The {@code backlog} includes unread changes that may match no trigger. */
@Serdeable
public record FunctionEventsAnswer(long backlog, long lagSeconds, List<DeadLetter> deadLetters) {
    /** An event that failed, or a report of missed events, which is not {@code retryable}. */
    @Serdeable
    public record DeadLetter(String id, Instant time, String event, String bucket, String key, int attempts,
            String reason, boolean retryable, boolean retrying) {
        public String path() {
            return key.isEmpty() ? bucket : bucket + "/" + key;
        }
    }

    /** How many dead letters were retried or dropped. */
    @Serdeable
    public record DeadLetterCount(int deadLetters) {}
}
