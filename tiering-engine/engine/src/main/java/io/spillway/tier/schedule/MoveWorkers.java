package io.spillway.tier.schedule;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;

import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.tier.move.MoveResult;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a bounded number of moves on each route, and never one intent twice. The scan blocks here until a slot is free,
 * but skips a target that hangs.
 */
final class MoveWorkers {
    private static final Logger LOG = LoggerFactory.getLogger(MoveWorkers.class);

    /** Throughput measurement counts each request as this many extra bytes. */
    private static final long REQUEST_COST_BYTES = 64 << 10;
    /** After a stalled target is skipped, the others get this long before the round restarts. */
    private static final Duration ROUND_RESTART_DELAY = Duration.ofMinutes(1);

    private final int maxPerRoute;
    private final Map<Route, ConcurrencyLimit> limitsByRoute = new ConcurrentHashMap<>();
    private volatile boolean skippedTarget;
    /** When the first batch started after a target was skipped. */
    private volatile OptionalLong firstStartAfterSkip = OptionalLong.empty();
    private final Set<IntentId> runningIntents = ConcurrentHashMap.newKeySet();
    /** The intents that were running when the scan began, whose rows it may read in a stale state. */
    private volatile Set<IntentId> runningAtScanStart = Set.of();
    private final ToIntFunction<List<Intent>> toFillLine;
    /** Holds a permit once the last running batch has completed. */
    private final Semaphore drainedSignal = new Semaphore(0);
    private final BatchMover mover;
    private final Runnable wakeEngine;
    private final Executor movers;

    /** Moves one batch, blocking until it ends. */
    @FunctionalInterface
    interface BatchMover {
        /** @param partDone called after each part, so that a long batch is not mistaken for a stall */
        MoveResult move(List<Intent> batch, Runnable partDone);
    }

    /**
     * A source and a destination, each a target or, if empty, the local volumes. Either may hang. Protection copies get
     * separate routes, so that they never wait for bulk work.
     */
    private record Route(Optional<String> from, Optional<String> to, boolean protects) {
        static Route of(Intent intent) {
            return switch (intent.movement()) {
                case Movement.Tier tier -> new Route(tier.from(), Optional.of(tier.target()),
                        intent.cause().isRequest(Intent.Cause.ByRequest.PROTECT));
                case Movement.Recall(String from) -> new Route(Optional.of(from), Optional.empty(), false);
            };
        }
    }

    /**
     * @param maxPerRoute the maximum concurrent batches per route
     * @param wakeEngine called when a skipped route has a free slot
     */
    MoveWorkers(int maxPerRoute, Executor movers, ToIntFunction<List<Intent>> toFillLine, BatchMover mover,
            Runnable wakeEngine) {
        this.toFillLine = toFillLine;
        this.maxPerRoute = maxPerRoute;
        this.movers = movers;
        this.mover = mover;
        this.wakeEngine = wakeEngine;
    }

    void beginRound() {
        skippedTarget = false;
        firstStartAfterSkip = OptionalLong.empty();
    }

    /** Returns whether the round should restart to retry a skipped target, now that the others have had their time. */
    boolean shouldRestartRound() {
        return firstStartAfterSkip.isPresent()
                && System.nanoTime() - firstStartAfterSkip.getAsLong() >= ROUND_RESTART_DELAY.toNanos();
    }

    /** Must be called before a scan reads any intent. */
    void beginScan() {
        runningAtScanStart = Set.copyOf(runningIntents);
    }

    /** Starts a batch if a slot frees up in time, leaving out intents that are running or were when the scan began. */
    void start(List<Intent> batch, Duration limit) throws InterruptedException {
        if (batch.stream().allMatch(intent -> runningIntents.contains(intent.id())
                || runningAtScanStart.contains(intent.id()))) {
            return;
        }
        ConcurrencyLimit target = limitsByRoute.computeIfAbsent(Route.of(batch.getFirst()),
                _ -> new ConcurrencyLimit(maxPerRoute, System::nanoTime));
        target.setLineConcurrency(toFillLine.applyAsInt(batch));
        if (!target.tryAcquire(limit)) {
            skippedTarget |= target.isFullAndStalled();
            return;
        }
        List<Intent> free = batch.stream()
                .filter(intent -> !runningAtScanStart.contains(intent.id()) && runningIntents.add(intent.id()))
                .toList();
        if (free.isEmpty()) {
            boolean _ = target.release(0);
            return;
        }
        if (skippedTarget && firstStartAfterSkip.isEmpty()) {
            firstStartAfterSkip = OptionalLong.of(System.nanoTime());
        }
        movers.execute(() -> run(free, target));
    }

    /** Returns whether any route has stalled. */
    boolean isStalled() {
        return limitsByRoute.values().stream().anyMatch(ConcurrencyLimit::isStalled);
    }

    /** Returns whether the intent's route has stalled. */
    boolean isStalled(Intent intent) {
        ConcurrencyLimit route = limitsByRoute.get(Route.of(intent));
        return route != null && route.isStalled();
    }

    /** Waits until no batch runs, or the timeout ends. None may be started meanwhile. */
    boolean awaitIdle(Duration limit) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        for (ConcurrencyLimit target : limitsByRoute.values()) {
            if (!target.awaitIdle(Duration.ofNanos(Math.max(0, end - System.nanoTime())))) {
                return false;
            }
        }
        return true;
    }

    /** Sleeps, but returns true as soon as all running batches have completed. */
    boolean awaitCompletion(Duration pause) throws InterruptedException {
        return drainedSignal.tryAcquire(pause.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void run(List<Intent> batch, ConcurrencyLimit target) {
        Intent first = batch.getFirst();
        long work = 0;
        try {
            switch (mover.move(batch, target::recordProgress)) {
                case MoveResult.Finished _ ->
                    work = REQUEST_COST_BYTES + batch.stream().mapToLong(intent -> intent.generation().length()).sum();
                case MoveResult.Dropped(String reason) ->
                    LOG.debug("{} of {} was dropped: {}", first.id(), first.generation().key(), reason);
                case MoveResult.Waiting(String reason) ->
                    LOG.debug("{} of {} waits: {}", first.id(), first.generation().key(), reason);
            }
        } catch (RuntimeException e) {
            LOG.error("moving {} failed because of an internal error; its intent {} stays open, as do {} others",
                    first.generation().key(),
                    first.id(), batch.size() - 1, e);
        } finally {
            batch.forEach(intent -> runningIntents.remove(intent.id()));
            if (work > 0 && runningIntents.isEmpty() && drainedSignal.availablePermits() == 0) {
                drainedSignal.release();
            }
            if (target.release(work)) {
                wakeEngine.run();
            }
        }
    }
}
