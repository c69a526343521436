package io.spillway.tier.schedule;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Committed;
import io.spillway.tier.move.Committer;
import io.spillway.tier.release.ReleaseCount;
import io.spillway.tier.run.PolicyGate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One scan of open intents: starts the moves that can run, releases what is due, and counts what remains. */
final class IntentScan implements OpenIntents.Visitor {
    /** A release batch has this many intents, plus the rest of its last pack. */
    private static final int RELEASE_BATCH_SIZE = 4096;
    /** A closed window or exhausted budget is noticed within this time. */
    private static final Duration DECISION_CACHE_TTL = Duration.ofMillis(50);
    private static final Logger LOG = LoggerFactory.getLogger(IntentScan.class);

    private final MoveWorkers workers;
    private final MoveBatcher batcher;
    private final ReleaseWorkers releases;
    private final Committer committer;
    private final PolicyGate gate;
    private final IdleContainers idle;
    private final Set<String> paused;
    private final PendingRestores restores;
    private final Function<Cause, Instant> dueAt;
    private final long endNanos;
    private final Predicate<Intent> isAwaited;
    private final Map<ReleaseGroup, List<Intent>> dueReleases = new HashMap<>();
    /** The last decision is cached, because thousands of consecutive intents share a rule and target. */
    private @Nullable CachedDecision lastDecision;
    private long moving;
    private long unreadable;
    private ReleaseCount released = new ReleaseCount(0, 0, 0, 0);

    /** Releases out of one target, grouped by whether the caller waits for them. */
    private record ReleaseGroup(String target, boolean awaited) {}

    /** A cached decision on whether intents of one cause and movement must wait. */
    private record CachedDecision(Cause cause, Movement movement, boolean waits, long since) {}

    /**
     * Prepares a scan.
     *
     * @param isAwaited selects the intents that count as remaining work
     * @param paused the targets whose evacuation is paused
     * @param dueAt gives the time at which a cause's releases are judged
     * @param limit how long the scan may start new work
     */
    IntentScan(MoveWorkers workers, MoveBatcher batcher, ReleaseWorkers releases, Committer committer,
            IdleContainers idle,
            PendingRestores restores, Set<String> paused, Function<Cause, Instant> dueAt, Predicate<Intent> isAwaited,
            Duration limit) {
        this.isAwaited = isAwaited;
        this.restores = restores;
        this.workers = workers;
        this.batcher = batcher;
        this.releases = releases;
        this.committer = committer;
        this.gate = committer.gate();
        this.idle = idle;
        this.paused = paused;
        this.dueAt = dueAt;
        this.endNanos = System.nanoTime() + limit.toNanos();
    }

    /** Returns the unfinished work that the scan saw; some may have finished since. */
    RemainingWork remainingWork() {
        return new RemainingWork(moving, released, unreadable);
    }

    /**
     * The unfinished work that a scan saw.
     *
     * @param moving the number of runnable intents
     * @param unreadable the number of unreadable containers
     */
    record RemainingWork(long moving, ReleaseCount releases, long unreadable) {
        boolean isEmpty() {
            return moving == 0 && releases.waiting() == 0 && releases.revoked() == 0 && unreadable == 0;
        }
    }

    @Override
    public boolean shouldContinue() {
        return System.nanoTime() - endNanos < 0;
    }

    @Override
    public boolean shouldSkip(ContainerRef container) {
        if (idle.isIdle(container, intent -> gate.blockedUntil(intent).isPresent() || isPaused(intent, paused))) {
            return true;
        }
        idle.beginScan(container);
        lastDecision = null;
        return false;
    }

