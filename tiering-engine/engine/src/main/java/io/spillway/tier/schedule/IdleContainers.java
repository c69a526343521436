package io.spillway.tier.schedule;

import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Movement;

/**
 * Tracks containers whose open intents all wait for a window, a budget or a release time. There may be millions, too
 * many to read every round, so such a container is rescanned only when one becomes ready or new work is planned. Not
 * thread-safe.
 */
public final class IdleContainers {
    /** Idle containers beyond this number are scanned in every round. */
    public static final int MAX_CONTAINERS = 10_000;

    private final ToLongFunction<ContainerRef> planCount;
    private final InstantSource time;
    /** The last scan of each idle container. */
    private final Map<ContainerRef, ScanState> scans = new HashMap<>();

    /** @param planCount returns a container's count of planning calls */
    public IdleContainers(ToLongFunction<ContainerRef> planCount, InstantSource time) {
        this.planCount = planCount;
        this.time = time;
    }

    /** Intents with the same cause and movement wait for the same condition. */
    private record WaitGroup(Cause cause, Movement movement) {}

    /** The result of one pass over a container, which may span several scans. */
    private static final class ScanState {
        private final long planCount;
        /** One representative waiting intent per group. */
        private final Map<WaitGroup, Intent> waiting = new HashMap<>();
        private Instant nextRelease = Instant.MAX;
        private boolean complete;
        /** Whether this round has seen the container; it is not seen once all its intents are closed. */
        private boolean seen = true;

        ScanState(long planCount) {
            this.planCount = planCount;
        }
    }

    /** Returns whether the container is still idle. */
    public boolean isIdle(ContainerRef container, Predicate<Intent> waits) {
        ScanState scan = scans.get(container);
        if (scan == null) {
            return false;
        }
        scan.seen = true;
        return scan.complete && scan.planCount == planCount.applyAsLong(container)
                && time.instant().isBefore(scan.nextRelease) && scan.waiting.values().stream().allMatch(waits);
    }

    /** Records that a scan of the container starts at its first intent. */
    public void beginScan(ContainerRef container) {
        scans.remove(container);
        if (scans.size() < MAX_CONTAINERS) {
            scans.put(container, new ScanState(planCount.applyAsLong(container)));
        }
    }

    void recordWaiting(Intent intent) {
        ScanState scan = scans.get(intent.container());
        if (scan != null) {
            scan.waiting.putIfAbsent(new WaitGroup(intent.cause(), intent.movement()), intent);
        }
    }

    public void recordFutureRelease(ContainerRef container, Instant due) {
        ScanState scan = scans.get(container);
        if (scan != null && due.isBefore(scan.nextRelease)) {
            scan.nextRelease = due;
        }
    }

    /** Records that the container has runnable work. */
    public void markActive(ContainerRef container) {
        scans.remove(container);
    }

    public void endScan(ContainerRef container) {
        ScanState scan = scans.get(container);
        if (scan != null) {
            scan.complete = true;
        }
    }

    /** Drops the containers that this round has not seen. */
    public void endRound() {
        scans.values().removeIf(scan -> !scan.seen);
        scans.values().forEach(scan -> scan.seen = false);
    }
}
