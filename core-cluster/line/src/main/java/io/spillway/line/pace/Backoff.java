package io.spillway.line.pace;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Delays that double from the first to the longest.
 *
 * @param jitter each delay is shortened by a random part up to this, so that callers which failed together do not retry
 *     together
 */
public record Backoff(Duration first, Duration longest, double jitter) {
    /** This backoff suits work that waits for a service to recover. */
    public static final Backoff STANDARD = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(1));

    public Backoff(Duration first, Duration longest) {
        this(first, longest, 0.25);
    }

    /** Returns the delay after the given number of consecutive failures, counted from 1. */
    public Duration after(int failures) {
        double nanos = Math.min((double) longest.toNanos(), Math.scalb((double) first.toNanos(), failures - 1));
        return Duration.ofNanos((long) (nanos * (1 - jitter * ThreadLocalRandom.current().nextDouble())));
    }
}
