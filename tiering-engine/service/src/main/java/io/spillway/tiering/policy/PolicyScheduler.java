package io.spillway.tiering.policy;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.PolicyRecords;
import io.spillway.cluster.api.registry.PolicyRecords.PolicyRecord;
import io.spillway.cluster.api.registry.PolicyRecords.Timing;
import io.spillway.cluster.api.registry.PolicyRunRecord;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;
import io.spillway.cluster.api.registry.PolicyRunRecord.State;
import io.spillway.cluster.api.registry.PolicyRunRecord.Trigger;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Schedule;
import io.spillway.policy.lifecycle.LifecyclePolicy;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.run.RunControl;
import io.spillway.tier.run.RunRequest;
import io.spillway.tier.run.RunRequest.Reach;
import io.spillway.tiering.TierException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs policies on their schedules and on demand, one at a time. A run is recorded before it starts, so it resumes
 * after a restart, and one run makes up for all that were missed. S3 lifecycle rules have a queue of their own.
 */
public final class PolicyScheduler implements AutoCloseable {
    /**
     * Releases up to format 26 stored this schedule start for a policy that was run from a file. Such a policy runs
     * only on demand until it is applied.
     */
    static final Instant UNSCHEDULED = Instant.parse("9999-01-01T00:00:00Z");
    /** More queued runs suggest a runaway script. */
    private static final int MAX_QUEUED_RUNS = 16;
    /** The longest sleep, also after a failure: a clock that was set ahead is noticed after that. */
    private static final Duration MAX_SLEEP = Duration.ofSeconds(20);
    /** A run that is due already may have to wait for another one. */
    private static final Duration MIN_SLEEP = Duration.ofSeconds(1);
    /**
     * The interval between capacity runs while the pool is above its watermark. A multiple of the last run's duration
     * is added, because a run may read all objects.
     */
    private static final Duration CAPACITY_RUN_INTERVAL = Duration.ofMinutes(1);
    private static final int CAPACITY_PAUSE_FACTOR = 4;
    /** A restart repeats at most this much of a run. */
    private static final Duration CHECKPOINT_INTERVAL = Duration.ofSeconds(5);
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(4);
    /** S3 runs lifecycles at midnight UTC. */
    private static final Schedule MIDNIGHT = new Schedule.Every(Duration.ofDays(1));
    private static final Logger LOG = LoggerFactory.getLogger(PolicyScheduler.class);

    private final TieringEngine engine;
    private final PolicyAlarms alarms;
    private final PolicyRegistry policies;
    private final PolicyRecords records;
    private final Clock clock;
    private final BooleanSupplier isLeader;
    /** Saves all nodes' recent reads, so that a run does not treat those objects as idle. */
    private final Runnable storeReads;
    private final RunQueue policyQueue = new RunQueue();
    private final RunQueue lifecycleQueue = new RunQueue();
    private volatile boolean closed;

    /** A queue of runs that execute one at a time. */
    private static final class RunQueue {
        private final Semaphore wake = new Semaphore(0);
        private volatile @Nullable PolicyRunRecord current;
        private volatile @Nullable Thread runner;
        /** When the current run was last checkpointed. Only the runner thread uses it. */
        private long lastCheckpointAt = System.nanoTime();
    }

    /** @param isLeader whether this node is the one that runs policies now */
    public PolicyScheduler(TieringEngine engine, PolicyRegistry policies, PolicyAlarms alarms, PolicyRecords records,
            Clock clock,
            BooleanSupplier isLeader, Runnable storeReads) {
        this.isLeader = isLeader;
        this.storeReads = storeReads;
        this.engine = engine;
        this.alarms = alarms;
        this.policies = policies;
        this.records = records;
        this.clock = clock;
    }

    /** Begins to run what is due, in the background; runs that a stop cut short come first. */
    public synchronized void start() {
        start("policy-runs", policyQueue);
        start("lifecycle-runs", lifecycleQueue);
    }

