package io.spillway.tier.journal;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.HexId;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.cluster.api.transition.AgeClass;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Attempt;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.cluster.api.transition.Transitions.Advance;
import io.spillway.cluster.api.transition.Transitions.CompactedPack;
import io.spillway.cluster.api.transition.Transitions.MovedMirror;
import io.spillway.cluster.api.transition.Transitions.SharedPack;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.fault.Step;
import io.spillway.tier.pace.MoveThrottle;
import io.spillway.tier.targets.Target;

/**
 * Plans and advances intents, with failpoints around each step.
 *
 * <p>Bulk commands delay clients' writes in the directory's log, so they run one at a time. While clients are active,
 * they are split into parts with a pause after each.
 */
public final class IntentJournal {
    /** The directory already retries until its timeout, so one more try after rereading is enough. */
    private static final int MAX_TRIES = 2;
    /** A command of this many objects delays clients by a few milliseconds. */
    private static final int SMALL_BATCH_SIZE = 64;

    private final Transitions transitions;
    private final Failpoints failpoints;
    private final RandomGenerator random;
    private final InstantSource clock;
    private final MoveThrottle moveThrottle;
    private final PlanNotices notices;
    /** The number of planning calls per container since startup. */
    private final Map<ContainerRef, Long> planCounts = new ConcurrentHashMap<>();
    /** Serialises bulk commands, so that a client's write waits behind at most one. */
    private final Lock bulkLock = new ReentrantLock(/* fair= */ true);

    public IntentJournal(Transitions transitions, Failpoints failpoints, RandomGenerator random, InstantSource clock,
            MoveThrottle moveThrottle) {
        this(transitions, failpoints, random, clock, moveThrottle, new PlanNotices(Peers.NONE));
    }

    public IntentJournal(Transitions transitions, Failpoints failpoints, RandomGenerator random, InstantSource clock,
            MoveThrottle moveThrottle, PlanNotices notices) {
        this.notices = notices;
        this.transitions = transitions;
        this.failpoints = failpoints;
        this.random = random;
        this.clock = clock;
        this.moveThrottle = moveThrottle;
    }

    /** Plans an intent under a new id; empty as {@link Transitions#plan} says. */
    public Optional<Intent> plan(ContainerRef container, Generation generation, Cause cause, Movement movement)
            throws ObjectStoreException {
        return plan(container, List.of(generation), cause, movement).stream().findFirst();
    }

    /** Plans an intent for a waiting client, without the bulk lock or a pause. Returns false if it was refused. */
    public boolean planUnthrottled(ContainerRef container, Generation generation, Cause cause, Movement movement)
            throws ObjectStoreException {
        List<Intent> planned = planBatch(container, List.of(generation), cause, movement, _ -> Optional.empty());
        notices.recordPlan(container, false);
        return !planned.isEmpty();
    }

    /** Plans one movement for several versions, and returns the intents that were created. */
    public List<Intent> plan(ContainerRef container, List<Generation> versions, Cause cause, Movement movement)
            throws ObjectStoreException {
        return plan(container, versions, cause, movement, _ -> Optional.empty());
    }

    /** Plans moves so that files of a similar modification time share packs. */
    public List<Intent> plan(ContainerRef container, List<Generation> versions, Cause cause, Movement movement,
            Function<Generation, Optional<Instant>> fileTime) throws ObjectStoreException {
        List<Intent> planned = new ArrayList<>();
        executeInParts(Step.PLAN, versions.size(), SharedPack.MAX_INTENTS,
                (from, to) -> planned
                        .addAll(planBatch(container, versions.subList(from, to), cause, movement, fileTime)));
        notices.recordPlan(container, true);
        return planned;
    }

    public Optional<Intent> findOpenIntent(ContainerRef container, Generation version) throws ObjectStoreException {
        return transitions.latest(container, version).filter(intent -> intent.state() instanceof TransitionState.Open);
    }

