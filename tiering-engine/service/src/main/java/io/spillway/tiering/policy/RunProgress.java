package io.spillway.tiering.policy;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.PolicyRunRecord;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.lifecycle.LifecyclePolicy;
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
        if (!engine.loop().awaitRunMoves(run.policy(), run.instant(), limit) || run.state().isOpen()) {
            return false;
        }
        // An operator is waiting, so the last releases do not wait for tomorrow's backup.
        engine.loop().expediteReleases();
        return engine.loop().awaitRunMoves(run.policy(), run.instant(), limit);
    }

    /** Describes what a settled run leaves undone. */
    public List<String> describeUndone(PolicyRunRecord run) throws ObjectStoreException {
        return UndoneMoves.of(engine, run);
    }

    /** Counts the policy's intents by state. */
    public IntentCounts counts(PolicyRunRecord run, PolicyVersion version) throws ObjectStoreException {
        long begun = System.nanoTime();
        IntentCounts counts = IntentCounts.of(new RunRequest(version, run.instant(), Reach.EVERYTHING),
                engine.directory().candidates(), engine.directory().transitions());
        long now = System.nanoTime();
        counted = new CachedCounts(run.policy(), run.number(), counts, now + PAUSE_FACTOR * (now - begun));
        return counts;
    }

    /**
     * Counts the intents of a run of all lifecycles, by the names that its report gives their rules. All runs of a day
     * share one instant, so abandoned moves count only for the rules that this run has planned moves for.
     */
    public IntentCounts counts(PolicyRunRecord run, BucketLifecycles lifecycles) throws ObjectStoreException {
        Instant midnight = LifecyclePolicy.midnight(run.instant());
        Set<String> idle = run.report().rules().stream().filter(rule -> rule.planned() == 0)
                .map(RunReport.RuleCount::rule).collect(Collectors.toSet());
        Map<String, Map<String, Long>> byRule = new HashMap<>();
        Map<String, Long> givenUp = new HashMap<>();
        for (Candidates.ContainerEntry bucket : lifecycles.buckets()) {
            try {
                Optional<PolicyVersion> version = lifecycles.of(bucket, midnight);
                IntentCounts counts = version.isEmpty()
                        ? IntentCounts.NONE
                        : IntentCounts.of(new RunRequest(version.get(), midnight, Reach.EVERYTHING), bucket,
                                engine.directory().transitions());
                counts.byRule().forEach((rule, states) -> byRule.put(bucket.name() + "/" + rule, states));
                counts.givenUp().forEach((rule, moves) -> givenUp.put(bucket.name() + "/" + rule, moves));
            } catch (ObjectStoreException.Unavailable | ObjectStoreException.Damaged _) {
                // The run reports the bucket as skipped.
            }
        }
        givenUp.keySet().removeAll(idle);
        return new IntentCounts(byRule, givenUp, 0, 0);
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
