package io.spillway.appliance.recovery;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.spillway.appliance.recovery.RecoveryTestJob.BucketResult;
import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.job.JobRun;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.HexId;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.state.TypedTable;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.tier.restore.RestoreException;
import io.spillway.tiering.targets.TargetRequest;

/** Tests the recovery from each target, on schedule and on request, one target at a time. */
public final class RecoveryTestJobs extends JobRunner<RecoveryTestJob> {
    public static final Duration CHECK_INTERVAL = Duration.ofSeconds(20);
    private static final RowCodec<RecoveryTestJob> JOBS = RowLayout.RECOVERY_TEST
            .of((_, row) -> Cbor.decodeBase64(row, RecoveryTestJob.class), Cbor::encodeBase64);
    private static final RowCodec<BucketResult> BUCKETS = RowLayout.RECOVERY_TEST_BUCKET
            .of((_, row) -> Cbor.decodeBase64(row, BucketResult.class), Cbor::encodeBase64);
    private static final RowCodec<Schedule> SCHEDULES = RowLayout.RECOVERY_TEST_SCHEDULE
            .of((_, row) -> Cbor.decodeBase64(row, Schedule.class), Cbor::encodeBase64);
    /** The report keeps this many passed tests for each target, which cover a year, and as many other tests. */
    private static final int TESTS_KEPT = 60;
    /** A failed test is repeated after this time, and a test that has not ended by then is overdue. */
    private static final Duration DAY = Duration.ofDays(1);
    /** A short outage, or a bucket that is deleted meanwhile, must not fail a test. Each attempt has the whole budget. */
    private static final int MAX_ATTEMPTS = 3;

    private final RecoveryTrial.Ports ports;
    private final TargetRecords records;
    private final Set<String> alarmedTargets = ConcurrentHashMap.newKeySet();

    /**
     * @param since when the last test ended, or when the target was first seen
     * @param failure why the last test has failed
     */
    record Schedule(Instant since, Optional<String> failure) {}

    public RecoveryTestJobs(RecoveryTrial.Ports ports, TargetRecords records, Host host) {
        super("recovery test", JOBS, Integer.MAX_VALUE, host);
        this.ports = ports;
        this.records = records;
    }

    /** Returns the targets that this appliance writes its backups to. */
    public List<String> targets() {
        return records.list().stream().filter(target -> !TargetRequest.isReadOnly(target.settings()))
                .map(TargetRecord::name).toList();
    }

    /** Returns the last result of each bucket that was tested in a target, by the bucket's reference. */
    public Map<String, BucketResult> bucketResults(String target) {
        return bucketTable(target).all();
    }

    private TypedTable<BucketResult> bucketTable(String target) {
        return BUCKETS.under(target + "/").in(host().stateStore());
    }

    /** Returns whether each target's last finished test has passed. */
    public Map<String, Boolean> lastVerdicts() {
        List<String> targets = targets();
        return list().stream()
                .filter(test -> test.state().isOver() && test.state() != JobState.CANCELLED
                        && targets.contains(test.target()))
                .collect(
                        Collectors.toMap(RecoveryTestJob::target, test -> test.assess(host().clock().instant()).holds(),
                                (newest, _) -> newest));
    }

    /** Returns when the target's next test is due; empty if none is scheduled. */
    public Optional<Instant> nextTest(String target) {
        Instant now = host().clock().instant();
        return ports.configuration().every().flatMap(every -> SCHEDULES.in(host().stateStore()).find(target)
                // A time in the future comes from a clock that was set back.
                .map(last -> last.since.isAfter(now.plus(DAY))
                        ? now
                        : last.since.plus(last.failure.isPresent() && DAY.compareTo(every) < 0 ? DAY : every)));
    }

    /** Begins a test, or returns the one that the target already has. */
    public synchronized RecoveryTestJob begin(String target) throws JobRefusedException, ObjectStoreException {
        ports.engine().directory().levels().require(FormatFeature.RECOVERY_TESTS, "a recovery test");
        if (!targets().contains(target)) {
            throw new JobRefusedException("this appliance writes to no target \"" + NamespaceName.local(target)
                    + "\"; see: spillway target list");
        }
        Optional<RecoveryTestJob> open = findOpen(target);
        Instant now = host().clock().instant();
        pruneHistory(now);
        return open.isPresent()
                ? open.get()
                : add(new RecoveryTestJob(HexId.timeOrdered(now.toEpochMilli(), ThreadLocalRandom.current()), target,
                        now,
                        JobState.RUNNING, Optional.empty(), RecoveryTestJob.Findings.NONE), Integer.MAX_VALUE);
    }

    private Optional<RecoveryTestJob> findOpen(String target) {
        return list().stream().filter(test -> test.target().equals(target) && !test.state().isOver()).findFirst();
    }

    /** Begins the tests that are due, and updates the alarms. */
    public void startDue() throws JobRefusedException, ObjectStoreException {
        boolean responsible = host().leads().getAsBoolean()
                && ports.engine().directory().levels().has(FormatFeature.RECOVERY_TESTS);
        List<String> targets = responsible ? targets() : List.of();
        alarmedTargets.stream().filter(target -> !targets.contains(target)).toList()
                .forEach(target -> setAlarm(target, Optional.empty()));
        if (!responsible) {
            return;
        }
        TypedTable<Schedule> schedules = SCHEDULES.in(host().stateStore());
        for (String removed : schedules.ids().stream().filter(target -> !targets.contains(target)).toList()) {
            forgetBucketsExcept(removed, Set.of());
            schedules.delete(removed);
        }
        Instant now = host().clock().instant();
        for (String target : targets) {
            if (!schedules.contains(target)) {
                schedules.put(target, new Schedule(now, Optional.empty()));
            }
            Optional<Instant> due = nextTest(target).filter(time -> !time.isAfter(now));
            Optional<RecoveryTestJob> open = findOpen(target);
            if (due.isPresent() && open.isEmpty() && !wasCancelledWithinADay(target, now)) {
                open = Optional.of(begin(target));
            }
            setAlarm(target, schedules.find(target).flatMap(Schedule::failure).map("has failed: "::concat)
                    .or(describeDelay(due, open, now)));
        }
    }

