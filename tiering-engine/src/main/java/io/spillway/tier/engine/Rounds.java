package io.spillway.tier.engine;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Predicate;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.tier.move.Progress;
import io.spillway.tier.release.ReleaseCount;

/**
 * The rounds over all open work: the engine's own, and those of whoever waits for its end. They take turns, since a walk
 * starts what can be driven and releases what is due.
 */
final class Rounds {
    /** A container whose work all waits is read again after this time at most, where there are several nodes. */
    private static final Duration QUIET_AMONG_NODES = Duration.ofMinutes(10);

    /** Between the first passes of a waiting run; small moves are over by then. Each later pause is twice as long. */
    private static final Duration BETWEEN_PASSES = Duration.ofMillis(5);
    private static final Duration LONGEST_BETWEEN_PASSES = Duration.ofSeconds(2);
    /** A walk over a large backlog ends then and begins anew, so that a waiting run and new releases get their turn. */
    private static final Duration LONGEST_PASS = Duration.ofSeconds(10);

    /** So long does new work in other buckets wait for a large backlog. */
    private static final Duration LOOK_AROUND = Duration.ofMinutes(1);

    /** Intents that are read at a time. */
    private static final int EARLY_RELEASES = 1000;

    private final TieringPorts ports;
    private final EngineParts parts;
    private final RunningMoves drives;
    private final Releases releases;
    private final ReentrantLock walking = new ReentrantLock();
    private final QuietContainers quiet;
    private volatile boolean closed;

    /** @param wake has the next round begin at once */
    Rounds(TieringPorts ports, EngineParts parts, EngineSettings settings, Runnable wake) {
        this.ports = ports;
        this.parts = parts;
        this.drives = new RunningMoves(settings.parallelMoves(), this::drive, wake);
        this.releases = new Releases(ports.targets(), parts, wake);
        this.quiet = none();
    }

    private QuietContainers none() {
        // Other nodes plan moves too, for writes with a storage class, and this node's journal does not count those.
        InstantSource time = ports.directory().time();
        return new QuietContainers(container -> parts.journal().plans(container)
                + (ports.node().turn().place().isPresent() ? time.millis() / QUIET_AMONG_NODES.toMillis() : 0), time);
    }

    /** Begins nothing more. */
    void end() {
        closed = true;
        releases.end();
    }