    private List<Intent> planBatch(ContainerRef container, List<Generation> versions, Cause cause, Movement movement,
            Function<Generation, Optional<Instant>> fileTime) throws ObjectStoreException {
        // Ascending IDs keep neighbouring keys together in scans.
        List<String> ids = Stream.generate(() -> HexId.timeOrdered(clock.instant().toEpochMilli(), random))
                .limit(versions.size()).sorted().toList();
        Map<IntentId, Generation> wanted = new LinkedHashMap<>();
        for (int i = 0; i < ids.size(); i++) {
            int age = fileTime.apply(versions.get(i)).map(time -> AgeClass.between(time, clock.instant())).orElse(0);
            wanted.put(new IntentId(AgeClass.tag(ids.get(i), age)), versions.get(i));
        }
        try {
            return transitions.plan(container, cause, movement, wanted);
        } catch (ObjectStoreException.OutcomeUnknown e) {
            List<Intent> planned = new ArrayList<>();
            for (IntentId id : wanted.keySet()) {
                transitions.find(container, id).ifPresent(planned::add);
            }
            return planned;
        } finally {
            countPlan(container);
        }
    }

    /** Notes that this node or another has planned something. */
    public void countPlan(ContainerRef container) {
        planCounts.merge(container, 1L, Long::sum);
    }

    /** Returns the container's count of planning calls since startup. It increases before each call returns. */
    public long planCount(ContainerRef container) {
        return planCounts.getOrDefault(container, 0L);
    }

    /** Records a garbage note for an upload that is about to start; see {@link Transitions#reservePackKey}. */
    public long expectUpload(ContainerRef container, Target target, Attempt attempt, Instant due)
            throws ObjectStoreException {
        failpoints.before(Step.ATTEMPT);
        long expected = transitions.reservePackKey(container, target.name(), target.fingerprint(), attempt, due);
        failpoints.after(Step.ATTEMPT);
        return expected;
    }

    /**
     * Commits a pack's moves; see {@link Transitions#commit}. After a lost response, the next scan uploads the
     * uncommitted objects again.
     */
    public Set<IntentId> commit(SharedPack pack) throws ObjectStoreException {
        Set<IntentId> committed = new HashSet<>();
        executeInParts(Step.COMMIT, pack.intents().size(), SharedPack.MAX_INTENTS,
                (from, to) -> committed.addAll(transitions.commit(pack.part(from, to))));
        return committed;
    }

    /**
     * Commits recalls through {@link Transitions#commitRecalls}. If the response is lost, the next scan finds the
     * intents that are still planned.
     */
    public Set<IntentId> commitRecalls(List<Transitions.LocalCopy> copies) throws ObjectStoreException {
        Set<IntentId> recalled = new HashSet<>();
        // A user is waiting for the recall, so it takes no bulk lock and does not pause.
        int size = moveThrottle.isThrottling() ? SMALL_BATCH_SIZE : SharedPack.MAX_INTENTS;
        for (var part : copies.stream().gather(Gatherers.windowFixed(size)).toList()) {
            failpoints.before(Step.RECALL);
            recalled.addAll(transitions.commitRecalls(part));
            failpoints.after(Step.RECALL);
        }
        return recalled;
    }

    /** Points versions at their rewritten pack; see {@link Transitions#repack}. */
    public long repack(CompactedPack pack) throws ObjectStoreException {
        failpoints.before(Step.COMMIT);
        long moved;
        bulkLock.lock();
        try {
            moved = transitions.repack(pack);
        } finally {
            bulkLock.unlock();
        }
        failpoints.after(Step.COMMIT);
        return moved;
    }

    /** Commits the move of a mirror; see {@link Transitions#moveMirror}. */
    public boolean moveCopy(MovedMirror copy) throws ObjectStoreException {
        failpoints.before(Step.COMMIT);
        boolean moved = transitions.moveMirror(copy);
        failpoints.after(Step.COMMIT);
        return moved;
    }

