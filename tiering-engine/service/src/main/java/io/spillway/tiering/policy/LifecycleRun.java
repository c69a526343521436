package io.spillway.tiering.policy;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport.Problem;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport.RuleCount;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.tier.engine.GroupRuns;
import io.spillway.tier.run.RunControl;
import io.spillway.tier.run.RunRequest;

/** One run of all buckets' S3 lifecycle configurations, with a combined report. */
final class LifecycleRun {
    /** Rules that a report names; those of further buckets are only counted as objects. */
    private static final int MAX_REPORTED_RULES = 200;

    private final GroupRuns runs;
    private final BucketLifecycles lifecycles;
    private final Instant instant;
    private final RunRequest.Reach reach;
    private final BooleanSupplier shouldContinue;
    private final List<RuleCount> rules = new ArrayList<>();
    private final Set<Problem> problems = new LinkedHashSet<>();
    private long containers;
    private long objects;
    private long passed;
    private long staying;

    /** @param before the partial report of an interrupted run */
    LifecycleRun(GroupRuns runs, BucketLifecycles lifecycles, Instant instant, RunRequest.Reach reach,
            RunReport before, BooleanSupplier shouldContinue) {
        this.runs = runs;
        this.lifecycles = lifecycles;
        this.instant = instant;
        this.reach = reach;
        this.shouldContinue = shouldContinue;
        add("", before);
    }

    /** Plans one bucket's due actions. An unreadable bucket is reported and skipped. */
    RunReport runBucket(ContainerEntry container) {
        try {
            plan(container);
        } catch (ObjectStoreException e) {
            problems.add(Problem.skippedBucket(container.name(), String.valueOf(e.getMessage())));
        }
        return report();
    }

    private void plan(ContainerEntry container) throws ObjectStoreException {
        if (isPaused(container)) {
            return;
        }
        lifecycles.accessWarning(container)
                .ifPresent(reason -> problems.add(new Problem(Problem.Kind.HINDERS, reason)));
        Optional<PolicyVersion> version = lifecycles.of(container, instant);
        if (version.isPresent()) {
            add(container.name() + "/", runs.run(new RunRequest(version.get(), instant, reach), new RunControl() {
                @Override
                public Optional<ContainerEntry> only() {
                    return Optional.of(container);
                }

                @Override
                public boolean shouldContinue() {
                    return shouldContinue.getAsBoolean() && !isPaused(container);
                }
            }));
        }
    }

    private boolean isPaused(ContainerEntry container) {
        return lifecycles.pausedSince(container).isPresent();
    }

    private void add(String bucket, RunReport found) {
        containers += found.containers();
        objects += found.objects();
        passed += found.passed();
        staying += found.staying();
        found.rules().stream().filter(rule -> bucket.isEmpty() || rule.matched() > 0 || rule.unknown() > 0)
                .limit(MAX_REPORTED_RULES - rules.size())
                .map(rule -> new RuleCount(bucket + rule.rule(), rule.matched(), rule.bytes(), rule.due(),
                        rule.dueBytes(), rule.planned(), rule.unknown()))
                .forEach(rules::add);
        problems.addAll(found.problems());
    }

    RunReport report() {
        return new RunReport(containers, objects, passed, staying, rules, List.copyOf(problems));
    }
}
