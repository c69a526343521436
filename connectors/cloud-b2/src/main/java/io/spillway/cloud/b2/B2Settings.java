package io.spillway.cloud.b2;

import java.time.Duration;

import io.spillway.line.Lane;
import io.spillway.line.Line;

/**
 * Client settings, which do not affect the target's identity. B2 determines the part sizes.
 *
 * @param maxConcurrentParts the maximum concurrent parts of one object, each with its own upload URL
 */
public record B2Settings(int maxConcurrentParts, Limits limits) {
    /**
     * Timeouts and retry limits.
     *
     * @param idleTimeout the longest wait for the next bytes of a response
     * @param attempts the maximum, including the first
     * @param maxRetryDelay the longest delay between attempts; if the service asks for more, the call fails
     * @param connections the size of the connection pool
     */
    public record Limits(Duration connectTimeout, Duration idleTimeout, int attempts, Duration maxRetryDelay,
            int connections) {
        /** Four attempts: one may find an old upload URL, and the next one an old account token. */
        public static final Limits DEFAULT = new Limits(Duration.ofSeconds(5), Duration.ofSeconds(30), 4,
                Duration.ofSeconds(10), Line.CONNECTIONS);

        public Limits {
            if (attempts < 1 || connections < 1) {
                throw new IllegalArgumentException("limits: attempts and connections are at least 1");
            }
            if (connectTimeout.toSeconds() < 1 || idleTimeout.toSeconds() < 1) {
                throw new IllegalArgumentException("limits: the SDK counts connect and silence in seconds, from 1");
            }
        }
    }

    /** By default, the adaptive upload lane limits concurrent parts. */
    public static final B2Settings DEFAULT = new B2Settings(Lane.MAX_STREAMS, Limits.DEFAULT);

    public B2Settings {
        if (maxConcurrentParts < 1) {
            throw new IllegalArgumentException("parts at once: at least 1, not " + maxConcurrentParts);
        }
    }
}
