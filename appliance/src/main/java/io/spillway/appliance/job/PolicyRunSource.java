package io.spillway.appliance.job;

import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.PolicyRecords;
import io.spillway.cluster.api.registry.PolicyRunRecord;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;
import io.spillway.cluster.api.text.Plural;
import io.spillway.line.meter.TransferId;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.run.IntentCounts;
import io.spillway.tiering.activity.TransferActivity;
import io.spillway.tiering.policy.BucketLifecycles;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.policy.PolicyScheduler;
import io.spillway.tiering.policy.RunProgress;
import jakarta.inject.Singleton;

/** Policy runs. A run counts as running until its policy's moves are over. */
@Singleton
final class PolicyRunSource implements JobSource {
    private static final String JOB_ID_PREFIX = "policy:";

    private final PolicyRecords records;
    private final PolicyRegistry policies;
    private final PolicyScheduler policyScheduler;
    private final RunProgress runProgress;
    private final TransferActivity activity;
    /** One finished run for each policy, because counting reads all of its buckets. */
    private final Map<String, Abandoned> abandonedCountsByPolicy = new ConcurrentHashMap<>();

    private record Abandoned(PolicyRunRecord run, long moves) {}

    PolicyRunSource(PolicyRecords records, PolicyRegistry policies, PolicyScheduler policyScheduler,
            TieringEngine engine,
            TransferActivity activity) {
        this.records = records;
        this.policies = policies;
        this.policyScheduler = policyScheduler;
        this.runProgress = new RunProgress(engine);
        this.activity = activity;
    }

    @Override
    public List<String> kinds() {
        return List.of("policy");
    }

    /** Lists active runs, and the newest finished run of each policy. */
    @Override
    public List<JobView> list(NamespaceName namespace) throws ObjectStoreException {
        // The runs are read first: one that ends in between may have planned more moves.
        List<List<PolicyRunRecord>> histories = runHistories(namespace).toList();
        Set<TransferId> moving = activity.openBytes().keySet();
        List<JobView> jobs = new ArrayList<>();
        for (List<PolicyRunRecord> history : histories) {
            for (PolicyRunRecord run : history) {
                if (run.equals(history.getFirst()) || run.state().isOpen()
                        || moving.stream().anyMatch(meter -> isOf(run, meter))) {
                    jobs.add(toJobView(run, moving));
                }
            }
        }
        return jobs;
    }

    @Override
    public Optional<JobView> find(NamespaceName namespace, String id) throws ObjectStoreException {
        Optional<PolicyRunRecord> run = id.startsWith(JOB_ID_PREFIX)
                ? runHistories(namespace).flatMap(List::stream).filter(one -> id(one).equals(id)).findFirst()
                : Optional.empty();
        return run.isEmpty() ? Optional.empty() : Optional.of(toJobView(run.get(), activity.openBytes().keySet()));
    }

    private Stream<List<PolicyRunRecord>> runHistories(NamespaceName namespace) {
        return Stream.concat(records.list().stream().map(record -> record.policy()), Stream.of(BucketLifecycles.NAME))
                .distinct().filter(namespace::contains).map(policyScheduler::history);
    }

    private static String id(PolicyRunRecord run) {
        return JOB_ID_PREFIX + NamespaceName.local(run.policy()) + ":" + run.number();
    }

    /** A run does not plan again what another has planned, so it waits for all moves of its policy. */
    private static boolean isOpen(PolicyRunRecord run, Set<TransferId> moving) {
        return run.state().isOpen() || moving.stream().anyMatch(meter -> isOfPolicy(run, meter));
    }

    private static boolean isOf(PolicyRunRecord run, TransferId meter) {
        return isOfPolicy(run, meter) && meter.run().equals(run.instant().truncatedTo(ChronoUnit.MILLIS).toString());
    }

    /** Lifecycle rules have a meter for each bucket. */
    private static boolean isOfPolicy(PolicyRunRecord run, TransferId meter) {
        return meter.kind() == TransferId.Kind.POLICY && (meter.name() + ":").startsWith(run.policy() + ":");
    }

    private JobView toJobView(PolicyRunRecord run, Set<TransferId> moving) throws ObjectStoreException {
        boolean open = isOpen(run, moving);
        RunReport report = run.report();
        Map<Boolean, List<String>> waits = report.problems().stream()
                .collect(Collectors.partitioningBy(problem -> problem.kind() == RunReport.Problem.Kind.WAITS,
                        Collectors.mapping(RunReport.Problem::text, Collectors.toList())));
        return new JobView(id(run), "policy",
                NamespaceName.local(run.policy()) + ", for "
                        + Plural.count(report.rules().stream().mapToLong(RunReport.RuleCount::planned).sum(), "object"),
                open
                        ? JobState.RUNNING
                        : run.state() == PolicyRunRecord.State.DONE ? JobState.DONE : JobState.FAILED)
                .withStartTime(run.asked()).withProblem(run.problem()).withMeterFilter(meter -> isOf(run, meter))
                .addFailures(waits.getOrDefault(false, List.of())).addFindings(waits.getOrDefault(true, List.of()))
                .addFailures(open ? 0 : countAbandonedMoves(run),
                        "moves that were given up or superseded (spillway object explain shows why)")
                .addFailures(open ? List.of() : runProgress.describeUndone(run))
                .withAlternative("to plan no more moves, run: spillway policy pause "
                        + NamespaceName.local(run.policy()));
    }

    private long countAbandonedMoves(PolicyRunRecord run) throws ObjectStoreException {
        Abandoned known = abandonedCountsByPolicy.get(run.policy());
        if (known == null || !known.run.equals(run)) {
            Optional<PolicyVersion> version = policies.version(run.policy(), run.version());
            IntentCounts counts = run.policy().equals(BucketLifecycles.NAME)
                    ? runProgress.counts(run, policies.lifecycles())
                    : version.isEmpty() ? IntentCounts.NONE : runProgress.counts(run, version.get());
            known = new Abandoned(run, counts.failed());
            abandonedCountsByPolicy.put(run.policy(), known);
        }
        return known.moves;
    }
}
