package io.spillway.tiering.policy;

import java.time.Duration;
import java.util.List;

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
    /** The pause between counts is this multiple of the last count's duration. */
    private static final int PAUSE_FACTOR = 40;

    private final TieringEngine engine;
    private volatile @Nullable CachedCounts counted;

    public RunProgress(TieringEngine engine) {
        this.engine = engine;
    }

    /**
     * Processes open and due moves for at most {@code limit}, and returns whether they finished. This policy's moves
     * are due as of the run's instant.
     */
    public boolean settle(PolicyRunRecord run, Duration limit) throws ObjectStoreException, InterruptedException {
        // A run that is still scanning has not planned all of its moves.
        if (!engine.awaitRunMoves(run.policy(), run.instant(), limit) || run.state().isOpen()) {
            return false;
        }
        // An operator is waiting, so the last releases do not wait for tomorrow's backup.
        engine.expediteReleases();
        return engine.awaitRunMoves(run.policy(), run.instant(), limit);
    }

    /** Describes what a settled run leaves undone. */
    public List<String> describeUndone(PolicyRunRecord run) throws ObjectStoreException {
        return UndoneMoves.of(engine, run);
    }

    /** Counts the policy's intents by state. */
    public IntentCounts counts(PolicyRunRecord run, PolicyVersion version) throws ObjectStoreException {
        long begun = System.nanoTime();
        IntentCounts counts = engine.countIntents(new RunRequest(version, run.instant(), Reach.EVERYTHING));
        long now = System.nanoTime();
        counted = new CachedCounts(run.policy(), run.number(), counts, now + PAUSE_FACTOR * (now - begun));
        return counts;
    }

    /** Returns cached counts for polling, because counting reads every row. */
    public IntentCounts lastCounts(PolicyRunRecord run, PolicyVersion version) throws ObjectStoreException {
        CachedCounts last = counted;
        return last != null && last.policy.equals(run.policy()) && last.run == run.number()
                && System.nanoTime() - last.expiresAtNanos < 0 ? last.counts : counts(run, version);
    }

    /** The last counts and their expiry. */
    private record CachedCounts(String policy, long run, IntentCounts counts, long expiresAtNanos) {}
}
