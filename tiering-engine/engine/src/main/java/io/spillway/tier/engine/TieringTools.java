package io.spillway.tier.engine;

import java.time.Clock;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.random.RandomGenerator;

import io.spillway.tier.fault.Failpoints;

/**
 * The dependencies that tests replace.
 *
 * @param movers starts each batch of moves without queueing
 */
public record TieringTools(Clock clock, RandomGenerator random, Failpoints failpoints, Executor movers) {
    /** Moves use platform threads, because file reads would block the carriers that serve clients. */
    private static final ThreadFactory THREADS = Thread.ofPlatform().daemon().name("tiering-", 0).factory();

    public TieringTools(Clock clock, RandomGenerator random, Failpoints failpoints) {
        this(clock, random, failpoints, batch -> THREADS.newThread(batch).start());
    }
}
