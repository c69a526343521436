package io.spillway.tier.evacuate;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.LocalChunks;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.TransitionState.Committed;
import io.spillway.cluster.api.transition.TransitionState.Planned;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.cluster.api.transition.Transitions.Advance;
import io.spillway.line.pace.Backoff;
import io.spillway.tier.fault.Step;
import io.spillway.tier.journal.IntentJournal;
import io.spillway.tier.target.Target;
import io.spillway.tier.target.TargetCircuitBreaker;
import io.spillway.tier.target.Targets;
import io.spillway.tier.target.Targets.Evacuation;

/**
 * Plans the moves out of targets that are to be emptied, many at a time but not all. The directory says what is left, so
 * that nothing else has to be kept over a restart.
 */
public final class Evacuator {
    /** Intents take room in the bucket's file. */
    static final int MOST = 1 << 18;
    /** After walks that found nothing to plan. A move that is under way may be given up, and must then be planned again. */
    private static final Backoff RESTS = new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(5));

    private final Directory directory;
    private final IntentJournal journal;
    private final LocalChunks chunks;
    private final Targets targets;
    private final TargetCircuitBreaker breaker;
    /** As many as there are targets to be emptied. */
    private final Map<String, Walk> walks = new HashMap<>();

    /** The rows that tell what is where. */
    public record Directory(Candidates candidates, RemoteObjects objects, Transitions transitions,
            InstantSource time) {}

    public Evacuator(Directory directory, IntentJournal journal, LocalChunks chunks, Targets targets,
            TargetCircuitBreaker breaker) {
        this.directory = directory;
        this.journal = journal;
        this.chunks = chunks;
        this.targets = targets;
        this.breaker = breaker;
    }

    /** How far a look at all buckets has come. */
    private static final class Walk {
        private final String to;
        /** The same for all, so that they share packs. */
        private final Cause cause;
        private final HeldVersions versions;
        private final Instant begins;
        /** Counts the walks in a row that have found nothing, with this one. */
        private final int idle;
        /** The first of each page that was planned last. */
        private final List<Intent> marks = new ArrayList<>();
        private long planned;

        Walk(String to, Cause cause, HeldVersions versions, Instant begins, int idle) {
            this.to = to;
            this.cause = cause;
            this.versions = versions;
            this.begins = begins;
            this.idle = idle;
        }
    }

    /** Plans the next moves out of each target that is to be emptied. Answers whether there were any. */
    public synchronized boolean plan() throws ObjectStoreException {
        boolean any = false;
        for (String name : targets.names()) {
            Optional<Evacuation> evacuation = targets.evacuation(name);
            if (evacuation.isEmpty()) {
                walks.remove(name);
            } else if (!evacuation.get().paused()) {
                // Without a question to the target, which may hang: the engine waits for this.
                Optional<Target> to = targets.find(evacuation.get().to())
                        .filter(target -> !breaker.pauses(target.name()));
                any |= to.isPresent() && plan(name, to.get());
            }
        }
        return any;
    }

    /** Targets out of which nothing moves now, though it is planned. */
    public Set<String> paused() {
        return targets.names().stream()
                .filter(name -> targets.evacuation(name).filter(Evacuation::paused).isPresent())
                .collect(Collectors.toSet());
    }

    private boolean plan(String from, Target to) throws ObjectStoreException {
        Instant now = directory.time().instant();
        Walk known = walks.get(from);
        // Somebody may have named another target since.
        Walk walk = known != null && known.to.equals(to.name()) ? known : walk(from, to, now, 1);
        walks.put(from, walk);
        if (walk.begins.isAfter(now) || waits(walk)) {
            return false;
        }
        walk.marks.clear();
        long before = walk.planned;
        while (walk.planned - before < MOST) {
            Optional<HeldVersions.Page> page = walk.versions.next();
            if (page.isEmpty()) {
                walks.put(from,
                        walk.planned > 0
                                ? walk(from, to, now, 1)
                                : walk(from, to, now.plus(RESTS.after(walk.idle)), walk.idle + 1));
                break;
            }
            try {
                plan(walk, page.get(), from, to);
            } catch (ObjectStoreException.Damaged | ObjectStoreException.Unavailable e) {
                walk.versions.passOver(e);
            }
        }
        return walk.planned > before;
    }

    private Walk walk(String from, Target to, Instant begins, int idle) {
        return new Walk(to.name(), new Cause.ByRequest(Evacuation.request(from, to.name()), begins),
                new HeldVersions(directory.candidates(), directory.objects(), from), begins, idle);
    }

    /** Whether nothing of what was planned last has begun: then a target is away, and more would only wait too. */
    private boolean waits(Walk walk) throws ObjectStoreException {
        for (Intent mark : walk.marks) {
            try {
                if (directory.transitions().find(mark.container(), mark.id())
                        .filter(intent -> intent.state() instanceof Planned).isEmpty()) {
                    return false;
                }
            } catch (ObjectStoreException.Unavailable _) {
                // One group without a quorum must not hold up the other buckets.
                return false;
            }
        }
        return !walk.marks.isEmpty();
    }

    private void plan(Walk walk, HeldVersions.Page page, String from, Target to) throws ObjectStoreException {
        ContainerEntry container = page.container();
        List<Generation> there = new ArrayList<>();
        List<Generation> copies = new ArrayList<>();
        List<Intent> planned = new ArrayList<>();
        for (Candidate candidate : page.versions()) {
            if (candidate.target().equals(Optional.of(from))) {
                if (!candidate.local() && !candidate.intended()) {
                    there.add(candidate.generation());
                } else if (candidate.hasCopy()) {
                    copies.add(candidate.generation());
                } else if (candidate.local()) {
                    fromHere(container, candidate.generation(), to, walk.cause).ifPresent(planned::add);
                }
            }
        }
        if (!there.isEmpty()) {
            planned.addAll(journal.plan(container.ref(), there, walk.cause, new Movement.Tier(to.name(),
                    to.fingerprint(), to.storageClass(), Duration.ZERO, Optional.of(from))));
        }
        if (!copies.isEmpty()) {
            planned.addAll(journal.plan(container.ref(), copies, walk.cause,
                    Movement.Tier.copy(to.name(), to.fingerprint(), to.storageClass())));
        }
        planned.stream().findFirst().ifPresent(walk.marks::add);
        walk.planned += planned.size();
    }

    /** What is still here as well goes from here, if its local bytes are in order; otherwise it goes after its release. */
    private Optional<Intent> fromHere(ContainerEntry container, Generation version, Target to, Cause cause)
            throws ObjectStoreException {
        Optional<Intent> open = directory.transitions().latest(container.ref(), version);
        return open.isPresent() && open.get().state() instanceof Committed committed
                && open.get().movement() instanceof Movement.Tier tier && chunks.holds(container.ref(), version)
                && journal.advance(Step.REVOKE, open.get(),
                        committed.revoke("its target is being emptied")) instanceof Advance.Advanced
                                ? journal.plan(container.ref(), version, cause, new Movement.Tier(to.name(),
                                        to.fingerprint(), to.storageClass(), tier.keepLocal()))
                                : Optional.empty();
    }
}
