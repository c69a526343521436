package io.spillway.tier.engine;

import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule;
import io.spillway.tier.journal.IntentJournal;
import io.spillway.tier.run.Expirer;
import io.spillway.tier.run.ExpiryBrakeAlarms;
import io.spillway.tier.run.GovernedContainers;
import io.spillway.tier.run.OffSiteMirrors;
import io.spillway.tier.run.PolicyRun;
import io.spillway.tier.run.PressureRelief;
import io.spillway.tier.run.RunControl;
import io.spillway.tier.run.RunRequest;
import io.spillway.tier.run.RunningCopies;
import io.spillway.tier.run.Spending;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs policies. With several groups, the root's leader keeps the run's record and hands one bucket after the other to
 * its leader, together with the totals so far. So a run has one cursor and one budget, wherever its buckets are.
 */
public final class GroupRuns {
    private static final Logger LOG = LoggerFactory.getLogger(GroupRuns.class);

    private final TieringPorts ports;
    private final AlarmBook alarms;
    private final IntentJournal journal;
    private final PressureRelief relief;
    private final Spending spending;
    private final ExpiryBrakeAlarms brakes;
    private final Peers peers;
    private final RunningCopies copies;
    private final LongSupplier releasedElsewhere;
    private final Runnable wakeEngine;
    private final BooleanSupplier closed;
    private final Clock clock;
    private final Peers.Service<RunCalls> otherNodes;

    interface RunCalls {
        RunReport scan(Scan scan) throws IOException;
    }

    record Scan(String policy, long version, Instant instant, RunRequest.Reach reach, ContainerEntry bucket,
            RunReport before,
            long rootTerm) {}

    private record OneBucket(Optional<ContainerEntry> only, RunReport before,
            BooleanSupplier wanted) implements RunControl {
        @Override
        public boolean shouldContinue() {
            return wanted.getAsBoolean();
        }
    }

    GroupRuns(TieringPorts ports, AlarmBook alarms, IntentJournal journal, PressureRelief relief, Spending spending,
            ExpiryBrakeAlarms brakes, LongSupplier releasedElsewhere, Runnable wakeEngine,
            BooleanSupplier closed, Clock clock) {
        this.ports = ports;
        this.alarms = alarms;
        this.journal = journal;
        this.relief = relief;
        this.spending = spending;
        this.brakes = brakes;
        this.releasedElsewhere = releasedElsewhere;
        this.copies = new RunningCopies(journal,
                bucket -> ports.policies().governingPolicy(bucket.account().value(), bucket.name().value())
                        .flatMap(version -> version.policy().protect().target()).isPresent());
        this.wakeEngine = wakeEngine;
        this.closed = closed;
        this.clock = clock;
        this.peers = ports.node().leadership().peers();
        this.otherNodes = peers.register(RunCalls.class, scan -> peers.runForPeer(() -> serve(scan)));
    }

    /** Plans one run of a policy. The planned moves start at once in the background. */
    public RunReport run(RunRequest request) throws ObjectStoreException {
        return run(request, RunControl.FULL_RUN);
    }

    /** Plans a run that may resume from a cursor and stop early. */
    public RunReport run(RunRequest request, RunControl course) throws ObjectStoreException {
        if (peers.leadsAll() || needsRoot(request)) {
            return runLocally(request, course, brakes::refresh);
        }
        if (course.only().isPresent()) {
            return scan(request, course.only().get(), course.before(), course);
        }
        // An empty run gives the report a row for each rule.
        var report = new AtomicReference<>(
                runLocally(request, new OneBucket(Optional.empty(), course.before(), () -> false), _ -> {}));
        GovernedContainers.forEach(ports.directory().candidates(),
                bucket -> GovernedContainers.governs(request.policy(), bucket),
                course.resumeAfter(), bucket -> {
                    report.set(scan(request, bucket, report.get(), course));
                    boolean goesOn = course.shouldContinue();
                    if (goesOn) {
                        course.onContainerDone(bucket.name(), report.get());
                    }
                    return goesOn;
                });
        return report.get();
    }

    /** Only the root's leader ranks the objects of all buckets by age, and talks to the other site. */
    private static boolean needsRoot(RunRequest request) {
        return request.policy().policy().rules().stream().anyMatch(rule -> rule.pressure() != null
                || rule.then() instanceof Rule.Action.Expire expire && expire.requires().isPresent());
    }

