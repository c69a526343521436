package io.spillway.tier.evidence;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectFilters;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.CandidateFilter;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.LargeObjects;
import io.spillway.cluster.api.transition.LargeObjects.Segment;
import io.spillway.policy.predicate.Predicate;

/** Finds the objects that hold the content of Swift large objects. Clients usually keep them in another bucket. */
public record Segments(Candidates candidates, LargeObjects manifests) {
    /** The gateway's limit on nested manifests. */
    public static final int MAX_DEPTH = 10;
    /** The gateway's limit on the segments of a dynamic large object. */
    public static final int MAX_DYNAMIC_SEGMENTS = 10_000;

    /** Returns the segments that a version lists directly; none unless it is a manifest. */
    public List<Segment> listedSegments(ContainerEntry bucket, Generation version) throws ObjectStoreException {
        Optional<ObjectStat> stat = candidates.stat(bucket, version).filter(Segments::isManifest);
        return stat.isEmpty()
                ? List.of()
                : manifests.segments(bucket.account(), stat.get().ref().atVersion(version.version()),
                        stat.get().attributes());
    }

    private static boolean isManifest(ObjectStat stat) {
        return stat.attributes().system(ObjectFilters.MANIFEST).isPresent();
    }

    /** Returns the bucket behind a Swift container, or empty if it does not exist. */
    public Optional<ContainerEntry> bucketOf(AccountName owner, String container) throws ObjectStoreException {
        Optional<ContainerRef> bucket = manifests.bucket(owner, container);
        return bucket.isEmpty() ? Optional.empty() : candidates.container(bucket.get());
    }

    /** The current objects at a segment's key, or under its prefix. */
    public List<Candidate> currentObjects(ContainerEntry bucket, Segment segment) throws ObjectStoreException {
        if (segment.hash().isPresent()) {
            return candidates.current(bucket.ref(), new ObjectKey(segment.key())).stream().toList();
        }
        var prefix = new CandidateFilter.Matching(new Predicate.KeyStartsWith(segment.key()), Instant.EPOCH);
        return candidates.page(bucket.ref(), prefix, Optional.empty(), MAX_DYNAMIC_SEGMENTS).stream()
                .filter(object -> segment.matches(object.generation().key())).toList();
    }

    /** Whether these objects are what a static manifest asks for. A dynamic one takes any. */
    public boolean matchesManifest(ContainerEntry bucket, List<Candidate> objects, Segment segment)
            throws ObjectStoreException {
        // The marker of a nested manifest has the ETag of its joined content.
        return segment.hash().isEmpty()
                || (!objects.isEmpty() && candidates.stat(bucket, objects.getFirst().generation())
                        .map(stat -> stat.etag() + " " + stat.attributes().system(ObjectFilters.MANIFEST).orElse(""))
                        .filter(etags -> etags.contains(segment.hash().get())).isPresent());
    }

    /**
     * The current objects that a read of a version joins, through nested manifests.
     *
     * @param missing the paths of segments that were deleted or replaced
     */
    public record Content(Map<ContainerEntry, Set<Candidate>> objects, List<String> missing) {}

    public Content resolveContent(ContainerEntry bucket, Generation version) throws ObjectStoreException {
        var content = new Content(new HashMap<>(), new ArrayList<>());
        collectSegments(bucket, version, 0, content);
        return content;
    }

    private void collectSegments(ContainerEntry bucket, Generation version, int depth, Content content)
            throws ObjectStoreException {
        for (Segment segment : depth < MAX_DEPTH ? listedSegments(bucket, version) : List.<Segment>of()) {
            Optional<ContainerEntry> home = bucketOf(segment.owner(), segment.container());
            List<Candidate> objects = home.isPresent() ? currentObjects(home.get(), segment) : List.of();
            if (home.isEmpty() || !matchesManifest(home.get(), objects, segment)) {
                content.missing.add(segment.container() + "/" + segment.key());
                continue;
            }
            for (Candidate object : objects) {
                if (content.objects.computeIfAbsent(home.get(), _ -> new LinkedHashSet<>()).add(object)) {
                    collectSegments(home.get(), object.generation(), depth + 1, content);
                }
            }
        }
    }
}
