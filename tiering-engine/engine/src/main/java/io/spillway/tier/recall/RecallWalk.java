package io.spillway.tier.recall;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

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
import io.spillway.tier.evidence.KeptVersions;
import io.spillway.tier.evidence.Readability;
import io.spillway.tier.evidence.Segments;
import io.spillway.tier.run.FolderFacts;
import io.spillway.tier.run.GovernedContainers;
import io.spillway.tier.run.PolicyVersions;

/** Finds the objects of a selection that are in a target: by their keys, or by the moves that brought them there. */
public final class RecallWalk {
    private static final int PAGE_SIZE = 500;
    private static final int TIME_DIGITS = 12;
    private static final int ID_DIGITS = 32;

    private final Candidates candidates;
    private final Transitions transitions;
    private final PolicyVersions policies;
    private final Readability readability;

    public RecallWalk(Candidates candidates, Transitions transitions, PolicyVersions policies,
            Readability readability) {
        this.readability = readability;
        this.policies = policies;
        this.candidates = candidates;
        this.transitions = transitions;
    }

    /** An object, and the target that holds it or to which the selected move took it. */
    record TieredObject(Candidate object, String target) {
        Generation generation() {
            return object.generation();
        }
    }

    /**
     * A scan cursor.
     *
     * @param bucket the current or last bucket; empty at the start
     * @param container that bucket's reference
     * @param within the last key or ID seen; empty when the bucket is done
     * @param former whether the scan has reached noncurrent versions, which come last
     */
    record Position(String bucket, String container, String within, boolean former) {
        static final Position START = new Position("", "", "", false);
    }

    /**
     * Some objects of one bucket.
     *
     * @param staying those that are here already, and are to get the job's stay instead of their own
     * @param next empty at the end of the walk
     * @param segments the tiered segments of its large objects that the selection does not find itself, by bucket
     * @param unreadable objects that no recall can make readable
     */
    record Page(Optional<ContainerRef> container, List<TieredObject> objects, List<Generation> staying,
            Optional<Position> next,
            Map<ContainerRef, List<TieredObject>> segments, long unreadable) {
        Page(Optional<ContainerRef> container, List<TieredObject> objects, List<Generation> staying,
                Optional<Position> next) {
            this(container, objects, staying, next, Map.of(), 0);
        }

        /** The objects and the segments, by bucket. */
        List<Map.Entry<ContainerRef, List<TieredObject>>> objectsByBucket() {
            return Stream.concat(container.map(bucket -> Map.entry(bucket, objects)).stream(),
                    segments.entrySet().stream()).filter(entry -> !entry.getValue().isEmpty()).toList();
        }
    }

    Page next(RecallJob job, Position from) throws ObjectStoreException {
        RecallSelection selection = job.selection();
        Optional<ContainerEntry> entry = container(selection, from);
        if (entry.isEmpty()) {
            return new Page(Optional.empty(), List.of(), List.of(), Optional.empty());
        }
        ContainerRef container = entry.get().ref();
        String bucket = entry.get().name().value();
        if (selection.filtersByMove()) {
            List<Intent> page = transitions.listIntents(container, intentCursor(selection, from), PAGE_SIZE);
            List<TieredObject> moved = new ArrayList<>();
            Optional<Policy.PolicyVersion> earlier = selection.rollbackTo()
                    .flatMap(number -> policies.version(selection.policy().orElseThrow(), number))
                    .filter(version -> GovernedContainers.governs(version, entry.get()));
            var folders = new FolderFacts(candidates, entry.get(),
                    earlier.stream().map(Policy.PolicyVersion::policy).toArray(Policy[]::new));
            for (Intent intent : page) {
                if (selection.matchesMove(intent)) {
                    // Look up the object, because an intent does not record its changeable tags and stay.
                    Optional<Candidate> object = candidates
                            .findVersion(container, intent.generation().key(), intent.generation().version())
                            .filter(found -> selection.matchesTags(found.tags()));
                    if (object.isPresent() && !KeptVersions.isSetAside(candidates, container, object.get().generation())
                            && (earlier.isEmpty()
                                    || keepsLocal(earlier.get(), intent, folders.of(object.get()), job.begun()))) {
                        moved.add(toTieredObject(intent, object.get()));
                    }
                }
            }
            return new Page(Optional.of(container), moved, List.of(),
                    Optional.of(new Position(bucket, container.value(),
                            page.isEmpty() ? "" : page.getLast().id().value(), false)));
        }
        if (from.former()) {
            List<Candidate> page = new KeptVersions("v" + from.within()).readPage(candidates, container);
            List<Candidate> visible = new ArrayList<>();
            for (Candidate version : page) {
                if (isSelected(selection, version)
                        && !KeptVersions.isSetAside(candidates, container, version.generation())) {
                    visible.add(version);
                }
            }
            return page(job, entry.get(), visible,
                    Optional.of(new Position(bucket, container.value(),
                            page.isEmpty() ? "" : page.getLast().generation().version().value(), !page.isEmpty())));
        }
        var filter = new CandidateFilter.Matching(new Predicate.KeyStartsWith(selection.prefix()), Instant.EPOCH);
        List<Candidate> page = candidates.page(container, filter,
                Optional.of(from.within()).filter(key -> !key.isEmpty()).map(ObjectKey::new), PAGE_SIZE);
        return page(job, entry.get(), page,
                Optional.of(page.isEmpty()
                        ? new Position(bucket, container.value(), VersionId.NULL.value(), true)
                        : new Position(bucket, container.value(), page.getLast().generation().key().value(), false)));
    }

