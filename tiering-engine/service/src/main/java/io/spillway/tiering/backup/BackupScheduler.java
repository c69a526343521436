package io.spillway.tiering.backup;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.job.JobRun;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.line.meter.TransferId;
import io.spillway.line.meter.TransferMeters;
import io.spillway.line.meter.Work;
import io.spillway.line.pace.Ticker;
import io.spillway.tier.backup.BackupReport;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tiering.TierException;
import io.spillway.tiering.targets.TargetRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs full metadata backups on schedule and on demand. Each target has its own queue. A backup that fails keeps what
 * it has uploaded.
 */
public final class BackupScheduler extends JobRunner<BackupRun> {
    private static final RowCodec<BackupRun> ROWS = RowLayout.BACKUP_JOB
            .of((_, text) -> Cbor.decodeBase64(text, BackupRun.class), Cbor::encodeBase64);
    /** Few jobs are kept, because each has a report with a line for every failed container. */
    private static final int JOB_HISTORY_SIZE = 16;
    /** More queued backups to one target suggest a runaway script. */
    private static final int MAX_QUEUED_PER_TARGET = 4;
    private static final Duration LOOK = Duration.ofMinutes(1);
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(4);
    private static final Logger LOG = LoggerFactory.getLogger(BackupScheduler.class);

    private final TieringEngine engine;
    private final TargetRecords targets;
    private final BackupSchedule schedule;
    private final RestoreCheck check;
    private final Revisions atStart;
    private final Supplier<Object> settingsStamp;
    /** The revisions of settings and keys that were last backed up to each target. */
    private final Map<String, Revisions> backedUpRevisions = new ConcurrentHashMap<>();
    private Optional<PeriodicTask> timer = Optional.empty();
    /** Holds, for each target, the thread that uploads changed settings. */
    private final Map<String, Thread> settingsThreads = new ConcurrentHashMap<>();

    private record Revisions(Object settings, Object keys) {}

    /** @param settingsStamp changes with accounts, keys and policies */
    public BackupScheduler(TieringEngine engine, TargetRecords targets, BackupSchedule schedule, RestoreCheck check,
            Supplier<Object> settingsStamp, Host host) {
        super("backup", ROWS, JOB_HISTORY_SIZE, host);
        this.check = check;
        this.settingsStamp = settingsStamp;
        // The last change before the start may have reached no target, so this equals no stamp of the settings.
        this.atStart = new Revisions(new Object(), check.keyStamp());
        this.engine = engine;
        this.targets = targets;
        this.schedule = schedule;
    }

    /** Also starts the timer for scheduled backups. */
    @Override
    public synchronized void start() {
        super.start();
        timer = timer.or(() -> Optional.of(PeriodicTask.of("backup-schedule", LOOK, this::runDue).start()));
    }

    /** Begins the backups that are due now, where none is under way. */
    public void runDue() throws TierException {
        List<String> ours = targets.list().stream()
                .filter(target -> engine.isRootLeader() && !TargetRequest.isReadOnly(target.settings()))
                .map(TargetRecord::name).toList();
        check.clearAlarmsExcept(ours);
        for (String target : ours) {
            runIfDue(target, currentRevisions());
        }
    }

    private synchronized void runIfDue(String target, Revisions now) throws TierException {
        if (!isStarted() || countActive(target) > 0 || isBusy(target)) {
            return;
        }
        if (schedule.isDue(target)) {
            BackupRun _ = begin(target);
        } else if (!now.equals(backedUpRevisions.getOrDefault(target, atStart))) {
            settingsThreads.computeIfAbsent(target,
                    _ -> Thread.ofPlatform().daemon().name("settings backup").unstarted(() -> sendSettings(target)))
                    .start();
        }
    }

    private long countActive(String target) {
        return list().stream().filter(job -> job.target().equals(target) && job.state().isActive()).count();
    }

    private boolean isBusy(String target) {
        return settingsThreads.containsKey(target) || runs().stream().anyMatch(run -> run.job().target()
                .equals(target));
    }

    private Revisions currentRevisions() {
        return new Revisions(settingsStamp.get(), check.keyStamp());
    }

    /** A restore must not bring back a key that was revoked hours ago. */
    private void sendSettings(String target) {
        Revisions now = currentRevisions();
        Revisions before = backedUpRevisions.getOrDefault(target, atStart);
        try {
            if (!before.keys().equals(now.keys())) {
                check.repairKeys(target);
            }
            engine.backups().backUpSettings(target);
            backedUpRevisions.put(target, now);
        } catch (CloudException | IOException | ObjectStoreException e) {
            // A failing target has its own alarm.
            LOG.debug("changed settings were not backed up to target {}; retrying in a minute: {}", target,
                    e.getMessage());
        } finally {
            settingsThreads.remove(target);
        }
    }

