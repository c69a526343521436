package io.spillway.cluster.account;

import java.time.Duration;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.directory.engine.DirectoryEngine;

/**
 * Keeps what accounts hold up to date. Each bucket's file counts what it holds in the same transaction as each change. Here
 * these figures are copied, and nothing is added up a second time, so nothing can drift.
 */
public final class UsageCounter implements AutoCloseable {
    /** About 20 KiB of an entry. */
    private static final int CONTAINERS_AT_ONCE = 256;

    private final DirectoryEngine directory;
    private final PeriodicTask task;

    /** Rests so long between two rounds: a change costs less when many are counted together. */
    public UsageCounter(DirectoryEngine directory, Duration every) {
        this.directory = directory;
        this.task = PeriodicTask.of("account-usage", every, () -> {
            if (directory.leads()) {
                int _ = catchUp();
            }
        });
    }

    public void start() {
        task.start();
    }

    /** Counts some containers that have changed, and answers how many. */
    public int catchUp() throws ObjectStoreException {
        return directory.countUsage(CONTAINERS_AT_ONCE);
    }

    @Override
    public void close() {
        task.drain(Duration.ofSeconds(30));
    }
}