    private boolean wasCancelledWithinADay(String target, Instant now) {
        return list().stream().filter(test -> test.target().equals(target)).findFirst()
                .filter(last -> last.state() == JobState.CANCELLED && last.begun().plus(DAY).isAfter(now)).isPresent();
    }

    /** A test that has just begun is not late, even if the appliance was off when it was due. */
    static Supplier<Optional<String>> describeDelay(Optional<Instant> due, Optional<RecoveryTestJob> open,
            Instant now) {
        return () -> due
                .filter(time -> time.plus(DAY).isBefore(now)
                        && open.filter(test -> test.begun().plus(DAY).isAfter(now) && test.problem().isEmpty()
                                && test.state().isActive()).isEmpty())
                .map(time -> "is overdue since " + time.truncatedTo(ChronoUnit.SECONDS) + ": "
                        + open.map(test -> test.problem().orElse("job " + test.id() + " is " + test.state().label()))
                                .orElse("it was cancelled"));
    }

    private void setAlarm(String target, Optional<String> problem) {
        AlarmSubject subject = AlarmKind.RECOVERY_TEST.of(target);
        problem.ifPresentOrElse(why -> {
            alarmedTargets.add(target);
            ports.engine().alarmBook().raise(subject,
                    why + ". Correct that, then run: spillway backup test --from " + NamespaceName.local(target));
        }, () -> {
            alarmedTargets.remove(target);
            ports.engine().alarmBook().clear(subject);
        });
    }

    private void forgetBucketsExcept(String target, Set<String> kept) throws ObjectStoreException {
        for (String bucket : bucketTable(target).ids()) {
            if (!kept.contains(bucket)) {
                bucketTable(target).delete(bucket);
            }
        }
    }

    /** One test at a time bounds the scratch space and the memory. */
    @Override
    protected boolean mayStart(RecoveryTestJob job) {
        return runs().isEmpty();
    }

    @Override
    protected boolean interruptsOnStop() {
        return !isStarted();
    }

    @Override
    protected PeriodicTask.Work createStep(JobRun<RecoveryTestJob> run) {
        var attempts = new AtomicInteger();
        return () -> {
            String target = run.job().target();
            RecoveryTestJob ended = runTrial(run, target);
            if (ended.state() == JobState.FAILED && attempts.incrementAndGet() < MAX_ATTEMPTS) {
                throw new IOException(ended.problem().orElseThrow());
            }
            run.throttle().throwIfStopped();
            conclude(ended);
            run.checkpoint(_ -> ended);
        };
    }

    /** Stores the target's next due time and alarm, and has new damage examined and repaired. */
    private void conclude(RecoveryTestJob test) throws ObjectStoreException {
        String target = test.target();
        Optional<String> before = SCHEDULES.in(host().stateStore()).find(target).flatMap(Schedule::failure);
        // A test that could not repeat what had failed does not end the alarm.
        boolean unsettled = (test.findings().restored() == 0 && test.findings().buckets() > 0)
                || bucketResults(target).values().stream().anyMatch(bucket -> bucket.failures() > 0);
        Optional<String> failure = test.failure().or(() -> before.filter(_ -> unsettled));
        if (test.findings().failures() > 0) {
            ports.engine().backupCheck().markPacksSuspect(target);
            if (before.isEmpty()) {
                var _ = ports.engine().auditor().requestAudit(target);
            }
        }
        SCHEDULES.in(host().stateStore()).put(target, new Schedule(host().clock().instant(), failure));
        setAlarm(target, failure.map("has failed: "::concat));
    }

    /** Passes are counted apart, so that no number of them pushes a failure out of the report. */
    private void pruneHistory(Instant now) throws ObjectStoreException {
        Map<List<Object>, Integer> kept = new HashMap<>();
        for (RecoveryTestJob test : list()) {
            if (test.state().isOver()
                    && kept.merge(List.of(test.target(), test.assess(now).holds()), 1, Integer::sum) >= TESTS_KEPT) {
                remove(test.id());
            }
        }
    }

    private RecoveryTestJob runTrial(JobRun<RecoveryTestJob> run, String target) throws ObjectStoreException {
        var trial = new RecoveryTrial(ports, target, bucketResults(target), findings -> {
            run.throttle().throwIfStopped();
            run.report(test -> test.withFindings(findings));
        });
        try {
            trial.run();
        } catch (CloudException | IOException | ObjectStoreException | RestoreException e) {
            return run.job().withState(JobState.FAILED, Optional.of(String.valueOf(e.getMessage())));
        }
        forgetBucketsExcept(target, trial.backedUpBuckets());
        for (Map.Entry<String, BucketResult> result : trial.results().entrySet()) {
            bucketTable(target).put(result.getKey(), result.getValue());
        }
        return run.job().withState(JobState.DONE);
    }
}
