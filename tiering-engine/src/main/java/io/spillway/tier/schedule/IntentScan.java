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
import io.spillway.tier.release.ReleaseCount;
import io.spillway.tier.run.PolicyGate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One scan of open intents: starts the moves that can run, releases what is due, and counts what remains. */
final class IntentScan implements OpenIntents.Visitor {
    /** A release batch has this many intents, plus the rest of its last pack. */
    private static final int BATCH = 4096;
    /** A closed window or exhausted budget is noticed within this time. */
    private static final Duration ASKED_AGAIN = Duration.ofMillis(50);
    private static final Logger LOG = LoggerFactory.getLogger(IntentScan.class);

    private final MoveWorkers workers;
    private final MoveBatcher batcher;
    private final ReleaseWorkers releases;
    private final PolicyGate gate;
    private final IdleContainers idle;
    private final Set<String> paused;
    private final PendingRestores restores;
    private final Function<Cause, Instant> dueAt;
    private final long endNanos;
    private final Predicate<Intent> awaited;
    private final Map<ReleaseGroup, List<Intent>> due = new HashMap<>();
    /** The last decision is cached, because thousands of consecutive intents share a rule and target. */
    private @Nullable Waiting waiting;
    private long moving;
    private long unreadable;
    private ReleaseCount released = new ReleaseCount(0, 0, 0, 0);

    /** Releases out of one target, grouped by whether the caller waits for them. */
    private record ReleaseGroup(String target, boolean awaited) {}

    /** A cached decision on whether intents of one cause and movement must wait. */
    private record Waiting(Cause cause, Movement movement, boolean waits, long since) {}

    /**
     * Prepares a scan.
     *
     * @param awaited selects the intents that count as remaining work
     * @param paused the targets whose evacuation is paused
     * @param dueAt gives the time at which a cause's releases are judged
     * @param limit how long the scan may start new work
     */
    IntentScan(MoveWorkers workers, MoveBatcher batcher, ReleaseWorkers releases, PolicyGate gate, IdleContainers idle,
            PendingRestores restores, Set<String> paused, Function<Cause, Instant> dueAt, Predicate<Intent> awaited,
            Duration limit) {
        this.awaited = awaited;
        this.restores = restores;
        this.workers = workers;
        this.batcher = batcher;
        this.releases = releases;
        this.gate = gate;
        this.idle = idle;
        this.paused = paused;
        this.dueAt = dueAt;
        this.endNanos = System.nanoTime() + limit.toNanos();
    }

    /** Returns the unfinished work that the scan saw; some may have finished since. */
    Left left() {
        return new Left(moving, released, unreadable);
    }

    /**
     * The unfinished work that a scan saw.
     *
     * @param moving the number of runnable intents
     * @param unreadable the number of unreadable containers
     */
    record Left(long moving, ReleaseCount releases, long unreadable) {
        boolean nothing() {
            return moving == 0 && releases.waiting() == 0 && releases.revoked() == 0 && unreadable == 0;
        }
    }

    @Override
    public boolean goesOn() {
        return System.nanoTime() - endNanos < 0;
    }

    @Override
    public boolean passesOver(ContainerRef container) {
        if (idle.contains(container, intent -> gate.waits(intent).isPresent() || isPaused(intent, paused))) {
            return true;
        }
        idle.lookBegins(container);
        waiting = null;
        return false;
    }

    @Override
    public void intent(Intent intent) throws InterruptedException {
        switch (intent.state()) {
            case Committed committed -> {
                if (committed.releaseDue().isAfter(dueAt.apply(intent.cause()))) {
                    idle.releasedLater(intent.container(), committed.releaseDue());
                } else {
                    idle.works(intent.container());
                    release(intent, committed);
                }
            }
            case TransitionState.Planned _,TransitionState.Uploading _,TransitionState.Uploaded _,TransitionState.Verified _,TransitionState.Fetching _,TransitionState.Fetched _ -> {
                // An intent that waits for its window is not counted. A later scan finds it again.
                if (waits(intent)) {
                    return;
                }
                if (isPaused(intent, paused)) {
                    idle.waits(intent);
                    return;
                }
                idle.works(intent.container());
                if (restores.rests(intent)) {
                    return;
                }
                moving += restores.mayTakeLong(intent) || !awaited.test(intent) ? 0 : 1;
                Optional<List<Intent>> batch = batcher.add(intent);
                if (batch.isPresent()) {
                    start(batch.get());
                }
            }
            case TransitionState.Released _,TransitionState.Recalled _,TransitionState.Abandoned _ -> {
            }
        }
    }

    @Override
    public void releaseWaits(ContainerRef container, Instant due) {
        idle.releasedLater(container, due);
    }

    private boolean waits(Intent intent) {
        if (!(intent.state() instanceof TransitionState.Planned && intent.cause() instanceof Cause.ByRule)) {
            return asked(intent);
        }
        Waiting last = waiting;
        long now = System.nanoTime();
        if (last == null || now - last.since > ASKED_AGAIN.toNanos() || !last.cause.equals(intent.cause())
                || !last.movement.equals(intent.movement())) {
            last = new Waiting(intent.cause(), intent.movement(), asked(intent), now);
            waiting = last;
        }
        return last.waits;
    }

    private boolean asked(Intent intent) {
        boolean waits = gate.waits(intent).isPresent();
        if (waits) {
            idle.waits(intent);
        }
        return waits;
    }

    /** Whether the intent belongs to the evacuation of one of the {@code paused} targets. */
    static boolean isPaused(Intent intent, Set<String> paused) {
        return !paused.isEmpty() && intent.cause() instanceof Cause.ByRequest
                && intent.movement() instanceof Movement.Tier tier && tier.from()
                        .filter(from -> TargetRecords.members(from).stream().anyMatch(paused::contains)).isPresent();
    }

    private void startRest() throws InterruptedException {
        for (List<Intent> batch : batcher.rest()) {
            start(batch);
        }
    }

    private void start(List<Intent> batch) throws InterruptedException {
        workers.start(batch, Duration.ofNanos(Math.max(0, endNanos - System.nanoTime())));
    }

    @Override
    public void endOf(ContainerRef container, boolean whole) throws InterruptedException {
        if (whole) {
            idle.lookEnds(container);
        }
        startRest();
        for (Map.Entry<ReleaseGroup, List<Intent>> group : due.entrySet()) {
            if (!group.getValue().isEmpty()) {
                release(container, group.getKey(), group.getValue());
            }
        }
        due.clear();
    }

    @Override
    public void unreadable(ContainerRef container, ObjectStoreException reason) throws InterruptedException {
        unreadable++;
        due.clear();
        startRest();
        LOG.warn("the open intents of bucket {} cannot be read: {}", container, reason.getMessage());
    }

    private void release(Intent intent, Committed committed) throws InterruptedException {
        ReleaseGroup group = new ReleaseGroup(committed.remote().target(), awaited.test(intent));
        List<Intent> intents = due.computeIfAbsent(group, _ -> new ArrayList<>());
        // Never split a pack between batches, or it would be verified twice.
        if (intents.size() >= BATCH && !((Committed) intents.getLast().state()).remote().equals(committed.remote())) {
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
