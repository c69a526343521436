package io.spillway.tier.protect;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.LargeObjects.Segment;
import io.spillway.tier.evidence.Loss;
import io.spillway.tier.evidence.Readability;
import io.spillway.tier.evidence.Segments;

/** Finds the keys whose earlier content could not be read after a rollback. For one thread. */
final class RollbackCheck {
    private final Readability.Probe probe;
    private final Segments segments;
    private final Candidates candidates;
    private final History history;
    private final Rollback.Selection selection;

    RollbackCheck(Readability readability, Rollback.Selection selection) {
        this.probe = readability.probe();
        this.segments = readability.segments();
        this.candidates = readability.candidates();
        this.history = readability.history();
        this.selection = selection;
    }

    /** Returns the reason for each step that would make an unreadable version current. */
    Map<ObjectKey, String> findUnreadable(List<History.Step> steps) throws ObjectStoreException {
        ContainerEntry bucket = bucket();
        Map<ObjectKey, Candidate> versions = new LinkedHashMap<>();
        for (History.Step step : steps) {
            earlierVersion(bucket, step).ifPresent(version -> versions.put(step.key(), version));
        }
        Map<VersionId, Loss> losses = probe.findLosses(bucket, List.copyOf(versions.values()));
        Map<ObjectKey, String> obstacles = new LinkedHashMap<>();
        for (Map.Entry<ObjectKey, Candidate> entry : versions.entrySet()) {
            Generation version = entry.getValue().generation();
            Loss loss = losses.get(version.version());
            Optional<String> why = loss == null
                    ? segmentFault(bucket, version, new HashSet<>(), 0)
                    : Optional.of("the earlier content " + loss.describe());
            why.ifPresent(reason -> obstacles.put(entry.getKey(), reason));
        }
        return obstacles;
    }

    /** Reports the large objects whose manifest is as it was, while their segments are not. */
    void checkUnchangedManifests(BiConsumer<Generation, String> broken) throws ObjectStoreException {
        ContainerEntry bucket = bucket();
        List<Candidate> page = manifests(Optional.empty());
        for (; !page.isEmpty(); page = manifests(Optional.of(page.getLast().generation().key()))) {
            for (Candidate manifest : page) {
                ObjectKey key = manifest.generation().key();
                if (selection.includes(key) && changes(bucket, key.value(), key::equals).isEmpty()) {
                    segmentFault(bucket, manifest.generation(), new HashSet<>(), 0)
                            .ifPresent(why -> broken.accept(manifest.generation(), why));
                }
            }
        }
    }

    private List<Candidate> manifests(Optional<ObjectKey> after) throws ObjectStoreException {
        return candidates.manifests(selection.container(), selection.prefix(), after, Optional.empty());
    }

    private ContainerEntry bucket() throws ObjectStoreException {
        return candidates.container(selection.container())
                .orElseThrow(() -> new ObjectStoreException.NoSuchContainer(selection.bucket()));
    }

    private Optional<Candidate> earlierVersion(ContainerEntry bucket, History.Step step) throws ObjectStoreException {
        return step.version().isEmpty()
                ? Optional.empty()
                : candidates.findVersion(bucket.ref(), step.key(), step.version().get().version());
    }

    private Optional<String> segmentFault(ContainerEntry bucket, Generation version, Set<Segment> visited, int depth)
            throws ObjectStoreException {
        List<Segment> named;
        try {
            named = depth < Segments.MAX_DEPTH ? segments.listedSegments(bucket, version) : List.of();
        } catch (ObjectStoreException.NoSuchContainer _) {
            // The plan cannot read a deleted bucket's manifests. The rollback reopens the bucket, and asks again.
            return Optional.empty();
        } catch (ObjectStoreException.Unavailable e) {
            throw e;
        } catch (ObjectStoreException e) {
            return Optional.of("the manifest that names the segments cannot be read: " + e.getMessage());
        }
        for (Segment segment : named) {
            Optional<String> fault = visited.add(segment) ? segmentFault(segment, visited, depth) : Optional.empty();
            if (fault.isPresent()) {
                return fault;
            }
        }
        return Optional.empty();
    }

    private Optional<String> segmentFault(Segment segment, Set<Segment> visited, int depth)
            throws ObjectStoreException {
        Optional<ContainerEntry> home = segments.bucketOf(segment.owner(), segment.container());
        if (home.isEmpty()) {
            return Optional.of("segments were in the deleted container " + segment.container()
                    + "; roll that back first, then repeat this rollback");
        }
        ContainerEntry bucket = home.get();
        Optional<List<Candidate>> objects = afterRollback(bucket, segment);
        if (objects.isEmpty() || !segments.matchesManifest(bucket, objects.get(), segment)) {
            return Optional.of("segments in container " + segment.container() + " were deleted or changed; first run:"
                    + " spillway bucket rollback " + bucket.name().localName() + " --to " + selection.moment()
                    + ", then repeat this rollback");
        }
        Optional<String> fault = probe.findLosses(bucket, objects.get()).values().stream().findFirst()
                .map(loss -> "a segment in container " + segment.container() + " " + loss.describe());
        for (Candidate object : objects.get()) {
            fault = fault.isPresent() ? fault : segmentFault(bucket, object.generation(), visited, depth + 1);
        }
        return fault;
    }

    /**
     * Returns the objects that a segment resolves to after the rollback; empty if they will differ from those at the
     * rollback time.
     */
    private Optional<List<Candidate>> afterRollback(ContainerEntry bucket, Segment segment)
            throws ObjectStoreException {
        Map<ObjectKey, Candidate> objects = new HashMap<>();
        segments.currentObjects(bucket, segment).forEach(object -> objects.put(object.generation().key(), object));
        boolean dynamic = segment.hash().isEmpty();
        for (History.Step step : changes(bucket, segment.key(), segment::matches)) {
            if (bucket.ref().equals(selection.container()) && selection.includes(step.key())
                    && step.action() != History.Action.GONE) {
                objects.remove(step.key());
                earlierVersion(bucket, step).ifPresent(object -> objects.put(step.key(), object));
            } else if (dynamic) {
                return Optional.empty();
            }
        }
        // Without a history, deleted segments leave no trace.
        return objects.isEmpty() && !history.state(bucket.ref()).covers(selection.moment())
                ? Optional.empty()
                : Optional.of(List.copyOf(objects.values()));
    }

    /** The first keys under a prefix whose current object differs from that of the moment, as far as they match. */
    private List<History.Step> changes(ContainerEntry bucket, String prefix, Predicate<ObjectKey> matches)
            throws ObjectStoreException {
        List<History.Step> changes = new ArrayList<>();
        Optional<ObjectKey> after = Optional.empty();
        do {
            History.Steps page = history.differences(bucket.ref(), selection.moment(), prefix, after);
            page.steps().stream().filter(step -> matches.test(step.key()) && step.action() != History.Action.VERSIONS)
                    .forEach(changes::add);
            after = page.next().filter(matches);
        } while (after.isPresent() && changes.size() < 2 * Segments.MAX_DYNAMIC_SEGMENTS);
        return changes;
    }
}
