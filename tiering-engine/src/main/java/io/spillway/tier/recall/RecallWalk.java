package io.spillway.tier.recall;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.CandidateFilter;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.policy.Policy;
import io.spillway.policy.Rule;
import io.spillway.policy.evaluation.Evaluator;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.predicate.Predicate;
import io.spillway.tier.run.FolderFacts;
import io.spillway.tier.run.GovernedContainers;
import io.spillway.tier.run.PolicyVersions;

/** Finds the objects of a selection that are in a target: by their keys, or by the moves that brought them there. */
public final class RecallWalk {
    private static final int PAGE = 500;
    private static final int TIME_DIGITS = 12;
    private static final int DIGITS = 32;

    private final Candidates candidates;
    private final Transitions transitions;
    private final PolicyVersions policies;

    public RecallWalk(Candidates candidates, Transitions transitions, PolicyVersions policies) {
        this.policies = policies;
        this.candidates = candidates;
        this.transitions = transitions;
    }

    /**
     * An object in a target.
     *
     * @param local whether its bytes are still here too
     * @param stays what an earlier recall has asked for
     */
    record Found(Generation generation, String target, boolean local, Optional<Instant> stays) {}

    /**
     * Where a walk stands.
     *
     * @param bucket that it is in, or has left; empty at the beginning
     * @param container the same bucket
     * @param within what it has met last there; empty when the bucket is done
     * @param former whether that is the id of a version that is not current; these come last
     */
    record Position(String bucket, String container, String within, boolean former) {
        static final Position START = new Position("", "", "", false);
    }

    /**
     * Some objects of one bucket.
     *
     * @param staying those that are here already, and are to get the job's stay instead of their own
     * @param next empty at the end of the walk
     */
    record Page(Optional<ContainerRef> container, List<Found> objects, List<Generation> staying,
            Optional<Position> next) {}

    Page next(RecallJob job, Position from) throws ObjectStoreException {
        RecallSelection selection = job.selection();
        Optional<ContainerEntry> entry = container(selection, from);
        if (entry.isEmpty()) {
            return new Page(Optional.empty(), List.of(), List.of(), Optional.empty());
        }
        ContainerRef container = entry.get().ref();
        String bucket = entry.get().name().value();
        if (selection.asksForMoves()) {
            List<Intent> page = transitions.all(container, after(selection, from), PAGE);
            List<Found> moved = new ArrayList<>();
            Optional<Policy.PolicyVersion> earlier = selection.rollbackTo()
                    .flatMap(number -> policies.version(selection.policy().orElseThrow(), number))
                    .filter(version -> GovernedContainers.governs(version, entry.get()));
            var folders = new FolderFacts(candidates, entry.get(),
                    earlier.stream().map(Policy.PolicyVersion::policy).toArray(Policy[]::new));
            for (Intent intent : page) {
                if (selection.isMoved(intent)) {
                    // What a move knows of its object has no tags and no stay, since those may change.
                    Optional<Candidate> object = candidates
                            .exact(container, intent.generation().key(), intent.generation().version())
                            .filter(found -> selection.isTagged(found.tags()));
                    if (object.isPresent() && (earlier.isEmpty()
                            || keepsLocal(earlier.get(), intent, folders.of(object.get()), job.begun()))) {
                        moved.add(found(intent, object.get()));
                    }
                }
            }
            return new Page(Optional.of(container), moved, List.of(),
                    Optional.of(new Position(bucket, container.value(),
                            page.isEmpty() ? "" : page.getLast().id().value(), false)));
        }
        if (from.former()) {
            List<Candidate> page = candidates.former(container, Optional.of(new VersionId(from.within())), PAGE);
            return new Page(Optional.of(container), found(selection, page), staying(job, page),
                    Optional.of(new Position(bucket, container.value(),
                            page.isEmpty() ? "" : page.getLast().generation().version().value(), !page.isEmpty())));
        }
        var filter = new CandidateFilter.Matching(new Predicate.KeyStartsWith(selection.prefix()), Instant.EPOCH);
        List<Candidate> page = candidates.page(container, filter,
                Optional.of(from.within()).filter(key -> !key.isEmpty()).map(ObjectKey::new), PAGE);
        return new Page(Optional.of(container), found(selection, page), staying(job, page),
                Optional.of(page.isEmpty()
                        ? new Position(bucket, container.value(), VersionId.NULL.value(), true)
                        : new Position(bucket, container.value(), page.getLast().generation().key().value(), false)));
    }

    private boolean keepsLocal(Policy.PolicyVersion version, Intent move, Facts facts, Instant now)
            throws ObjectStoreException {
        Facts.Place place = candidates.place(move.container(), move.generation().key(), move.generation().version())
                .orElse(Facts.Place.CURRENT);
        return Evaluator.evaluate(version, facts.withPlace(place), now).action()
                .filter(then -> then instanceof Rule.Action.Tier || then instanceof Rule.Action.Expire).isEmpty();
    }

    private static List<Found> found(RecallSelection selection, List<Candidate> page) {
        return page.stream()
                .filter(object -> object.tieredTo().isPresent() && isMeant(selection, object))
                .map(object -> new Found(object.generation(), object.target().orElseThrow(), object.local(),
                        object.stays()))
                .toList();
    }

    private static List<Generation> staying(RecallJob job, List<Candidate> page) {
        return page.stream()
                .filter(object -> job.selection().staying() && object.tieredTo().isEmpty()
                        && isMeant(job.selection(), object) && object.stays()
                                .filter(until -> until.isAfter(job.begun()) && !until.equals(job.stays())).isPresent())
                .map(Candidate::generation).toList();
    }

    private static boolean isMeant(RecallSelection selection, Candidate object) {
        return selection.isTagged(object.tags()) && object.generation().key().value().startsWith(selection.prefix());
    }

    /** The bucket that the walk is in, or the next one. */
    private Optional<ContainerEntry> container(RecallSelection selection, Position from)
            throws ObjectStoreException {
        if (!from.within().isEmpty()) {
            Optional<ContainerEntry> same = candidates.container(new ContainerRef(from.container()));
            if (same.isPresent() || selection.bucket().isPresent()) {
                return same;
            }
        }
        if (selection.bucket().isPresent()) {
            return from.equals(Position.START)
                    ? candidates.container(selection.bucket().get().ref())
                    : Optional.empty();
        }
        Optional<ContainerName> after = Optional.of(from.bucket()).filter(name -> !name.isEmpty())
                .map(ContainerName::new);
        while (true) {
            Optional<ContainerEntry> next = candidates.containers(after, 1).stream().findFirst();
            if (next.isEmpty() || selection.namespace().contains(next.get().account())) {
                return next;
            }
            after = next.map(ContainerEntry::name);
        }
    }

    /** Ids of moves begin with their time. */
    private static Optional<IntentId> after(RecallSelection selection, Position from) {
        if (!from.within().isEmpty()) {
            return Optional.of(new IntentId(from.within()));
        }
        return selection.since().map(since -> "%012x".formatted(Math.max(1, since.toEpochMilli()) - 1))
                .map(time -> new IntentId(time + "0".repeat(DIGITS - TIME_DIGITS)));
    }

    private static Found found(Intent move, Candidate object) {
        return new Found(move.generation(), ((Movement.Tier) move.movement()).target(),
                object.local(), object.stays());
    }
}
