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
    public static final int MOST = 10_000;

    private final ToLongFunction<ContainerRef> plans;
    private final InstantSource time;
    /** The last scan of each idle container. */
    private final Map<ContainerRef, Look> looks = new HashMap<>();

    /** @param plans returns a container's count of planning calls */
    public IdleContainers(ToLongFunction<ContainerRef> plans, InstantSource time) {
        this.plans = plans;
        this.time = time;
    }

    /** Intents with the same cause and movement wait for the same condition. */
    private record Way(Cause cause, Movement movement) {}

    /** The result of one pass over a container, which may span several scans. */
    private static final class Look {
        private final long plans;
        /** One representative waiting intent per group. */
        private final Map<Way, Intent> waiting = new HashMap<>();
        private Instant release = Instant.MAX;
        private boolean whole;
        /** Whether this round has seen the container; it is not seen once all its intents are closed. */
        private boolean met = true;

        Look(long plans) {
            this.plans = plans;
        }
    }

    /** Returns whether the container is still idle. */
    public boolean contains(ContainerRef container, Predicate<Intent> waits) {
        Look look = looks.get(container);
        if (look == null) {
            return false;
        }
        look.met = true;
        return look.whole && look.plans == plans.applyAsLong(container)
                && time.instant().isBefore(look.release) && look.waiting.values().stream().allMatch(waits);
    }

    /** Records that a scan of the container starts at its first intent. */
    public void lookBegins(ContainerRef container) {
        looks.remove(container);
        if (looks.size() < MOST) {
            looks.put(container, new Look(plans.applyAsLong(container)));
        }
    }

    void waits(Intent intent) {
        Look look = looks.get(intent.container());
        if (look != null) {
            look.waiting.putIfAbsent(new Way(intent.cause(), intent.movement()), intent);
        }
    }

    public void releasedLater(ContainerRef container, Instant due) {
        Look look = looks.get(container);
        if (look != null && due.isBefore(look.release)) {
            look.release = due;
        }
    }

    /** Records that the container has runnable work. */
    public void works(ContainerRef container) {
        looks.remove(container);
    }

    public void lookEnds(ContainerRef container) {
        Look look = looks.get(container);
        if (look != null) {
            look.whole = true;
        }
    }

    /** Drops the containers that this round has not seen. */
    public void roundEnds() {
        looks.values().removeIf(look -> !look.met);
        looks.values().forEach(look -> look.met = false);
    }
}