    /** When a target last held all that a restore needs; empty if it has never passed that check. */
    public Optional<Instant> lastCheck(String target) {
        return check.lastPassedAt(target);
    }

    /** Returns the time since the last successful restore check, or since the target was first seen. */
    public Duration checkAge(String target) {
        return Duration.between(lastCheck(target).orElseGet(() -> schedule.firstSeen(target)),
                host().clock().instant());
    }

    /** When a target had its last backup, and has its next one. */
    public BackupSchedule.BackupTimes backupTimes(String target) {
        return schedule.of(target);
    }

    /** How old the target's last whole backup is; without one, how long the target is known. */
    public Duration age(String target) {
        return schedule.age(target);
    }

    /** Begins a backup to a target. */
    public synchronized BackupRun begin(String target) throws TierException {
        if (targets.find(target).isEmpty()) {
            throw new TierException(TargetRecords.members(target).size() > 1
                    ? target + " is a pair of targets; each has its own backups, so name one of them"
                    : "there is no target \"" + target + "\"; see spillway target list");
        }
        if (countActive(target) >= MAX_QUEUED_PER_TARGET) {
            throw new TierException(
                    MAX_QUEUED_PER_TARGET + " backups to target " + target
                            + " are waiting already; try again when some are over");
        }
        try {
            return add(new BackupRun(UUID.randomUUID().toString(), target, host().clock().instant(), JobState.RUNNING,
                    Optional.empty(), 0, 0, 0, List.of(), Optional.empty()), Integer.MAX_VALUE);
        } catch (JobRefusedException | ObjectStoreException e) {
            throw new TierException("the backup cannot begin: " + e.getMessage(), e);
        }
    }

    @Override
    protected boolean mayStart(BackupRun job) {
        return !isBusy(job.target());
    }

    @Override
    protected boolean interruptsOnStop() {
        return !isStarted();
    }

    /** Only a result that cannot be stored is retried here. The schedule repeats a backup that has failed. */
    @Override
    protected boolean shouldRetry(JobRun<BackupRun> run, Exception failure) {
        return failure instanceof ObjectStoreException;
    }

    @Override
    protected PeriodicTask.Work createStep(JobRun<BackupRun> run) {
        return () -> backUp(run, run.job().target());
    }

    private void backUp(JobRun<BackupRun> run, String target) throws TierException, ObjectStoreException {
        Instant now = host().clock().instant();
        Revisions stamps = currentRevisions();
        BackupReport report;
        Optional<String> failedCheck;
        boolean complete = false;
        boolean cancelled = false;
        try (var _ = TransferMeters.NODE.of(new TransferId(TransferId.Kind.BACKUP, target, run.job().id()))
                .begin(Work.Point.UPLOAD)) {
            report = engine.backups().backUp(target, soFar -> {
                run.throttle().throwIfStopped();
                run.report(job -> job.withReport(soFar, Optional.empty()));
            }).orElseThrow(() -> new TierException(
                    "target " + target + " cannot be opened now; spillway target list shows why"));
            complete = report.isComplete();
            failedCheck = complete ? check.run(target, now) : Optional.empty();
        } catch (CancellationException e) {
            cancelled = true;
            throw e;
        } finally {
            if (complete) {
                schedule.recordSuccess(target, now);
            } else if (cancelled) {
                schedule.recordCancellation(target);
            } else {
                schedule.recordFailure(target);
            }
        }
        if (complete && failedCheck.isEmpty()) {
            backedUpRevisions.put(target, stamps);
        }
        run.checkpoint(job -> job.withReport(report, failedCheck).withState(JobState.DONE,
                report.problem().filter(_ -> report.end() instanceof BackupReport.Outcome.Stopped)));
    }

    @Override
    public synchronized void close() {
        timer.ifPresent(PeriodicTask::close);
        timer = Optional.empty();
        long end = System.nanoTime() + SHUTDOWN_TIMEOUT.toNanos();
        settingsThreads.values().forEach(Thread::interrupt);
        super.close();
        Ticker.SYSTEM.await(() -> settingsThreads.isEmpty() ? 0 : end - System.nanoTime());
    }
}
