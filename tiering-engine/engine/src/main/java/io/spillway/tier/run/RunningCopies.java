package io.spillway.tier.run;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.tier.journal.IntentJournal;

/**
 * Lets a node's runs wait for protecting copies. A version has one open intent at most, so its move must follow its
 * copy.
 */
public final class RunningCopies {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    /** All runs share this waiting time in each period, because they also wait for one another. */
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final Duration PERIOD = Duration.ofMinutes(5);

    private final IntentJournal journal;
    private final Predicate<ContainerEntry> isProtected;
    private long periodEnd = System.nanoTime();
    private long pollsLeft;

    enum Obstacle {
        NONE, COPY, MOVE
    }

    public RunningCopies(IntentJournal journal, Predicate<ContainerEntry> isProtected) {
        this.journal = journal;
        this.isProtected = isProtected;
    }

    boolean isProtected(ContainerEntry bucket) {
        return isProtected.test(bucket);
    }

    /** Waits for the version's copy, and returns what still keeps a move from being planned. */
    Obstacle await(ContainerRef bucket, Generation version, RunControl control) throws ObjectStoreException {
        Optional<Intent> open = journal.findOpenIntent(bucket, version);
        while (open.filter(Intent::makesProtectionCopy).isPresent()) {
            if (!takePoll() || !control.shouldContinue() || !Waits.sleep(POLL_INTERVAL)) {
                return Obstacle.COPY;
            }
            open = journal.findOpenIntent(bucket, version);
        }
        return open.isPresent() ? Obstacle.MOVE : Obstacle.NONE;
    }

    private synchronized boolean takePoll() {
        if (System.nanoTime() - periodEnd >= 0) {
            periodEnd = System.nanoTime() + PERIOD.toNanos();
            pollsLeft = MAX_WAIT.dividedBy(POLL_INTERVAL);
        }
        return pollsLeft-- > 0;
    }
}
