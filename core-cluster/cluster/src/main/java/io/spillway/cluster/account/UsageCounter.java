package io.spillway.cluster.account;

import java.time.Duration;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.directory.engine.port.UsageDirectory;

/**
 * Keeps account usage current. Each bucket counts its usage in the same transaction as each change; this class only
 * copies those totals, so they cannot drift.
 */
public final class UsageCounter implements AutoCloseable {
    /**
     * Batches are small, so that container files stay open until their counts are stored and writes wait only briefly.
     */
    private static final int CONTAINER_BATCH_SIZE = 32;
    /**
     * Every node applies every group's counts. With many groups, those that no quota needs are taken in one of so many
     * rounds.
     */
    private static final int PASSES_PER_FULL_COUNT = 10;

    private final UsageDirectory directory;
    private final PeriodicTask task;
    private volatile boolean closed;
    private long rounds;

    /** @param interval the pause between passes, which lets many changes be counted together */
    public UsageCounter(UsageDirectory directory, Duration interval) {
        this.directory = directory.led();
        this.task = PeriodicTask.of("account-usage", interval, this::runPass);
    }

    private void runPass() throws ObjectStoreException {
        if (directory.groups().ledTerms().isEmpty()) {
            return;
        }
        if (rounds++ % PASSES_PER_FULL_COUNT == 0 || directory.groups().leadsAll()) {
            int _ = catchUp();
        } else {
            directory.countUsageForQuotas(CONTAINER_BATCH_SIZE);
        }
    }

    public void start() {
        task.start();
    }

    /** Makes one pass over the changed containers, and returns their number. */
    public int catchUp() throws ObjectStoreException {
        int total = 0;
        int counted;
        do {
            counted = directory.countUsage(CONTAINER_BATCH_SIZE);
            total += counted;
        } while (counted == CONTAINER_BATCH_SIZE && !closed);
        return total;
    }

    @Override
    public void close() {
        closed = true;
        task.drain(Duration.ofSeconds(30));
    }
}
