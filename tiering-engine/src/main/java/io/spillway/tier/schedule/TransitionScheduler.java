package io.spillway.tier.schedule;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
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
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.line.pace.Backoff;
import io.spillway.tier.evacuate.Evacuator;
import io.spillway.tier.journal.IntentJournal;
import io.spillway.tier.move.MovePipeline;
import io.spillway.tier.move.Progress;
import io.spillway.tier.pace.ClientsFirst;
import io.spillway.tier.recall.RecallJobs;
import io.spillway.tier.release.ReleaseCount;
import io.spillway.tier.run.PolicyGate;
import io.spillway.tier.target.TargetCircuitBreaker;

/**
 * Starts the moves, recalls and releases that the journal's open intents call for.
 *
 * <p>A <em>round</em> visits every open intent once. It consists of <em>scans</em> ({@link IntentScan}) of limited
 * duration, which hold one lock, so that the engine's own rounds and those of a waiting {@code policy run} alternate.
 * A scan groups intents into <em>batches</em> ({@link MoveBatcher}) for {@link MoveWorkers}, and hands due releases to
 * {@link ReleaseWorkers}.
 */
public final class TransitionScheduler {
    /** In a cluster, an idle container is rescanned at least this often. */
    private static final Duration MAX_IDLE_IN_CLUSTER = Duration.ofMinutes(10);

    /** The backoff between a waiting run's passes. It starts short, because small moves finish quickly. */
    private static final Backoff PAUSES = new Backoff(Duration.ofMillis(5), Duration.ofSeconds(2));
    /** A scan over a large backlog yields after this time, so that a waiting run and new releases get their turn. */
    private static final Duration MAX_SCAN = Duration.ofSeconds(10);

    /** New work in other buckets waits at most this long behind a large backlog. */
    private static final Duration FAIRNESS_INTERVAL = Duration.ofMinutes(1);

    private static final int EARLY_RELEASES = 1000;

    private final Transitions transitions;
    private final InstantSource time;
    private final Leadership turn;
    private final IntentJournal journal;
    private final MovePipeline moves;
    private final RecallJobs jobs;
    private final ReleaseWorkers releases;
    private final PendingRestores restores;
    private final PolicyGate gate;
    private final Evacuator evacuator;
    private final ClientsFirst clients;
    private final TargetCircuitBreaker breaker;
    private final MoveWorkers workers;
    private final ReentrantLock scanLock = new ReentrantLock();
    private final IdleContainers idle;
    private volatile boolean closed;

    /** Creates an idle scheduler; {@code wake} asks for the next round at once. */
    public TransitionScheduler(Transitions transitions, InstantSource time, Leadership turn, IntentJournal journal,
            MovePipeline moves, RecallJobs jobs, ReleaseWorkers releases, PendingRestores restores,
            PolicyGate gate, Evacuator evacuator, ClientsFirst clients, TargetCircuitBreaker breaker, int parallelMoves,
            Executor movers, Runnable wake) {
        this.transitions = transitions;
        this.time = time;
        this.turn = turn;
        this.journal = journal;
        this.moves = moves;
        this.jobs = jobs;
        this.releases = releases;
        this.restores = restores;
        this.gate = gate;
        this.evacuator = evacuator;
        this.clients = clients;
        this.breaker = breaker;
        this.workers = new MoveWorkers(parallelMoves, movers, moves.admission()::batchesToFillLine, this::runBatch,
                wake);
        this.idle = newIdleContainers();
    }

    private IdleContainers newIdleContainers() {
        // Other nodes plan moves too, for writes with a storage class, and this node's journal does not count those.
        return new IdleContainers(container -> journal.plans(container)
                + (turn.place().isPresent() ? time.millis() / MAX_IDLE_IN_CLUSTER.toMillis() : 0), time);
    }

    /** Stops starting work. */
    public void end() {
        closed = true;
        releases.end();
    }

