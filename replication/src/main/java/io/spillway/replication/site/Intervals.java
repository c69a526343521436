package io.spillway.replication.site;

import java.time.Duration;

/** The polling, heartbeat and retry intervals of a replication session. */
public final class Intervals {
    /** Between two looks at what has changed, so that small changes travel together. */
    public static final Duration PAUSE = Duration.ofMillis(100);
    public static final Duration BEAT = Duration.ofSeconds(1);
    /** After a failure, so that a site that is away costs nothing. */
    public static final Duration RETRY = Duration.ofSeconds(1);

    private Intervals() {}
}