    @Override
    public void visit(Intent intent) throws InterruptedException {
        switch (intent.state()) {
            case Committed committed -> {
                Instant due = committer.releaseDue(intent, committed);
                if (due.isAfter(dueAt.apply(intent.cause()))) {
                    idle.recordFutureRelease(intent.container(), due);
                } else {
                    idle.markActive(intent.container());
                    release(intent, committed);
                }
            }
            // spotless:off
            case TransitionState.Planned _, TransitionState.Uploading _, TransitionState.Uploaded _,
                    TransitionState.Verified _, TransitionState.Fetching _, TransitionState.Fetched _ -> {
                // An intent that waits for its window is not counted. A later scan finds it again.
                if (mustWait(intent)) {
                    return;
                }
                if (isPaused(intent, paused)) {
                    idle.recordWaiting(intent);
                    return;
                }
                idle.markActive(intent.container());
                if (restores.isDeferred(intent)) {
                    return;
                }
                moving += restores.mayTakeLong(intent) || !isAwaited.test(intent) ? 0 : 1;
                Optional<List<Intent>> batch = batcher.add(intent);
                if (batch.isPresent()) {
                    start(batch.get());
                }
            }
            // spotless:on
            case TransitionState.Released _,TransitionState.Recalled _,TransitionState.Abandoned _ -> {
            }
        }
    }

    @Override
    public void onFutureRelease(ContainerRef container, Instant due) {
        idle.recordFutureRelease(container, due);
    }

    private boolean mustWait(Intent intent) {
        if (!(intent.state() instanceof TransitionState.Planned && intent.cause() instanceof Cause.ByRule)) {
            return checkGate(intent);
        }
        CachedDecision last = lastDecision;
        long now = System.nanoTime();
        if (last == null || now - last.since > DECISION_CACHE_TTL.toNanos() || !last.cause.equals(intent.cause())
                || !last.movement.equals(intent.movement())) {
            last = new CachedDecision(intent.cause(), intent.movement(), checkGate(intent), now);
            lastDecision = last;
        }
        return last.waits;
    }

    private boolean checkGate(Intent intent) {
        boolean waits = gate.blockedUntil(intent).isPresent();
        if (waits) {
            idle.recordWaiting(intent);
        }
        return waits;
    }

    /** Whether the intent belongs to the evacuation of one of the {@code paused} targets. */
    static boolean isPaused(Intent intent, Set<String> paused) {
        return !paused.isEmpty() && intent.cause() instanceof Cause.ByRequest
                && intent.movement() instanceof Movement.Tier tier && tier.from()
                        .filter(from -> TargetRecords.members(from).stream().anyMatch(paused::contains)).isPresent();
    }

    private void startPartialBatches() throws InterruptedException {
        for (List<Intent> batch : batcher.drainPartialBatches()) {
            start(batch);
        }
    }

    private void start(List<Intent> batch) throws InterruptedException {
        workers.start(batch, Duration.ofNanos(Math.max(0, endNanos - System.nanoTime())));
    }

    @Override
    public void onContainerEnd(ContainerRef container, boolean whole) throws InterruptedException {
        if (whole) {
            idle.endScan(container);
        }
        startPartialBatches();
        for (Map.Entry<ReleaseGroup, List<Intent>> group : dueReleases.entrySet()) {
            if (!group.getValue().isEmpty()) {
                release(container, group.getKey(), group.getValue());
            }
        }
        dueReleases.clear();
    }

    @Override
    public void onUnreadable(ContainerRef container, ObjectStoreException reason) throws InterruptedException {
        unreadable++;
        dueReleases.clear();
        startPartialBatches();
        LOG.warn("the open intents of bucket {} cannot be read: {}", container, reason.getMessage());
    }

    private void release(Intent intent, Committed committed) throws InterruptedException {
        ReleaseGroup group = new ReleaseGroup(committed.remote().target(), isAwaited.test(intent));
        List<Intent> intents = dueReleases.computeIfAbsent(group, _ -> new ArrayList<>());
        // Never split a pack between batches, or it would be verified twice.
        if (intents.size() >= RELEASE_BATCH_SIZE && !((Committed) intents.getLast().state()).remote()
                .equals(committed.remote())) {
            release(intent.container(), group, intents);
            intents.clear();
        }
        intents.add(intent);
    }

    private void release(ContainerRef container, ReleaseGroup group, List<Intent> intents) throws InterruptedException {
        ReleaseCount count = releases.release(container, group.target(), List.copyOf(intents));
        released = group.awaited() ? released.plus(count) : released;
    }
}
