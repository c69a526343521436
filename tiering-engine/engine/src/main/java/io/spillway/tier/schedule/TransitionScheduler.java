package io.spillway.tier.schedule;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Predicate;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.line.pace.Backoff;
import io.spillway.tier.evacuate.Evacuator;
import io.spillway.tier.journal.IntentJournal;
import io.spillway.tier.move.MovePipeline;
import io.spillway.tier.move.MoveResult;
import io.spillway.tier.pace.MoveThrottle;
import io.spillway.tier.recall.RecallJobs;
import io.spillway.tier.run.PolicyGate;
import io.spillway.tier.targets.TargetCircuitBreaker;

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
    private static final Backoff SETTLE_BACKOFF = new Backoff(Duration.ofMillis(5), Duration.ofSeconds(2));
    /** A scan over a large backlog yields after this time, so that a waiting run and new releases get their turn. */
    private static final Duration MAX_SCAN = Duration.ofSeconds(10);

    /** New work in other buckets waits at most this long behind a large backlog. */
    private static final Duration FAIRNESS_INTERVAL = Duration.ofMinutes(1);

    private final Transitions transitions;
    private final InstantSource time;
    private final Leadership leadership;
    private final IntentJournal journal;
    private final MovePipeline moves;
    private final RecallJobs jobs;
    private final ReleaseWorkers releases;
    private final PendingRestores restores;
    private final PolicyGate gate;
    private final Evacuator evacuator;
    private final MoveThrottle throttle;
    private final TargetCircuitBreaker breaker;
    private final MoveWorkers workers;
    private final ReentrantLock scanLock = new ReentrantLock();
    private final IdleContainers idle;
    private volatile boolean closed;

    /** Creates an idle scheduler; {@code wake} asks for the next round at once. */
    public TransitionScheduler(Transitions transitions, InstantSource time, Leadership leadership,
            IntentJournal journal,
            MovePipeline moves, RecallJobs jobs, ReleaseWorkers releases, PendingRestores restores,
            PolicyGate gate, Evacuator evacuator, MoveThrottle throttle, TargetCircuitBreaker breaker,
            int parallelMoves,
            Executor movers, Runnable wake) {
        this.transitions = transitions;
        this.time = time;
        this.leadership = leadership;
        this.journal = journal;
        this.moves = moves;
        this.jobs = jobs;
        this.releases = releases;
        this.restores = restores;
        this.gate = gate;
        this.evacuator = evacuator;
        this.throttle = throttle;
        this.breaker = breaker;
        this.workers = new MoveWorkers(parallelMoves, movers, moves.admission()::batchesToFillLine, this::runBatch,
                wake);
        this.idle = newIdleContainers();
    }

    private IdleContainers newIdleContainers() {
        // Other nodes plan moves too, for writes with a storage class, and this node's journal does not count those.
        return new IdleContainers(container -> journal.planCount(container)
                + (leadership.nodeLabel().isPresent() ? time.millis() / MAX_IDLE_IN_CLUSTER.toMillis() : 0), time);
    }

    /** Stops starting work. */
    public void stop() {
        closed = true;
        releases.stop();
    }

    /** Waits for running moves and releases. Returns false on a timeout. */
    public boolean awaitIdle(Duration limit) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        return workers.awaitIdle(limit)
                && releases.awaitIdle(Duration.ofNanos(Math.max(0, end - System.nanoTime())));
    }

    /** Runs rounds until no new work appears. */
    public void run() throws ObjectStoreException, InterruptedException {
        do {
            runRound();
        } while (!closed && (workers.shouldRestartRound() || evacuator.plan()));
    }

    private void runRound() throws ObjectStoreException, InterruptedException {
        var round = new OpenIntents.Round();
        workers.beginRound();
        long lastRescanNanos = System.nanoTime();
        while (!round.isOver() && !closed && !workers.shouldRestartRound()) {
            if (System.nanoTime() - lastRescanNanos >= FAIRNESS_INTERVAL.toNanos()) {
                round.rescanOtherContainers();
                lastRescanNanos = System.nanoTime();
            }
            scan(round, idle, Instant.MIN, _ -> false, _ -> true, MAX_SCAN)
                    .ifPresent(result -> round.recordStop(result.stopped()));
        }
        if (round.isOver()) {
            idle.endRound();
        }
    }

    /** Starts planned moves now, instead of when a scan meets them. It waits for their slots, but not for their end. */
    public void start(List<Intent> planned, Duration limit) throws InterruptedException {
        var batcher = new MoveBatcher(moves.admission()::packLimits, moves.admission()::usesPacks);
        List<List<Intent>> batches = new ArrayList<>();
        planned.forEach(intent -> batcher.add(intent).ifPresent(batches::add));
        batches.addAll(batcher.drainPartialBatches());
        long end = System.nanoTime() + limit.toNanos();
        for (List<Intent> batch : batches) {
            if (!closed) {
                workers.start(batch, Duration.ofNanos(Math.max(0, end - System.nanoTime())));
            }
        }
    }

    /** Runs rounds until the policy's moves and due releases are done; returns false on timeout. */
    public boolean awaitRunMoves(String policy, Instant instant, Duration limit)
            throws ObjectStoreException, InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        int pauses = 1;
        var round = new OpenIntents.Round();
        boolean nothingLeft = true;
        while (true) {
            Optional<ScanResult> result = scan(round, newIdleContainers(), instant,
                    cause -> cause instanceof Cause.ByRule rule && belongsToPolicy(rule, policy),
                    intent -> intent.cause() instanceof Cause.ByRule rule
                            ? belongsToPolicy(rule, policy)
                            : !isBlockedByTarget(intent),
                    Duration.ofNanos(Math.max(0, end - System.nanoTime())));
            if (result.isPresent()) {
                round.recordStop(result.get().stopped());
                nothingLeft &= result.get().left().isEmpty();
            }
            if (round.isOver() && nothingLeft) {
                return true;
            }
            if (System.nanoTime() - end >= 0 || closed) {
                return false;
            }
            if (round.isOver()) {
                round = new OpenIntents.Round();
                nothingLeft = true;
                pauses = workers.awaitCompletion(SETTLE_BACKOFF.after(pauses)) ? 1 : pauses + 1;
            }
        }
    }

    /**
     * The result of a scan.
     *
     * @param stopped where it ran out of time; empty if it finished
     */
    private record ScanResult(Optional<OpenIntents.Position> stopped, IntentScan.RemainingWork left) {}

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
            Duration scanLimit = limit.compareTo(MAX_SCAN) < 0 ? limit : MAX_SCAN;
            workers.beginScan();
            moves.admission().beginScan();
            if (round.cursor().equals(OpenIntents.Position.START)) {
                restores.beginRound();
                jobs.holdPaused();
            }
            Instant now = time.instant();
            Instant horizon = asOf.isAfter(now) ? asOf : now;
            Function<Cause, Instant> dueAt = cause -> runsAhead.test(cause) ? horizon : now;
            var scan = new IntentScan(workers,
                    new MoveBatcher(moves.admission()::packLimits, moves.admission()::usesPacks),
                    releases,
                    moves.committer(), idle, restores, evacuator.pausedTargets(), dueAt, awaited, scanLimit);
            result = new ScanResult(new OpenIntents(transitions, horizon).walk(scan, round), scan.remainingWork());
        } finally {
            scanLock.unlock();
        }
        releases.backUpNamespace();
        return Optional.of(result);
    }

    private MoveResult runBatch(List<Intent> batch, Runnable partDone) {
        if (leadership.peers().isLedElsewhere(batch.getFirst().container())) {
            return new MoveResult.Waiting("another node leads the bucket's group now");
        }
        try {
            // Catch up with the root group, which stores policies, budgets and rate limits.
            leadership.peers().awaitRoot();
        } catch (ObjectStoreException e) {
            return new MoveResult.Waiting(String.valueOf(e.getMessage()));
        }
        try (var _ = MoveMeters.begin(batch)) {
            return moveWhenAllowed(batch, partDone);
        } finally {
            if (batch.getFirst().movement() instanceof Movement.Recall) {
                jobs.onBatchEnded();
            }
        }
    }

    private MoveResult moveWhenAllowed(List<Intent> batch, Runnable partDone) {
        return switch (batch.getFirst().movement()) {
            case Movement.Tier _ when batch.getFirst().cause().isRequest(Cause.ByRequest.PROTECT) ->
                gate.blockedUntil(batch.getFirst()).isPresent()
                        ? new MoveResult.Waiting("its target's budget is used up")
                        : MoveThrottle.atFullSpeed(() -> moves.move(batch, partDone));
            case Movement.Tier _ -> {
                throttle.awaitPermit(batch.size() > 1,
                        batch.stream().mapToLong(intent -> intent.generation().length()).sum(), partDone, () -> closed);
                // Meanwhile its window may have closed, its budget be used up, or its evacuation paused.
                yield gate.blockedUntil(batch.getFirst()).isPresent()
                        || IntentScan.isPaused(batch.getFirst(), evacuator.pausedTargets())
                                ? new MoveResult.Waiting("its window has closed, its budget is used up, or its"
                                        + " evacuation is paused")
                                : moves.move(batch, partDone);
            }
            case Movement.Recall _ -> moves.move(batch, partDone);
        };
    }

    /** Returns whether any move or release shows no progress, which is also true during a large upload. */
    public boolean isStalled() {
        return workers.isStalled() || releases.isStalled();
    }

    /** Returns whether a paused or stalled target blocks the intent, so that callers should not wait for it. */
    private boolean isBlockedByTarget(Intent intent) {
        return workers.isStalled(intent) || switch (intent.movement()) {
            case Movement.Tier tier ->
                breaker.isPaused(tier.target()) || releases.isStalled(tier.target())
                        || tier.from().filter(breaker::isPaused).isPresent();
            case Movement.Recall(String from) -> breaker.isPaused(from);
        };
    }

    /**
     * Returns whether the rule belongs to the policy. All bucket lifecycles run together under their common name
     * prefix.
     */
    private static boolean belongsToPolicy(Cause.ByRule rule, String policy) {
        return rule.policy().equals(policy) || rule.policy().startsWith(policy + ":");
    }
}
