package io.spillway.tier.engine;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.transition.TransitionState.Epoch;
import io.spillway.tier.archive.ArchiveRestores;
import io.spillway.tier.audit.Auditor;
import io.spillway.tier.backup.BackupsAfterMoves;
import io.spillway.tier.backup.ImportBackups;
import io.spillway.tier.collect.PackMerges;
import io.spillway.tier.collect.RemoteCollector;
import io.spillway.tier.evacuate.Evacuator;
import io.spillway.tier.evacuate.MirrorEvacuator;
import io.spillway.tier.evacuate.RestorePrefetcher;
import io.spillway.tier.protect.Protector;
import io.spillway.tier.recall.RecallJobs;
import io.spillway.tier.retention.HistoryLocks;
import io.spillway.tier.retention.RetentionKeeper;
import io.spillway.tier.run.ExpiryBrakeAlarms;
import io.spillway.tier.schedule.Leadership;
import io.spillway.tier.schedule.TransitionScheduler;
import io.spillway.tier.targets.TargetWatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node's tiering in the background: the passes over open intents, and the periodic tasks beside them. The first
 * pass is also crash recovery: it resumes or abandons every open intent.
 */
public final class TieringLoop implements AutoCloseable {
    /** Under the ten seconds that service managers usually give. */
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(4);
    private static final Logger LOG = LoggerFactory.getLogger(TieringLoop.class);

    private final Duration interval;
    private final Semaphore wakeSignal;
    private final Leadership leadership;
    private final GroupEngines engines;
    private final TransitionScheduler transitions;
    private final RecallJobs jobs;
    private final TargetWatch watch;
    private final ExpiryBrakeAlarms brakes;
    private final Auditor auditor;
    private final Protector protector;
    private final TargetBackups backups;
    private final ImportBackups importBackups;
    private final RemoteCollector collector;
    private final PackMerges merges;
    private final HistoryLocks locks;
    private final RetentionKeeper retention;
    private final ArchiveRestores restores;
    private final RestorePrefetcher restorePrefetcher;
    private final Evacuator evacuator;
    private final MirrorEvacuator mirrorEvacuator;
    private final AtomicReference<Optional<Epoch>> epoch = new AtomicReference<>(Optional.empty());
    private volatile boolean closed;
    private volatile List<PeriodicTask> tasks = List.of();

    TieringLoop(Duration interval, Semaphore wakeSignal, Leadership leadership, GroupEngines engines,
            TransitionScheduler transitions, RecallJobs jobs, TargetWatch watch, ExpiryBrakeAlarms brakes,
            Auditor auditor, Protector protector, TargetBackups backups, ImportBackups importBackups,
            RemoteCollector collector, PackMerges merges, HistoryLocks locks, RetentionKeeper retention,
            ArchiveRestores restores, RestorePrefetcher restorePrefetcher, Evacuator evacuator,
            MirrorEvacuator mirrorEvacuator) {
        this.interval = interval;
        this.wakeSignal = wakeSignal;
        this.leadership = leadership;
        this.engines = engines;
        this.transitions = transitions;
        this.jobs = jobs;
        this.watch = watch;
        this.brakes = brakes;
        this.auditor = auditor;
        this.protector = protector;
        this.backups = backups;
        this.importBackups = importBackups;
        this.collector = collector;
        this.merges = merges;
        this.locks = locks;
        this.retention = retention;
        this.restores = restores;
        this.restorePrefetcher = restorePrefetcher;
        this.evacuator = evacuator;
        this.mirrorEvacuator = mirrorEvacuator;
    }

    /** Begins to work in the background, recovery first. */
    public synchronized void start() {
        tasks = List.of(whenWoken("tiering", this::runPass, this::awaitWakeUp),
                whenWoken("tiering-watch", () -> {
                    if (leadership.isLeader()) {
                        brakes.refresh();
                        auditor.reportFindings();
                    }
                    watch.checkAll();
                }, () -> watch.awaitNextCheck(transitions::isStalled)),

                PeriodicTask.diskBound("tiering-garbage", interval, onLeader(collector::startCollection)),
                PeriodicTask.of("tiering-restores", interval,
                        onLeader(this::checkRestores).onlyIf(leadership::isLeader)),
                PeriodicTask.of("tiering-groups", Duration.ofSeconds(1), engines::coordinate),
                PeriodicTask.of("protection", Duration.ofSeconds(1), protector::startDueRounds),
                PeriodicTask.of("backup-checks", Duration.ofSeconds(5), backups::startBackupChecks),
                PeriodicTask.of("protection-jobs", interval,
                        onLeader(protector.copyJobs()::startNeededJobs).onlyIf(leadership::isLeader)),
                PeriodicTask.of("tiering-copies", interval, onLeader(mirrorEvacuator::moveIfDue)),
                PeriodicTask.diskBound("tiering-moved-chunks", BackupsAfterMoves.INTERVAL, backups::backUpMovedChunks),
                PeriodicTask.diskBound("tiering-imported-packs", BackupsAfterMoves.INTERVAL,
                        onLeader(importBackups::backUpAll).onlyIf(leadership::isLeader)),
                PeriodicTask.diskBound("tiering-merges", PackMerges.INTERVAL, onLeader(merges::mergeSmallPacks)),
                PeriodicTask.of("tiering-locks", interval, onLeader(locks::maintainLocks)),
                PeriodicTask.of("tiering-retention", interval, onLeader(retention::updateLocks)));
        backups.start();
        tasks.forEach(PeriodicTask::startNow);
        jobs.start();
        auditor.jobs().start();
        protector.copyJobs().start();
    }

