package io.spillway.cluster.account;

import java.time.Duration;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.directory.engine.UsageDirectory;

/**
 * Keeps account usage current. Each bucket counts its usage in the same transaction as each change; this class only
 * copies those totals, so they cannot drift.
 */
public final class UsageCounter implements AutoCloseable {
    /**
     * Batches are small, so that container files stay open until their counts are stored and writes wait only briefly.
     */
    private static final int CONTAINERS_AT_ONCE = 32;
    /** Every node applies every group's counts. With many groups, those that no quota needs are taken in one of so many rounds. */
    private static final int LAZY_ROUNDS = 10;

    private final UsageDirectory directory;
    private final PeriodicTask task;
    private volatile boolean closed;
    private long rounds;

    /** @param every the pause between passes, which lets many changes be counted together */
    public UsageCounter(UsageDirectory directory, Duration every) {
        this.directory = directory.led();
        this.task = PeriodicTask.of("account-usage", every, this::round);
    }

    private void round() throws ObjectStoreException {
        if (directory.groups().led().isEmpty()) {
            return;
        }
        if (rounds++ % LAZY_ROUNDS == 0 || directory.groups().leadsAll()) {
            int _ = catchUp();
        } else {
            directory.countUsageForQuotas(CONTAINERS_AT_ONCE);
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
            counted = directory.countUsage(CONTAINERS_AT_ONCE);
            total += counted;
        } while (counted == CONTAINERS_AT_ONCE && !closed);
        return total;
    }

    @Override
    public void close() {
        closed = true;
        task.drain(Duration.ofSeconds(30));
    }
}