    private Page page(RecallJob job, ContainerEntry bucket, List<Candidate> versions, Optional<Position> next)
            throws ObjectStoreException {
        RecallSelection selection = job.selection();
        List<Candidate> selected = versions.stream().filter(version -> isSelected(selection, version)).toList();
        Set<VersionId> unreadable = new HashSet<>(readability.localFaults(bucket.ref(),
                selected.stream().filter(version -> version.target().isEmpty()).toList()).keySet());
        Map<ContainerRef, List<TieredObject>> segments = new HashMap<>();
        Set<Generation> seen = new HashSet<>();
        for (Candidate version : selected.stream().filter(Candidate::mayBeManifest).toList()) {
            try {
                Segments.Content content = readability.segments().resolveContent(bucket, version.generation());
                content.objects().forEach((home, objects) -> objects.stream()
                        .filter(object -> object.tieredTo().isPresent() && seen.add(object.generation()))
                        .filter(object -> !(selection.bucket().orElse(home).equals(home) && isSelected(selection,
                                object)))
                        .forEach(object -> segments.computeIfAbsent(home.ref(), _ -> new ArrayList<>())
                                .add(toTieredObject(object))));
                if (!content.missing().isEmpty()) {
                    unreadable.add(version.generation().version());
                }
            } catch (ObjectStoreException e) {
                // A tiered manifest is recalled first, and the next round finds its segments.
                if (version.tieredTo().isEmpty()) {
                    if (e instanceof ObjectStoreException.Unavailable) {
                        throw e;
                    }
                    unreadable.add(version.generation().version());
                }
            }
        }
        return new Page(Optional.of(bucket.ref()),
                selected.stream().filter(object -> object.tieredTo().isPresent()).map(RecallWalk::toTieredObject)
                        .toList(),
                versionsNeedingNewStay(job, versions), next, segments, unreadable.size());
    }

    private boolean keepsLocal(Policy.PolicyVersion version, Intent move, Facts facts, Instant now)
            throws ObjectStoreException {
        Facts.Rank place = candidates.versionPosition(move.container(), move.generation().key(),
                move.generation().version())
                .orElse(Facts.Rank.CURRENT);
        return Evaluator.evaluate(version, facts.withRank(place), now).action()
                .filter(then -> then instanceof Rule.Action.Tier || then instanceof Rule.Action.Expire).isEmpty();
    }

    private static TieredObject toTieredObject(Candidate object) {
        return new TieredObject(object, object.target().orElseThrow());
    }

    private static List<Generation> versionsNeedingNewStay(RecallJob job, List<Candidate> page) {
        return page.stream()
                .filter(object -> job.selection().staying() && object.tieredTo().isEmpty()
                        && isSelected(job.selection(), object) && object.stays()
                                .filter(until -> until.isAfter(job.begun()) && !until.equals(job.stays())).isPresent())
                .map(Candidate::generation).toList();
    }

    private static boolean isSelected(RecallSelection selection, Candidate object) {
        return selection.matchesTags(object.tags()) && object.generation().key().value().startsWith(selection.prefix());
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

    /** Returns the intent ID to start after. IDs begin with their creation time. */
    private static Optional<IntentId> intentCursor(RecallSelection selection, Position from) {
        if (!from.within().isEmpty()) {
            return Optional.of(new IntentId(from.within()));
        }
        return selection.since().map(since -> "%012x".formatted(Math.max(1, since.toEpochMilli()) - 1))
                .map(time -> new IntentId(time + "0".repeat(ID_DIGITS - TIME_DIGITS)));
    }

    private static TieredObject toTieredObject(Intent move, Candidate object) {
        return new TieredObject(object, ((Movement.Tier) move.movement()).target());
    }
}