    /** Scans all open intents once, and starts those that are ready. */
    void runPass() throws ObjectStoreException, InterruptedException {
        transitions.run();
    }

    /**
     * Works until no intent can advance and all due releases are done.
     *
     * @param policy its releases are judged at {@code instant}; others follow the clock
     * @return false on a timeout
     */
    public boolean awaitRunMoves(String policy, Instant instant, Duration limit)
            throws ObjectStoreException, InterruptedException {
        return engines.settle(policy, instant, limit);
    }

    /** Makes the engine check for work immediately. */
    public void wake() {
        engines.signal(GroupEngines.Signal.WAKE);
        wakeSignal.release();
    }

    /** Lets the next pass release what waits for a large bucket's next backup. */
    public void expediteReleases() {
        backups.expedite();
        engines.signal(GroupEngines.Signal.EXPEDITE);
    }

    /**
     * Runs one evacuation step: plans the next moves, and moves mirrors of pairs. Returns whether there was any work.
     */
    public boolean evacuate() throws ObjectStoreException, InterruptedException {
        boolean _ = restorePrefetcher.requestRestores();
        boolean moved = mirrorEvacuator.move();
        return evacuator.plan() || moved;
    }

    /**
     * Stops the background work and waits briefly for running moves. Unfinished moves resume after the next start, as
     * after a crash.
     */
    @Override
    public synchronized void close() {
        closed = true;
        transitions.stop();
        try {
            tasks.forEach(PeriodicTask::close);
            PeriodicTask.drain(tasks, SHUTDOWN_TIMEOUT);
            protector.close();
            backups.stop();
            collector.stop(SHUTDOWN_TIMEOUT);
            jobs.close();
            auditor.jobs().close();
            if (!transitions.awaitIdle(SHUTDOWN_TIMEOUT)) {
                LOG.info("moves are still running; they resume after the next start");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    boolean isClosed() {
        return closed;
    }

    void checkRestores() throws ObjectStoreException, InterruptedException {
        do {
            if (restores.pollRestores()) {
                engines.signal(GroupEngines.Signal.RESTORED);
                wakeSignal.release();
            }
        } while (!closed && restorePrefetcher.requestRestores());
        restores.expireCopies();
    }

    /** Defines a task that waits between its runs by itself, because an event can end the wait. */
    private PeriodicTask whenWoken(String name, PeriodicTask.Work work, PeriodicTask.Work await) {
        return PeriodicTask.diskBound(name, Duration.ZERO, () -> {
            onLeader(work).run();
            if (!closed) {
                await.run();
            }
        });
    }

    private PeriodicTask.Work onLeader(PeriodicTask.Work work) {
        return () -> {
            try {
                if (!leadership.peers().ledGroups().isEmpty()) {
                    resetOnNewEpoch();
                    work.run();
                }
            } catch (ObjectStoreException | UncheckedIOException e) {
                LOG.warn("Task {} ended early: {}", Thread.currentThread().getName(), e.getMessage());
            } catch (RuntimeException e) {
                LOG.error("Task {} failed with an internal error", Thread.currentThread().getName(), e);
            }
        };
    }

    /** Reloads the state of audits and targets in a new epoch, since another leader may have changed it. */
    private void resetOnNewEpoch() {
        Optional<Epoch> now = Optional.of(leadership.epoch());
        if (!epoch.getAndSet(now).equals(now)) {
            auditor.clearCache();
            watch.requestCheck();
        }
    }

    /** Waits until the interval ends or new work is planned. */
    private void awaitWakeUp() throws InterruptedException {
        if (wakeSignal.tryAcquire(interval.toMillis(), TimeUnit.MILLISECONDS)) {
            wakeSignal.drainPermits();
        }
    }
}
