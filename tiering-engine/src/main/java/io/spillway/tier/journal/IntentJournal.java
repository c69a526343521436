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
import io.spillway.cluster.api.transition.Transitions.MovedCopy;
import io.spillway.cluster.api.transition.Transitions.Rewritten;
import io.spillway.cluster.api.transition.Transitions.SharedPack;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.fault.Step;
import io.spillway.tier.pace.ClientsFirst;
import io.spillway.tier.target.Target;

/**
 * Plans and advances intents, each step between its failpoints.
 *
 * <p>Commands about many objects hold up clients' writes in the directory's log. So one is made at a time, and while
 * clients use the store, a pack is committed and released in parts, and the log rests after each.
 */
public final class IntentJournal {
    /** The directory has already tried for its own patience; once more after reading is enough. */
    private static final int TRIES = 2;
    /** Objects in one command beside clients: some milliseconds. */
    private static final int TOGETHER = 64;

    private final Transitions transitions;
    private final Failpoints failpoints;
    private final RandomGenerator random;
    private final InstantSource clock;
    private final ClientsFirst clients;
    private final PlanNotices notices;
    /** As many as there are containers in which something was planned since the start. */
    private final Map<ContainerRef, Long> plans = new ConcurrentHashMap<>();
    /** For commands about many objects: a client's write waits behind one of them at most. */
    private final Lock turn = new ReentrantLock(/* fair= */ true);

    public IntentJournal(Transitions transitions, Failpoints failpoints, RandomGenerator random, InstantSource clock,
            ClientsFirst clients) {
        this(transitions, failpoints, random, clock, clients, new PlanNotices(Peers.NONE));
    }

    public IntentJournal(Transitions transitions, Failpoints failpoints, RandomGenerator random, InstantSource clock,
            ClientsFirst clients, PlanNotices notices) {
        this.notices = notices;
        this.transitions = transitions;
        this.failpoints = failpoints;
        this.random = random;
        this.clock = clock;
        this.clients = clients;
    }

    /** Plans an intent under a new id; empty as {@link Transitions#plan} says. */
    public Optional<Intent> plan(ContainerRef container, Generation generation, Cause cause, Movement movement)
            throws ObjectStoreException {
        return plan(container, List.of(generation), cause, movement).stream().findFirst();
    }

    /** Plans an intent for which a client waits, so without taking turns with the engine's steps or resting after it. False if it was refused. */
    public boolean planAtOnce(ContainerRef container, Generation generation, Cause cause, Movement movement)
            throws ObjectStoreException {
        List<Intent> planned = planSome(container, List.of(generation), cause, movement, _ -> Optional.empty());
        notices.planned(container, false);
        return !planned.isEmpty();
    }

    /** Plans the same for several versions, and answers the intents of those for which there was something to plan. */
    public List<Intent> plan(ContainerRef container, List<Generation> versions, Cause cause, Movement movement)
            throws ObjectStoreException {
        return plan(container, versions, cause, movement, _ -> Optional.empty());
    }

    /** Plans moves so that files of a similar modification time share packs. */
    public List<Intent> plan(ContainerRef container, List<Generation> versions, Cause cause, Movement movement,
            Function<Generation, Optional<Instant>> fileTime) throws ObjectStoreException {
        List<Intent> planned = new ArrayList<>();
        inParts(Step.PLAN, versions.size(), SharedPack.MOST,
                (from, to) -> planned
                        .addAll(planSome(container, versions.subList(from, to), cause, movement, fileTime)));
        notices.planned(container, true);
        return planned;
    }

    /** The version's open intent. */
    public Optional<Intent> open(ContainerRef container, Generation version) throws ObjectStoreException {
        return transitions.latest(container, version).filter(intent -> intent.state() instanceof TransitionState.Open);
    }

    private List<Intent> planSome(ContainerRef container, List<Generation> versions, Cause cause, Movement movement,
            Function<Generation, Optional<Instant>> fileTime) throws ObjectStoreException {
        // Ascending, so that neighbours are met as neighbours.
        List<String> ids = Stream.generate(() -> HexId.inOrderOfTime(clock.instant().toEpochMilli(), random))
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
        plans.merge(container, 1L, Long::sum);
    }

    /** How often something was planned in a container since the start. It has changed when a plan is answered. */
    public long plans(ContainerRef container) {
        return plans.getOrDefault(container, 0L);
    }

    /** As {@link Transitions#expect}. */
    public long expect(ContainerRef container, Target target, Attempt attempt, Instant due)
            throws ObjectStoreException {
        failpoints.before(Step.ATTEMPT);
        long expected = transitions.expect(container, target.name(), target.fingerprint(), attempt, due);
        failpoints.after(Step.ATTEMPT);
        return expected;
    }