    private void start(String name, RunQueue queue) {
        queue.runner = Thread.ofPlatform().name(name).daemon().start(() -> {
            while (!closed) {
                long sleepMillis = MAX_SLEEP.toMillis();
                try {
                    if (isLeader.getAsBoolean()) {
                        runDue(queue);
                        sleepMillis = millisUntilNextRun(queue);
                        // Somebody may have removed the other site.
                        policies.inForce()
                                .forEach(version -> alarms.updateSiteAlarm(version.policy()));
                    }
                } catch (RuntimeException e) {
                    LOG.warn("Policy runs failed and will be retried: {}", e.getMessage(), e);
                }
                sleepUntilWoken(queue, sleepMillis);
            }
        });
    }

    private RunQueue queueFor(String policy) {
        return policy.equals(BucketLifecycles.NAME) ? lifecycleQueue : policyQueue;
    }

    private long millisUntilNextRun(RunQueue queue) {
        Instant now = clock.instant();
        long next = policyNames(queue).flatMap(policy -> nextRunTime(policy).stream())
                .mapToLong(due -> Duration.between(now, due).toMillis()).min().orElse(Long.MAX_VALUE);
        return Math.clamp(next, MIN_SLEEP.toMillis(), MAX_SLEEP.toMillis());
    }

    private static void sleepUntilWoken(RunQueue queue, long millis) {
        try {
            if (queue.wake.tryAcquire(millis, TimeUnit.MILLISECONDS)) {
                queue.wake.drainPermits();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * The result of requesting a run.
     *
     * @param joined whether an already queued run serves the request
     * @param behind the same policy's run that is still in progress
     */
    public record RequestedRun(PolicyRunRecord run, boolean joined, Optional<PolicyRunRecord> behind) {}

    /**
     * Queues a run.
     *
     * @param at the time as of which rules are evaluated; by default, the run's start
     */
    public synchronized RequestedRun requestRun(String policy, Optional<Instant> at) throws TierException {
        Timing _ = timing(policy).orElseThrow(() -> notInForce(policy));
        requireUnpaused(policy);
        List<PolicyRunRecord> open = records.openRuns();
        Optional<PolicyRunRecord> running = open.stream()
                .filter(run -> run.policy().equals(policy) && run.state() == State.RUNNING).findFirst();
        Optional<PolicyRunRecord> waiting = open.stream().filter(run -> run.policy().equals(policy)
                && run.state() == State.WAITING && at.map(run.instant()::equals).orElse(true)).findFirst();
        if (waiting.isPresent()) {
            return new RequestedRun(waiting.get(), true, running);
        }
        if (open.size() >= MAX_QUEUED_RUNS) {
            throw new TierException(MAX_QUEUED_RUNS + " runs are waiting already; try again when some are over");
        }
        Instant now = now();
        PolicyRunRecord run = enqueue(policy, Trigger.PERSON, at.orElse(now), now);
        queueFor(policy).wake.release();
        return new RequestedRun(run, false, running);
    }

    private void requireUnpaused(String policy) throws TierException {
        Optional<Instant> paused = policies.pausedSince(policy);
        if (paused.isPresent()) {
            throw new TierException("policy " + policy + " is paused since " + paused.get()
                    + "; resume it with: spillway policy resume " + policy);
        }
    }

    static TierException notInForce(String policy) {
        return new TierException("no policy \"" + policy + "\" is in force; spillway policy list shows which are");
    }

    private PolicyRunRecord enqueue(String policy, Trigger trigger, Instant instant, Instant asked) {
        long number = records.runs(policy).stream().mapToLong(PolicyRunRecord::number).max().orElse(0) + 1;
        long version = records.activeVersion(policy).map(PolicyRecord::number).orElse(0L);
        var run = new PolicyRunRecord(policy, number, trigger, State.WAITING, version, instant, asked,
                Optional.empty(), Optional.empty(), RunControl.EMPTY_REPORT, Optional.empty());
        records.saveRun(run);
        return run;
    }

    /**
     * The lifecycle schedule is derived from past runs, ignoring any dated in the future. Runs continue during a pause
     * but skip the buckets, so none is missed.
     */
    private Optional<Timing> timing(String policy) {
        if (!policy.equals(BucketLifecycles.NAME)) {
            return records.timing(policy);
        }
        Instant now = now();
        return Optional.of(new Timing(Optional.empty(), records.runs(policy).stream()
                .filter(run -> run.trigger() == Trigger.CLOCK && !run.instant().isAfter(now))
                .map(PolicyRunRecord::instant).findFirst().orElseGet(() -> now.minus(1, ChronoUnit.DAYS))));
    }

    private Optional<Schedule> schedule(String policy) {
        return policy.equals(BucketLifecycles.NAME)
                ? Optional.of(MIDNIGHT)
                : policies.newest(policy).map(version -> version.policy().run());
    }

    private Stream<String> policyNames(RunQueue queue) {
        return queue == policyQueue
                ? records.list().stream().map(PolicyRecord::policy)
                : policies.lifecycles().hasAny() ? Stream.of(BucketLifecycles.NAME) : Stream.empty();
    }

    /** When the policy runs next by the clock; empty while it is paused, frozen or not in force. */
    public Optional<Instant> nextRunTime(String policy) {
        return timing(policy)
                .filter(timing -> timing.paused().isEmpty() && !timing.counted().equals(UNSCHEDULED)
                        && !policies.isFrozen(policy))
                .flatMap(timing -> schedule(policy).map(runs -> runs.next(earlier(timing.counted(), now()))));
    }

    /** Executes scheduled and requested runs until none is queued, and returns their number. */
    public int runDue() {
        return runDue(policyQueue) + runDue(lifecycleQueue);
    }

    private int runDue(RunQueue queue) {
        int completed = 0;
        enqueueDue(queue);
        Optional<PolicyRunRecord> next = nextQueuedRun(queue);
        while (next.isPresent() && !closed) {
            run(next.get());
            completed++;
            enqueueDue(queue);
            next = nextQueuedRun(queue);
        }
        return completed;
    }

    /** Returns an interrupted run first, and otherwise the one that was due earliest. */
    private Optional<PolicyRunRecord> nextQueuedRun(RunQueue queue) {
        return records.openRuns().stream().filter(run -> queueFor(run.policy()) == queue)
                .min(Comparator.comparing(PolicyRunRecord::state).reversed().thenComparing(PolicyRunRecord::asked));
    }

    private synchronized void enqueueDue(RunQueue queue) {
        Instant now = now();
        for (String policy : policyNames(queue).toList()) {
            Optional<Timing> timing = timing(policy);
            if (timing.isPresent() && timing.get().counted().isAfter(now)
                    && !timing.get().counted().equals(UNSCHEDULED)) {
                // The clock was set back, and the policy would otherwise not run until it caught up.
                records.setTiming(policy, new Timing(timing.get().paused(), now));
            }
            Optional<Instant> due = nextRunTime(policy).filter(next -> !next.isAfter(now));
            if (due.isPresent() && records.openRuns().stream().noneMatch(
                    run -> run.policy().equals(policy) && run.trigger() == Trigger.CLOCK)) {
                enqueue(policy, Trigger.CLOCK, now, due.get());
            } else if (queue == policyQueue && policies.newest(policy).filter(this::hasToFreeSpace).isPresent()) {
                enqueue(policy, Trigger.CAPACITY, now, now);
            }
        }
    }

    private boolean hasToFreeSpace(PolicyVersion version) {
        String name = version.policy().name();
        try {
            return engine.runs().isUnderPressure(version.policy()) && version.policy().applies().capacityOverlay()
                    && nextRunTime(name).isPresent()
                    && records.runs(name).stream().noneMatch(run -> run.state().isOpen()
                            || run.trigger() == Trigger.CAPACITY && run.version() == version.number()
                                    && Duration.between(run.ended().orElse(run.asked()), now()).abs()
                                            .compareTo(CAPACITY_RUN_INTERVAL.plus(
                                                    Duration.between(run.instant(), run.ended().orElse(run.instant()))
                                                            .multipliedBy(CAPACITY_PAUSE_FACTOR))) < 0);
        } catch (ObjectStoreException e) {
            LOG.warn("The marks of policy {} cannot be checked now: {}", name, e.getMessage());
            return false;
        }
    }

    private void run(PolicyRunRecord entered) {
        try {
            // Any policy, since lifecycles and capacity policies borrow the holds of others.
            if (policies.inForce().stream().map(PolicyVersion::policy).anyMatch(Policy::mayDependOnReads)) {
                storeReads.run();
            }
            if (entered.policy().equals(BucketLifecycles.NAME)) {
                runLifecycles(entered);
                return;
            }
            PolicyRunRecord run = entered;
            Optional<PolicyVersion> version = runnableVersion(run);
            while (version.isPresent()) {
                boolean resumes = run.state() == State.RUNNING && run.version() == version.get().number();
                RunCheckpointer course = new RunCheckpointer(markRunning(run, version.get(), resumes), version.get());
                RunReport report = engine.runs().run(
                        new RunRequest(version.get(), course.run.instant(), reach(course.run)), course);
                run = course.run;
                if (closed) {
                    return;
                }
                version = runnableVersion(run);
                if (version.isPresent() && version.get().number() == run.version()) {
                    recordCompletion(run, report);
                    return;
                }
                // The policy changed, so the run restarts with the new version.
            }
            recordFailure(run, "the policy was paused or removed");
        } catch (ObjectStoreException e) {
            recordFailure(entered, Objects.requireNonNullElse(e.getMessage(), e.toString()));
        } catch (RuntimeException | StackOverflowError e) {
            // An immediate retry would fail again and starve the other policies.
            LOG.error("run {} of policy {} failed because of an internal error", entered.number(), entered.policy(), e);
            recordFailure(entered, "internal error, see the appliance's log: " + e);
            engine.alarmBook().raise(lastRunAlarmSubject(entered.policy()), "run " + entered.number()
                    + " ended early because of an internal error; the log has more. The policy runs again at"
                    + " its next time");
        } finally {
            queueFor(entered.policy()).current = null;
        }
    }

    /** Evaluates as of the last midnight, as S3 does, so objects that qualify today are due at the next one. */
    private void runLifecycles(PolicyRunRecord entered) throws ObjectStoreException {
        Instant now = now();
        Instant instant = LifecyclePolicy.midnight(entered.instant().isAfter(now) ? entered.instant() : now);
        PolicyRunRecord run = entered.withProgress(0, entered.passed(), entered.report());
        records.saveRun(run);
        lifecycleQueue.current = run;
        var lifecycles = new LifecycleRun(engine.runs(), policies.lifecycles(), instant,
                instant.isAfter(now) ? Reach.EVERYTHING : Reach.CHANGED, entered.report(), () -> !closed);
        String passed = entered.passed().map(ContainerName::value).orElse("");
        for (ContainerEntry container : policies.lifecycles().buckets()) {
            if (container.name().value().compareTo(passed) > 0) {
                RunReport soFar = lifecycles.runBucket(container);
                if (closed) {
                    return;
                }
                run = run.withProgress(0, Optional.of(container.name()), soFar);
                checkpoint(run);
            }
        }
        recordCompletion(run, lifecycles.report());
        // Clients may have named another storage class since.
        alarms.updateEvacuationAlarms();
    }

    private void recordCompletion(PolicyRunRecord run, RunReport report) {
        records.saveRun(run.ended(now(), report, Optional.empty()));
        updateSkippedAlarm(run.policy(), report.skippedBuckets());
    }

    private void updateSkippedAlarm(String policy, List<String> passedOver) {
        if (passedOver.isEmpty()) {
            engine.alarmBook().clear(lastRunAlarmSubject(policy));
        } else {
            engine.alarmBook().raise(lastRunAlarmSubject(policy), passedOver.getFirst() + (passedOver.size() == 1
                    ? ""
                    : "; and " + (passedOver.size() - 1) + " more, see: spillway policy history " + policy));
        }
    }

    /** Raises again, after a restart, the alarms for buckets that the last runs skipped. */
    public void restoreLastRunAlarms() {
        Stream.concat(policyNames(policyQueue), policyNames(lifecycleQueue))
                .forEach(policy -> records.runs(policy).stream().filter(run -> run.state() == State.DONE).findFirst()
                        .ifPresent(run -> updateSkippedAlarm(policy, run.report().skippedBuckets())));
    }

    private void checkpoint(PolicyRunRecord run) {
        RunQueue queue = queueFor(run.policy());
        queue.current = run;
        if (System.nanoTime() - queue.lastCheckpointAt > CHECKPOINT_INTERVAL.toNanos()) {
            records.saveRun(run);
            queue.lastCheckpointAt = System.nanoTime();
        }
    }

    /** The subject of the alarm about a policy's last run. */
    static AlarmSubject lastRunAlarmSubject(String policy) {
        return AlarmKind.POLICY_RUN.of(policy);
    }

    /**
     * A run as of a future time, or of a frozen policy, scans everything and cannot be the basis of an incremental run.
     */
    private Reach reach(PolicyRunRecord run) {
        return run.instant().isAfter(now()) || policies.isFrozen(run.policy()) ? Reach.EVERYTHING : Reach.CHANGED;
    }

    private Optional<PolicyVersion> runnableVersion(PolicyRunRecord run) {
        return records.timing(run.policy()).filter(timing -> timing.paused().isEmpty())
                .flatMap(_ -> policies.newest(run.policy()));
    }

    private PolicyRunRecord markRunning(PolicyRunRecord run, PolicyVersion version, boolean resumes) {
        Instant now = now();
        Instant instant = run.state() == State.WAITING && run.instant().isBefore(now) ? now : run.instant();
        var dated = new PolicyRunRecord(run.policy(), run.number(), run.trigger(), run.state(), run.version(), instant,
                run.asked(), run.ended(), run.passed(), run.report(), run.problem());
        PolicyRunRecord begun = dated.withProgress(version.number(), resumes ? run.passed() : Optional.empty(),
                resumes ? run.report() : RunControl.EMPTY_REPORT);
        records.saveRun(begun);
        return begun;
    }

    private void recordFailure(PolicyRunRecord run, String problem) {
        PolicyRunRecord known = queueFor(run.policy()).current;
        records.saveRun((known == null ? run : known).ended(now(), (known == null ? run : known).report(),
                Optional.of(problem)));
    }

    /** Checkpoints a run's progress, and stops it when its policy version is no longer active. */
    private final class RunCheckpointer implements RunControl {
        private final PolicyVersion version;
        private final Optional<ContainerName> after;
        private final RunReport before;
        private PolicyRunRecord run;

        RunCheckpointer(PolicyRunRecord run, PolicyVersion version) {
            this.run = run;
            this.version = version;
            this.after = run.passed();
            this.before = run.report();
            queueFor(run.policy()).current = run;
        }

        @Override
        public Optional<ContainerName> resumeAfter() {
            return after;
        }

        @Override
        public RunReport before() {
            return before;
        }

        @Override
        public boolean shouldContinue() {
            return !closed && runnableVersion(run).filter(now -> now.number() == version.number()).isPresent();
        }

        @Override
        public void onContainerDone(ContainerName container, RunReport soFar) {
            run = run.withProgress(version.number(), Optional.of(container), soFar);
            checkpoint(run);
        }
    }

    /** Returns a policy's stored runs, newest first, with live progress for the current one. */
    public List<PolicyRunRecord> history(String policy) {
        PolicyRunRecord known = queueFor(policy).current;
        return records.runs(policy).stream().map(run -> known != null && known.policy().equals(policy)
                && known.number() == run.number() && run.state() == State.RUNNING ? known : run).toList();
    }

    public Optional<PolicyRunRecord> find(String policy, long number) {
        return history(policy).stream().filter(run -> run.number() == number).findFirst();
    }

    /** Pauses the policy, and stops its current run. */
    public synchronized void pause(String policy) throws TierException {
        Timing timing = records.timing(policy).orElseThrow(() -> notInForce(policy));
        if (timing.paused().isEmpty()) {
            records.setTiming(policy, new Timing(Optional.of(now()), timing.counted()));
        }
    }

    /** Resumes the policy without making up for missed runs. */
    public synchronized void resume(String policy) throws TierException {
        Timing timing = records.timing(policy).orElseThrow(() -> notInForce(policy));
        if (timing.paused().isPresent()) {
            records.setTiming(policy, new Timing(Optional.empty(), now()));
        }
        queueFor(policy).wake.release();
    }

    /** Whole milliseconds, which is what the directory keeps. */
    private Instant now() {
        return clock.instant().truncatedTo(ChronoUnit.MILLIS);
    }

    private static Instant earlier(Instant one, Instant other) {
        return one.isBefore(other) ? one : other;
    }

    /** Interrupts the current runs, which resume after the next start. */
    @Override
    public void close() {
        closed = true;
        try {
            for (RunQueue queue : List.of(policyQueue, lifecycleQueue)) {
                Thread running = queue.runner;
                if (running != null) {
                    running.interrupt();
                    running.join(SHUTDOWN_TIMEOUT);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