    /** Releases the source bytes of committed moves; see {@link Transitions#release}. */
    public Set<IntentId> release(List<Intent> committed, Evidence again) throws ObjectStoreException {
        Set<IntentId> released = new HashSet<>();
        executeInParts(Step.RELEASE, committed.size(), SharedPack.MAX_INTENTS,
                (from, to) -> released.addAll(transitions.release(committed.subList(from, to), again)));
        return released;
    }

    /** A command about the objects from one index to another. */
    private interface RangeCommand {
        void execute(int from, int to) throws ObjectStoreException;
    }

    /**
     * Runs a bulk command in parts.
     *
     * @param maxPerPart the maximum objects per part; fewer while clients are active
     */
    private void executeInParts(Step step, int objects, int maxPerPart, RangeCommand command)
            throws ObjectStoreException {
        int from = 0;
        while (from < objects) {
            failpoints.before(step);
            if (objects == 1) {
                command.execute(0, 1);
                from = 1;
            } else {
                from = executeLocked(command, from, Math.min(from + maxPerPart, objects));
            }
            failpoints.after(step);
        }
    }

    /** Runs one part under the bulk lock, and returns its end index. */
    private int executeLocked(RangeCommand command, int from, int last) throws ObjectStoreException {
        bulkLock.lock();
        try {
            int to = moveThrottle.isThrottling() ? Math.min(from + SMALL_BATCH_SIZE, last) : last;
            long begun = System.nanoTime();
            command.execute(from, to);
            moveThrottle.pauseAfterStep(begun);
            return to;
        } finally {
            bulkLock.unlock();
        }
    }

    /** Keeps versions local until the given time; see {@link Transitions#pinLocal}. */
    public void keepLocalUntil(ContainerRef container, List<Generation> versions, Instant until)
            throws ObjectStoreException {
        transitions.pinLocal(container, versions, until);
    }

    /** Changes the versions' storage policy, in parts; see {@link Transitions#setStoragePolicy}. */
    public long setStoragePolicy(ContainerRef container, StoragePolicyName storagePolicy, List<Candidate> judged)
            throws ObjectStoreException {
        AtomicLong stored = new AtomicLong();
        executeInParts(Step.PLAN, judged.size(), SMALL_BATCH_SIZE, (from, to) -> stored
                .addAndGet(transitions.setStoragePolicy(container, storagePolicy, judged.subList(from, to))));
        return stored.get();
    }

    /** Advances an intent, and resolves a lost response by rereading it; see {@link Transitions#advance}. */
    public Advance advance(Step step, Intent intent, TransitionState next) throws ObjectStoreException {
        failpoints.before(step);
        Advance outcome = advanceWithRetry(intent, next);
        failpoints.after(step);
        return outcome;
    }

    /** Returns the stored intent, or the given one if its row was deleted with its version. */
    public Intent reread(Intent intent) throws ObjectStoreException {
        return transitions.find(intent.container(), intent.id()).orElse(intent);
    }

    private Advance advanceWithRetry(Intent intent, TransitionState next) throws ObjectStoreException {
        for (int tried = 1;; tried++) {
            try {
                return resolveConflict(transitions.advance(intent, next), next);
            } catch (ObjectStoreException.OutcomeUnknown e) {
                Optional<Intent> stored = transitions.find(intent.container(), intent.id());
                if (stored.isPresent() && !stored.get().equals(intent)) {
                    return resolveConflict(new Advance.Conflict(stored.get()), next);
                }
                if (tried == MAX_TRIES) {
                    throw e;
                }
            }
        }
    }

    /**
     * Treats a row that is already in the requested state as our own earlier commit, since a state names its attempt
     * and owner.
     */
    private static Advance resolveConflict(Advance outcome, TransitionState next) {
        return switch (outcome) {
            case Advance.Conflict conflict when conflict.stored().state().equals(next) ->
                new Advance.Advanced(conflict.stored());
            case Advance.Conflict conflict when conflict.stored()
                    .state() instanceof TransitionState.Abandoned(String reason) ->
                new Advance.Superseded(reason);
            case Advance.Advanced _,Advance.Superseded _,Advance.Conflict _,Advance.NotBackedUp _ -> outcome;
        };
    }
}