    /**
     * As {@link Transitions#commit}. After a lost answer the next look at the intents tells what came of it; what was not
     * committed then travels again.
     */
    public Set<IntentId> commit(SharedPack pack) throws ObjectStoreException {
        Set<IntentId> committed = new HashSet<>();
        inParts(Step.COMMIT, pack.intents().size(), SharedPack.MOST,
                (from, to) -> committed.addAll(transitions.commit(pack.part(from, to))));
        return committed;
    }

    /** As {@link Transitions#commitRecalls}. After a lost answer, the next scan finds what is still planned. */
    public Set<IntentId> commitRecalls(List<Transitions.LocalCopy> copies) throws ObjectStoreException {
        Set<IntentId> recalled = new HashSet<>();
        // Somebody waits for a recall, so it takes no turns with moves, and does not rest for clients.
        int size = clients.areThere() ? TOGETHER : SharedPack.MOST;
        for (var part : copies.stream().gather(Gatherers.windowFixed(size)).toList()) {
            failpoints.before(Step.RECALL);
            recalled.addAll(transitions.commitRecalls(part));
            failpoints.after(Step.RECALL);
        }
        return recalled;
    }

    /** As {@link Transitions#repack}. */
    public long repack(Rewritten pack) throws ObjectStoreException {
        failpoints.before(Step.COMMIT);
        long moved;
        turn.lock();
        try {
            moved = transitions.repack(pack);
        } finally {
            turn.unlock();
        }
        failpoints.after(Step.COMMIT);
        return moved;
    }

    /** As {@link Transitions#moveCopy}. */
    public boolean moveCopy(MovedCopy copy) throws ObjectStoreException {
        failpoints.before(Step.COMMIT);
        boolean moved = transitions.moveCopy(copy);
        failpoints.after(Step.COMMIT);
        return moved;
    }

    /** As {@link Transitions#release}. */
    public Set<IntentId> release(List<Intent> committed, Evidence again) throws ObjectStoreException {
        Set<IntentId> released = new HashSet<>();
        inParts(Step.RELEASE, committed.size(), SharedPack.MOST,
                (from, to) -> released.addAll(transitions.release(committed.subList(from, to), again)));
        return released;
    }

    /** A command about the objects from one index to another. */
    private interface Command {
        void make(int from, int to) throws ObjectStoreException;
    }

    /** @param most objects in one command, unless clients would have to wait behind that */
    private void inParts(Step step, int objects, int most, Command command) throws ObjectStoreException {
        int from = 0;
        while (from < objects) {
            failpoints.before(step);
            if (objects == 1) {
                command.make(0, 1);
                from = 1;
            } else {
                from = inTurn(command, from, Math.min(from + most, objects));
            }
            failpoints.after(step);
        }
    }

    /** Answers how far it came. */
    private int inTurn(Command command, int from, int last) throws ObjectStoreException {
        turn.lock();
        try {
            int to = clients.areThere() ? Math.min(from + TOGETHER, last) : last;
            long begun = System.nanoTime();
            command.make(from, to);
            clients.restAfter(begun);
            return to;
        } finally {
            turn.unlock();
        }
    }

    /** As {@link Transitions#stay}. */
    public void stay(ContainerRef container, List<Generation> versions, Instant until) throws ObjectStoreException {
        transitions.stay(container, versions, until);
    }

    /** As {@link Transitions#store}, part by part. */
    public long store(ContainerRef container, StoragePolicyName storagePolicy, List<Candidate> judged)
            throws ObjectStoreException {
        AtomicLong stored = new AtomicLong();
        inParts(Step.PLAN, judged.size(), TOGETHER, (from, to) -> stored
                .addAndGet(transitions.store(container, storagePolicy, judged.subList(from, to))));
        return stored.get();
    }

    /** As {@link Transitions#advance}, but that a lost answer is looked up. */
    public Advance advance(Step step, Intent intent, TransitionState next) throws ObjectStoreException {
        failpoints.before(step);
        Advance outcome = known(intent, next);
        failpoints.after(step);
        return outcome;
    }

    /** The intent as it stands now; a row that is gone with its version is taken for the one that we have. */
    public Intent reread(Intent intent) throws ObjectStoreException {
        return transitions.find(intent.container(), intent.id()).orElse(intent);
    }

    private Advance known(Intent intent, TransitionState next) throws ObjectStoreException {
        for (int tried = 1;; tried++) {
            try {
                return settled(transitions.advance(intent, next), next);
            } catch (ObjectStoreException.OutcomeUnknown e) {
                Optional<Intent> stored = transitions.find(intent.container(), intent.id());
                if (stored.isPresent() && !stored.get().equals(intent)) {
                    return settled(new Advance.Conflict(stored.get()), next);
                }
                if (tried == TRIES) {
                    throw e;
                }
            }
        }
    }

    /** A row that already stands where we wanted it is our own earlier commit: a state names its attempt and owner. */
    private static Advance settled(Advance outcome, TransitionState next) {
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
