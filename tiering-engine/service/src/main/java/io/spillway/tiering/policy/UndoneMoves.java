package io.spillway.tiering.policy;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.PolicyRunRecord;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.transition.Cohort;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.targets.Target;

/**
 * Finds what a policy's run leaves undone once waiting achieves nothing more. A local copy that only waits out its grace
 * is not undone.
 */
final class UndoneMoves {
    private static final int PAGE_SIZE = 2000;

    private final TieringEngine engine;
    private final PolicyRunRecord run;
    private final Set<String> reasons = new TreeSet<>();
    private long unmoved;

    private UndoneMoves(TieringEngine engine, PolicyRunRecord run) {
        this.engine = engine;
        this.run = run;
    }

    /** Describes the undone work, with its remedy where an operator must act. */
    static List<String> of(TieringEngine engine, PolicyRunRecord run) throws ObjectStoreException {
        var undone = new UndoneMoves(engine, run);
        Transitions transitions = engine.directory().transitions();
        for (var buckets = transitions.containersWithOpenIntents(Optional.empty(), PAGE_SIZE); !buckets
                .isEmpty(); buckets = transitions.containersWithOpenIntents(Optional.of(buckets.getLast()),
                        PAGE_SIZE)) {
            for (ContainerRef bucket : buckets) {
                undone.examine(transitions, bucket);
            }
        }
        if (undone.unmoved > 0) {
            undone.reasons.add(Plural.count(undone.unmoved, "move", "waits", "wait")
                    + " for a window, a budget or a restore from an archive class");
        }
        return List.copyOf(undone.reasons);
    }

    private void examine(Transitions transitions, ContainerRef bucket) throws ObjectStoreException {
        if (transitions.totals(bucket).filter(totals -> totals.moves().stream()
                .noneMatch(moves -> isOfRun(moves.group().policy()))).isPresent()) {
            return;
        }
        for (var page = transitions.cohorts(bucket, 0, PAGE_SIZE); !page.isEmpty(); page = transitions.cohorts(bucket,
                page.getLast().number(), PAGE_SIZE)) {
            Map<String, List<RemoteObject>> unreleased = new HashMap<>();
            for (Cohort cohort : page) {
                if (cohort.intents() > 0 && cohort.course().cause() instanceof Intent.Cause.ByRule rule
                        && isOfRun(rule.policy())) {
                    if (cohort.course().state() instanceof TransitionState.Committed committed) {
                        unreleased.computeIfAbsent(committed.remote().target(), _ -> new ArrayList<>())
                                .add(committed.remote());
                    } else if (cohort.course().state() instanceof TransitionState.Open && !isOfLaterRun(rule)) {
                        unmoved += cohort.intents();
                    }
                }
            }
            for (Map.Entry<String, List<RemoteObject>> packs : unreleased.entrySet()) {
                Optional<Target> target = engine.targets().find(packs.getKey());
                if (target.isPresent()) {
                    engine.directUploads().verifier().findObstacle(bucket, target.get(), packs.getValue())
                            .ifPresent(obstacle -> reasons.add("local copies stay, because " + obstacle));
                }
            }
        }
    }

    /** The lifecycles of all buckets share one run. */
    private boolean isOfRun(String policy) {
        return policy.equals(run.policy()) || policy.startsWith(run.policy() + ":");
    }

    private boolean isOfLaterRun(Intent.Cause.ByRule rule) {
        return !rule.instant().equals(run.instant()) && rule.instant().isAfter(run.ended().orElse(run.asked()));
    }
}