    /** Waits for running moves and releases. Returns false on a timeout. */
    public boolean awaitQuiet(Duration limit) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        return workers.awaitQuiet(limit)
                && releases.awaitQuiet(Duration.ofNanos(Math.max(0, end - System.nanoTime())));
    }

    /** Runs rounds until no new work appears. */
    public void run() throws ObjectStoreException, InterruptedException {
        do {
            runRound();
        } while (!closed && (workers.roundIsOver() || evacuator.plan()));
    }

    private void runRound() throws ObjectStoreException, InterruptedException {
        var round = new OpenIntents.Round();
        workers.roundBegins();
        long lookedAround = System.nanoTime();
        while (!round.isOver() && !closed && !workers.roundIsOver()) {
            if (System.nanoTime() - lookedAround >= FAIRNESS_INTERVAL.toNanos()) {
                round.lookAround();
                lookedAround = System.nanoTime();
            }
            scan(round, idle, Instant.MIN, _ -> false, _ -> true, MAX_SCAN)
                    .ifPresent(result -> round.stopped(result.stopped()));
        }
        if (round.isOver()) {
            idle.roundEnds();
        }
    }

    /** Starts planned moves now, instead of when a scan meets them. It waits for their slots, but not for their end. */
    public void start(List<Intent> planned, Duration limit) throws InterruptedException {
        var batcher = new MoveBatcher(moves.admission()::limits, moves.admission()::usesPacks);
        List<List<Intent>> batches = new ArrayList<>();
        planned.forEach(intent -> batcher.add(intent).ifPresent(batches::add));
        batches.addAll(batcher.rest());
        long end = System.nanoTime() + limit.toNanos();
        for (List<Intent> batch : batches) {
            if (!closed) {
                workers.start(batch, Duration.ofNanos(Math.max(0, end - System.nanoTime())));
            }
        }
    }

    /** Releases the local copies of committed moves under a prefix, without waiting for their grace period. */
    public void releaseEarly(ContainerRef container, String prefix) throws ObjectStoreException, InterruptedException {
        List<Intent> page = transitions.open(container, Optional.empty(), EARLY_RELEASES);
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
            page = transitions.open(container, Optional.of(page.getLast().id()), EARLY_RELEASES);
        }
        releases.backUpNamespace();
    }

    /** Runs rounds until the policy's moves and due releases are done; returns false on timeout. */
    public boolean settle(String policy, Instant instant, Duration limit)
            throws ObjectStoreException, InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        int pauses = 1;
        var round = new OpenIntents.Round();
        boolean nothing = true;
        while (true) {
            Optional<ScanResult> result = scan(round, newIdleContainers(), instant,
                    cause -> cause instanceof Cause.ByRule rule && isOf(rule, policy),
                    intent -> intent.cause() instanceof Cause.ByRule rule ? isOf(rule, policy) : !isHeldUp(intent),
                    Duration.ofNanos(Math.max(0, end - System.nanoTime())));
            if (result.isPresent()) {
                round.stopped(result.get().stopped());
                nothing &= result.get().left().nothing();
            }
            if (round.isOver() && nothing) {
                return true;
            }
            if (System.nanoTime() - end >= 0 || closed) {
                return false;
            }
            if (round.isOver()) {
                round = new OpenIntents.Round();
                nothing = true;
                pauses = workers.awaitArrival(PAUSES.after(pauses)) ? 1 : pauses + 1;
            }
        }
    }

    /**
     * The result of a scan.
     *
     * @param stopped where it ran out of time; empty if it finished
     */
    private record ScanResult(Optional<OpenIntents.Position> stopped, IntentScan.Left left) {}

    /**
     * Runs the next scan of a round; empty if another scan held the lock until the limit.
     *
     * @param runsAhead selects the causes whose releases are judged as of {@code asOf}, if that is in the future
     */
    private Optional<ScanResult> scan(OpenIntents.Round round, IdleContainers idle, Instant asOf,
            Predicate<Cause> runsAhead, Predicate<Intent> awaited, Duration limit)
            throws ObjectStoreException, InterruptedException {
        if (!scanLock.tryLock(limit.toNanos(), TimeUnit.NANOSECONDS)) {
            return Optional.empty();
        }
        ScanResult result;
        try {
            Duration most = limit.compareTo(MAX_SCAN) < 0 ? limit : MAX_SCAN;
            workers.scanBegins();
            moves.admission().beginScan();
            if (round.at().equals(OpenIntents.Position.START)) {
                restores.roundBegins();
                jobs.holdPaused();
            }
            Instant now = time.instant();
            Instant horizon = asOf.isAfter(now) ? asOf : now;
            Function<Cause, Instant> dueAt = cause -> runsAhead.test(cause) ? horizon : now;
            var scan = new IntentScan(workers, new MoveBatcher(moves.admission()::limits, moves.admission()::usesPacks),
                    releases,
                    gate, idle, restores, evacuator.paused(), dueAt, awaited, most);
            result = new ScanResult(new OpenIntents(transitions, horizon).walk(scan, round), scan.left());
        } finally {
            scanLock.unlock();
        }
        releases.backUpNamespace();
        return Optional.of(result);
    }

    private Progress runBatch(List<Intent> batch, Runnable partDone) {
        if (turn.peers().isElsewhere(batch.getFirst().container())) {
            return new Progress.Waiting("another node leads the bucket's group now");
        }
        try {
            // Catch up with the root group, which stores policies, budgets and rate limits.
            turn.peers().awaitRoot();
        } catch (ObjectStoreException e) {
            return new Progress.Waiting(String.valueOf(e.getMessage()));
        }
        try (var _ = MoveMeters.begin(batch)) {
            return drive(batch, partDone);
        } finally {
            if (batch.getFirst().movement() instanceof Movement.Recall) {
                jobs.batchEnded();
            }
        }
    }

    private Progress drive(List<Intent> batch, Runnable partDone) {
        return switch (batch.getFirst().movement()) {
            case Movement.Tier _ when batch.getFirst().cause().names(Cause.ByRequest.PROTECT) ->
                gate.waits(batch.getFirst()).isPresent()
                        ? new Progress.Waiting("its target's budget is used up")
                        : ClientsFirst.atFullSpeed(() -> moves.move(batch, partDone));
            case Movement.Tier _ -> {
                clients.await(batch.size() > 1,
                        batch.stream().mapToLong(intent -> intent.generation().length()).sum(), partDone, () -> closed);
                // Meanwhile its window may have closed, its budget be used up, or its evacuation paused.
                yield gate.waits(batch.getFirst()).isPresent()
                        || IntentScan.isPaused(batch.getFirst(), evacuator.paused())
                                ? new Progress.Waiting("its window has closed, its budget is used up, or its evacuation is paused")
                                : moves.move(batch, partDone);
            }
            case Movement.Recall _ -> moves.move(batch, partDone);
        };
    }

    /** Returns whether any move or release shows no progress, which is also true during a large upload. */
    public boolean standStill() {
        return workers.standStill() || releases.standStill();
    }

    /** Returns whether a paused or stalled target blocks the intent, so that callers should not wait for it. */
    private boolean isHeldUp(Intent intent) {
        return workers.standStill(intent) || switch (intent.movement()) {
            case Movement.Tier tier ->
                breaker.pauses(tier.target()) || releases.standStill(tier.target())
                        || tier.from().filter(breaker::pauses).isPresent();
            case Movement.Recall(String from) -> breaker.pauses(from);
        };
    }

    /**
     * Returns whether the rule belongs to the policy. All bucket lifecycles run together under their common name
     * prefix.
     */
    private static boolean isOf(Cause.ByRule rule, String policy) {
        return rule.policy().equals(policy) || rule.policy().startsWith(policy + ":");
    }
}
