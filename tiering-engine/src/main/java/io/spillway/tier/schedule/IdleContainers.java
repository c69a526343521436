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
 * Containers in which all open work waits: for a window, a budget, or the time of a release. That may be millions of intents, too many
 * to be read in every round. So such a container is read again when the first of them need not wait any more, or when something new was
 * planned there. For one thread at a time.
 */
public final class IdleContainers {
    /** When there are so many, the others are read in every round, until one of these has work or is gone. */
    public static final int MOST = 10_000;

    private final ToLongFunction<ContainerRef> plans;
    private final InstantSource time;
    /** Of containers without work. */
    private final Map<ContainerRef, Look> looks = new HashMap<>();

    /**
     * Begins with none.
     *
     * @param plans how often something was planned in a container
     */
    public IdleContainers(ToLongFunction<ContainerRef> plans, InstantSource time) {
        this.plans = plans;
        this.time = time;
    }

    /** What one rule or request moves in one way waits for the same. */
    private record Way(Cause cause, Movement movement) {}

    /** What was found at the last look, which may take several scans. */
    private static final class Look {
        private final long plans;
        /** One for all of its way: as many as there are runs of rules that have planned something here. */
        private final Map<Way, Intent> waiting = new HashMap<>();
        private Instant release = Instant.MAX;
        private boolean whole;
        /** Whether the container was met since the last round ended; it is not when all its work is done. */
        private boolean met = true;

        Look(long plans) {
            this.plans = plans;
        }
    }

    /** Whether everything there waits as it did at the last look. */
    public boolean contains(ContainerRef container, Predicate<Intent> waits) {
        Look look = looks.get(container);
        if (look == null) {
            return false;
        }
        look.met = true;
        return look.whole && look.plans == plans.applyAsLong(container)
                && time.instant().isBefore(look.release) && look.waiting.values().stream().allMatch(waits);
    }

    /** All intents of the container are met from now on. */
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

    /** There is something to do, now or in any round. */
    public void works(ContainerRef container) {
        looks.remove(container);
    }

    public void lookEnds(ContainerRef container) {
        Look look = looks.get(container);
        if (look != null) {
            look.whole = true;
        }
    }

    /** All containers with open work were met. */
    public void roundEnds() {
        looks.values().removeIf(look -> !look.met);
        looks.values().forEach(look -> look.met = false);
    }
}
