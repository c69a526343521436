package io.spillway.cluster.directory.engine.protocol;

import java.time.Duration;

import io.spillway.cluster.api.schedule.Waits;

/** Paces the requests that are retried through an election or a bucket move. */
public final class Retries {
    private static final long RETRY_PAUSE_MILLIS = 20;

    private Retries() {}

    /** Waits before the next attempt, and returns false if the thread is interrupted. */
    public static boolean pause() {
        return Waits.sleep(Duration.ofMillis(RETRY_PAUSE_MILLIS));
    }
}
