package io.spillway.tiering.policy;

import java.time.Duration;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.PolicyRunRecord;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.run.IntentCounts;
import io.spillway.tier.run.RunRequest;
import io.spillway.tier.run.RunRequest.Reach;
import org.jspecify.annotations.Nullable;

/** Counts and awaits the moves that a policy run has planned. */
public final class RunProgress {
    /** So many times as long as a count took, the next one waits. */
    private static final int COUNTING_PAUSE = 40;

    private final TieringEngine engine;
    private volatile @Nullable Counted counted;

    public RunProgress(TieringEngine engine) {
        this.engine = engine;
    }

    /** Works for at most {@code limit} towards the end of all that is open and due; for this policy, due at the run's instant. */
    public boolean settle(PolicyRunRecord run, Duration limit) throws ObjectStoreException, InterruptedException {
        // A run that is still scanning has not planned all of its moves.
        if (!engine.settle(run.policy(), run.instant(), limit) || run.state().isOpen()) {
            return false;
        }
        // An operator is waiting, so the last releases do not wait for tomorrow's backup.
        engine.expediteReleases();
        return engine.settle(run.policy(), run.instant(), limit);
    }

    /** Where all intents stand that the policy's rules have brought about. */
    public IntentCounts counts(PolicyRunRecord run, PolicyVersion version) throws ObjectStoreException {
        long begun = System.nanoTime();
        IntentCounts counts = engine.counts(new RunRequest(version, run.instant(), Reach.EVERYTHING));
        long now = System.nanoTime();
        counted = new Counted(run.policy(), run.number(), counts, now + COUNTING_PAUSE * (now - begun));
        return counts;
    }

    /** The same for somebody who watches: counting reads every row, so it is not done again at each look. */
    public IntentCounts lastCounts(PolicyRunRecord run, PolicyVersion version) throws ObjectStoreException {
        Counted last = counted;
        return last != null && last.policy.equals(run.policy()) && last.run == run.number()
                && System.nanoTime() - last.againNanos < 0 ? last.counts : counts(run, version);
    }

    /** What was counted last, and from when on it is worth the work again. */
    private record Counted(String policy, long run, IntentCounts counts, long againNanos) {}
}
