package io.spillway.replication.site;

import java.time.Duration;

/** The polling, heartbeat and retry intervals of a replication session. */
public final class Intervals {
    /** The delay between checks for changes, so that small changes are batched. */
    public static final Duration POLL = Duration.ofMillis(100);
    public static final Duration HEARTBEAT = Duration.ofSeconds(1);
    /** The delay after a failure, so that an offline peer causes no busy loop. */
    public static final Duration RETRY = Duration.ofSeconds(1);

    private Intervals() {}
}