    private RunReport scan(RunRequest request, ContainerEntry bucket, RunReport before, RunControl course)
            throws ObjectStoreException {
        try {
            Optional<RunReport> report = otherNodes.atLeader(bucket.ref(),
                    node -> node.scan(new Scan(request.policy().policy().name(),
                            request.policy().number(), request.instant(), request.reach(), bucket, before,
                            peers.rootTerm())));
            if (report.isPresent()) {
                brakes.refresh(bucket);
                return report.get();
            }
        } catch (IOException e) {
            LOG.info("The leader of bucket {} has not scanned it, so this node does: {}", bucket.name(),
                    e.getMessage());
        }
        return runLocally(request, new OneBucket(Optional.of(bucket), before, course::shouldContinue), brakes::refresh);
    }

    private RunReport serve(Scan scan) throws IOException, ObjectStoreException {
        PolicyVersion policy = currentPolicyVersion(scan)
                .orElseThrow(() -> new IOException("another version of the policy is in force"));
        BooleanSupplier awaited = () -> !closed.getAsBoolean() && peers.rootTerm() == scan.rootTerm;
        RunReport report = runLocally(new RunRequest(policy, scan.instant, scan.reach), new OneBucket(
                Optional.of(scan.bucket), scan.before,
                () -> awaited.getAsBoolean() && !ports.policies().isPaused(scan.policy) && currentPolicyVersion(scan)
                        .isPresent()),
                _ -> {});
        if (!awaited.getAsBoolean()) {
            throw new IOException("the node is stopping, or the root has another leader");
        }
        return report;
    }

    private Optional<PolicyVersion> currentPolicyVersion(Scan scan) {
        return ports.policies().newest(scan.policy).filter(version -> version.number() == scan.version);
    }

    private RunReport runLocally(RunRequest request, RunControl course, Consumer<ContainerEntry> braked)
            throws ObjectStoreException {
        PressureRelief.AdjustedRun pressed = relief.apply(request, releasedElsewhere);
        RunReport report = new PolicyRun(ports.directory().candidates(), journal, ports.targets(),
                pressed.request(),
                spending.allowance(request.policy().policy()),
                new Expirer(ports.directory().expiry(), ports.copies(),
                        ports.policies()::newest, ports.directory().time(), braked, request.policy()),
                course, copies,
                OffSiteMirrors.of(ports.policies(), ports.directory().objects(), journal, ports.store().chunks()))
                .run();
        AlarmSubject goal = PressureRelief.shortfallAlarmSubject(request.policy().policy().name());
        pressed.describeShortfall(report).ifPresentOrElse(why -> alarms.raise(goal, why),
                () -> alarms.clear(goal));
        wakeEngine.run();
        return report;
    }

    /** Returns why the policy's moves are blocked, and until when; empty if they are not. */
    public Optional<Spending.WaitReason> waitReason(Policy policy) throws ObjectStoreException {
        Instant now = clock.instant();
        Instant opens = policy.window().nextOpenTime(now);
        return opens.isAfter(now)
                ? Optional.of(new Spending.WaitReason("the policy moves bytes only " + policy.window(),
                        Optional.of(opens)))
                : spending.waitReason(policy);
    }

    /** Returns why moves to a target are blocked, for example by its budget. */
    public Optional<Spending.WaitReason> waitReason(String target) {
        return ports.targets().movePause(target).map(rest -> new Spending.WaitReason(rest.reason(),
                Optional.of(rest.until())));
    }

    /**
     * Returns the policy as adjusted for the pool's current usage, without side effects.
     *
     * @param notes receives the usage or an unreachable goal, if the policy has a capacity rule
     */
    public Policy previewUnderPressure(Policy.PolicyVersion version, Instant instant, Consumer<String> notes)
            throws ObjectStoreException {
        var pressed = relief
                .preview(new RunRequest(version, instant, RunRequest.Reach.EVERYTHING),
                        releasedElsewhere);
        if (version.policy().rules().stream().anyMatch(rule -> rule.pressure() != null)) {
            notes.accept(pressed.shortfall().map("it cannot reach its low mark: "::concat)
                    .orElseGet(() -> "the pool is %.0f%% full, counting the volumes' reserve"
                            .formatted(100 * ports.store().pool().use().get().used())));
        }
        return pressed.request().policy().policy();
    }

    /** Whether a rule of the policy has space to free now. If none has, its alarm ends. */
    public boolean isUnderPressure(Policy policy) throws ObjectStoreException {
        boolean on = relief.hasActiveRule(policy);
        if (!on) {
            alarms.clear(PressureRelief.shortfallAlarmSubject(policy.name()));
        }
        return on;
    }
}
