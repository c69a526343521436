package io.spillway.tier.schedule;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToLongFunction;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.tier.backup.Backup;
import io.spillway.tier.backup.BackupMaker;
import io.spillway.tier.release.ReleaseCount;
import io.spillway.tier.release.Releaser;
import io.spillway.tier.run.PressureRelief;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.TargetCircuitBreaker;
import io.spillway.tier.targets.Targets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Releases local copies and then backs up the namespace, on one thread for each target. The scan waits for the result
 * unless the target hangs; a later scan then does the rest.
 */
public final class ReleaseWorkers {
    private static final Logger LOG = LoggerFactory.getLogger(ReleaseWorkers.class);

    private final Targets targets;
    private final Releaser releaser;
    private final PressureRelief relief;
    private final BackupMaker backups;
    private final TargetCircuitBreaker breaker;
    private final Runnable wakeEngine;
    /** One release slot per target. */
    private final Map<String, ConcurrencyLimit> releaseLimitsByTarget = new ConcurrentHashMap<>();
    private final Map<String, ConcurrencyLimit> backingUp = new ConcurrentHashMap<>();
    /** The targets that still need a namespace backup. */
    private final Set<String> pendingBackups = ConcurrentHashMap.newKeySet();
    private final Set<Thread> runningThreads = ConcurrentHashMap.newKeySet();
    private final ThreadFactory threads = Thread.ofPlatform().daemon().name("releases-", 0).factory();
    private volatile boolean closed;

    /** @param wakeEngine called when a skipped target responds again */
    public ReleaseWorkers(Targets targets, Releaser releaser, PressureRelief relief, BackupMaker backups,
            TargetCircuitBreaker breaker, Runnable wakeEngine) {
        this.targets = targets;
        this.releaser = releaser;
        this.relief = relief;
        this.backups = backups;
        this.breaker = breaker;
        this.wakeEngine = wakeEngine;
    }

    /** Releases as many intents as possible. Those of a stalled target count as waiting. */
    ReleaseCount release(ContainerRef container, String target, List<Intent> due) throws InterruptedException {
        var count = new AtomicReference<>(new ReleaseCount(0, 0, due.size(), 0));
        runInSlot(target, releaseLimitsByTarget, slot -> {
            ReleaseCount done = releaser.release(container, target, due, slot::recordProgress);
            count.set(done);
            if (done.backups() > 0) {
                pendingBackups.add(target);
            }
            relief.recordRelease(localBytes(due) / due.size() * done.released());
            return (long) done.released() + done.revoked() + done.backups();
        });
        return count.get();
    }

    private static long localBytes(List<Intent> intents) {
        return intents.stream()
                .filter(intent -> intent.movement() instanceof Movement.Tier tier && tier.from().isEmpty())
                .mapToLong(intent -> intent.generation().length()).sum();
    }

    /**
     * Makes the pending namespace backups. A failed one is retried after a later scan; released objects can be restored
     * without it.
     */
    void backUpNamespace() throws InterruptedException {
        for (String target : pendingBackups) {
            runInSlot(target, backingUp, _ -> backUpNamespace(target) ? 1 : 0);
        }
    }

    private boolean backUpNamespace(String targetName) {
        Optional<Target> target = targets.find(targetName).filter(breaker::admits);
        if (target.isEmpty()) {
            return false;
        }
        try {
            pendingBackups.remove(targetName);
            Backup _ = backups.backUpNamespace(target.get());
            return true;
        } catch (CloudException e) {
            pendingBackups.add(targetName);
            breaker.recordFailure(target.get(), e);
            LOG.warn("the namespace could not be backed up to target {}: {}", targetName, e.getMessage());
        } catch (IOException | ObjectStoreException e) {
            pendingBackups.add(targetName);
            LOG.warn("the namespace could not be backed up to target {}: {}", targetName, e.getMessage());
        }
        return false;
    }

    /** Runs work in the target's slot unless it is busy, and waits until the work ends or stalls. */
    private void runInSlot(String target, Map<String, ConcurrencyLimit> slots, ToLongFunction<ConcurrencyLimit> work)
            throws InterruptedException {
        ConcurrencyLimit slot = slots.computeIfAbsent(target, _ -> new ConcurrencyLimit(1, System::nanoTime));
        if (closed || !slot.tryAcquire(Duration.ZERO)) {
            return;
        }
        Thread thread = threads.newThread(() -> {
            long done = 0;
            try {
                done = work.applyAsLong(slot);
            } catch (RuntimeException e) {
                LOG.error("releases to target {} failed because of an internal error", target, e);
            } finally {
                runningThreads.remove(Thread.currentThread());
                if (slot.release(done)) {
                    wakeEngine.run();
                }
            }
        });
        runningThreads.add(thread);
        thread.start();
        boolean _ = slot.awaitIdleUnlessStalled();
    }

    /** Returns whether releases to any target have stalled. */
    boolean isStalled() {
        return releaseLimitsByTarget.values().stream().anyMatch(ConcurrencyLimit::isStalled);
    }

    /** Returns whether releases to this target have stalled. */
    boolean isStalled(String target) {
        ConcurrencyLimit slot = releaseLimitsByTarget.get(target);
        return slot != null && slot.isStalled();
    }

    /** Starts no more work, and interrupts the running threads. */
    void stop() {
        closed = true;
        runningThreads.forEach(Thread::interrupt);
    }

    /** Waits until no work runs. Returns false on a timeout. */
    boolean awaitIdle(Duration limit) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        for (Map<String, ConcurrencyLimit> slots : List.of(releaseLimitsByTarget, backingUp)) {
            for (ConcurrencyLimit slot : slots.values()) {
                if (!slot.awaitIdle(Duration.ofNanos(Math.max(0, end - System.nanoTime())))) {
                    return false;
                }
            }
        }
        return true;
    }
}