    /** Waits for what is under way. */
    boolean awaitQuiet(Duration limit) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        return drives.awaitQuiet(limit)
                && releases.awaitQuiet(Duration.ofNanos(Math.max(0, end - System.nanoTime())));
    }

    /** Rounds over all open work, each in as many walks as it takes, so that waiting runs get their turn between them. */
    void run() throws ObjectStoreException, InterruptedException {
        do {
            walkAll();
        } while (!closed && (drives.roundIsOver() || parts.evacuator().plan()));
    }

    private void walkAll() throws ObjectStoreException, InterruptedException {
        var round = new OpenWork.Round();
        drives.roundBegins();
        long lookedAround = System.nanoTime();
        while (!round.isOver() && !closed && !drives.roundIsOver()) {
            if (System.nanoTime() - lookedAround >= LOOK_AROUND.toNanos()) {
                round.lookAround();
                lookedAround = System.nanoTime();
            }
            Instant now = ports.directory().time().instant();
            pass(round, quiet, _ -> now, _ -> true, LONGEST_PASS)
                    .ifPresent(walked -> round.stopped(walked.stopped()));
        }
        if (round.isOver()) {
            quiet.roundEnds();
        }
    }

    /** As {@link TieringEngine#releaseEarly}. */
    void releaseEarly(ContainerRef container, String prefix) throws ObjectStoreException, InterruptedException {
        List<Intent> page = ports.directory().transitions().open(container, Optional.empty(), EARLY_RELEASES);
        while (!page.isEmpty() && !closed) {
            Map<String, List<Intent>> byTarget = new TreeMap<>();
            for (Intent intent : page) {
                if (intent.state() instanceof TransitionState.Committed committed
                        && intent.movement() instanceof Movement.Tier tier && tier.from().isEmpty()
                        && intent.generation().key().value().startsWith(prefix)) {
                    byTarget.computeIfAbsent(committed.remote().target(), _ -> new ArrayList<>()).add(intent);
                }
            }
            for (Map.Entry<String, List<Intent>> due : byTarget.entrySet()) {
                ReleaseCount _ = releases.release(container, due.getKey(), due.getValue());
            }
            page = ports.directory().transitions().open(container, Optional.of(page.getLast().id()), EARLY_RELEASES);
        }
        releases.backUpNamespace();
    }

    /** As {@link TieringEngine#settle}. */
    boolean settle(String policy, Instant instant, Duration limit)
            throws ObjectStoreException, InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        Duration pause = BETWEEN_PASSES;
        var round = new OpenWork.Round();
        boolean nothing = true;
        while (true) {
            Optional<Walked> walked = pass(round, none(), dueAt(policy, instant),
                    intent -> intent.cause() instanceof Cause.ByRule rule ? isOf(rule, policy) : !isHeldUp(intent),
                    Duration.ofNanos(Math.max(0, end - System.nanoTime())));
            if (walked.isPresent()) {
                round.stopped(walked.get().stopped());
                nothing &= walked.get().left().nothing();
            }
            if (round.isOver() && nothing) {
                return true;
            }
            if (System.nanoTime() - end >= 0 || closed) {
                return false;
            }
            if (round.isOver()) {
                round = new OpenWork.Round();
                nothing = true;
                TimeUnit.MILLISECONDS.sleep(pause.toMillis());
                pause = pause.compareTo(LONGEST_BETWEEN_PASSES) < 0
                        ? pause.multipliedBy(2)
                        : LONGEST_BETWEEN_PASSES;
            }
        }
    }

    /**
     * A walk that is over.
     *
     * @param stopped where its time was over; empty if it met all open work
     */
    private record Walked(Optional<OpenWork.Position> stopped, Pass.Left left) {}

    /** The next walk of a round, when it is this thread's turn within the limit; empty if it never was. */
    private Optional<Walked> pass(OpenWork.Round round, QuietContainers quiet, Function<Cause, Instant> dueAt,
            Predicate<Intent> awaited, Duration limit) throws ObjectStoreException, InterruptedException {
        if (!walking.tryLock(limit.toNanos(), TimeUnit.NANOSECONDS)) {
            return Optional.empty();
        }
        Walked walked;
        try {
            Duration most = limit.compareTo(LONGEST_PASS) < 0 ? limit : LONGEST_PASS;
            drives.walkBegins();
            parts.moves().passBegins();
            if (round.at().equals(OpenWork.Position.START)) {
                parts.resting().roundBegins();
                parts.jobs().look();
            }
            var pass = new Pass(drives, new Loads(parts.moves()::limits, parts.moves()::packs), releases,
                    parts.gate(), quiet, parts.resting(), parts.evacuator().paused(), dueAt, awaited, most);
            walked = new Walked(new OpenWork(ports.directory().transitions()).walk(pass, round), pass.left());
        } finally {
            walking.unlock();
        }
        releases.backUpNamespace();
        return Optional.of(walked);
    }

    private Progress drive(List<Intent> load, Runnable partDone) {
        return switch (load.getFirst().movement()) {
            case Movement.Tier _ -> {
                parts.clients().await(load.size() > 1,
                        load.stream().mapToLong(intent -> intent.generation().length()).sum(), partDone, () -> closed);
                // Meanwhile its window may have closed, its budget be used up, or its evacuation paused.
                yield parts.gate().waits(load.getFirst()).isPresent()
                        || Pass.isPaused(load.getFirst(), parts.evacuator().paused())
                                ? new Progress.Waiting("its time is over for now")
                                : parts.moves().drive(load);
            }
            case Movement.Recall(String from) -> parts.recalls().drive(from, load, partDone);
        };
    }

    /** Whether some moves or releases make no headway, which large objects do not either. */
    boolean standStill() {
        return drives.standStill() || releases.standStill();
    }

    /** Whether a target that does not answer keeps it waiting, so that nobody else waits for it. */
    private boolean isHeldUp(Intent intent) {
        return drives.standStill(intent) || switch (intent.movement()) {
            case Movement.Tier tier ->
                parts.breaker().pauses(tier.target()) || releases.standStill(tier.target())
                        || tier.from().filter(parts.breaker()::pauses).isPresent();
            case Movement.Recall(String from) -> parts.breaker().pauses(from);
        };
    }

    private Function<Cause, Instant> dueAt(String policy, Instant instant) {
        Instant now = ports.directory().time().instant();
        Instant later = instant.isAfter(now) ? instant : now;
        return cause -> cause instanceof Cause.ByRule rule && isOf(rule, policy) ? later : now;
    }

    /** The lifecycles of buckets run together, under the name that theirs begin with. */
    private static boolean isOf(Cause.ByRule rule, String policy) {
        return rule.policy().equals(policy) || rule.policy().startsWith(policy + ":");
    }
}
