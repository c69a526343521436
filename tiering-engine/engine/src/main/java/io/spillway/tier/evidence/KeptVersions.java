package io.spillway.tier.evidence;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent.Generation;

/**
 * The walk over all that is kept: live and deleted buckets, and in each the current versions by key, then the
 * noncurrent ones and the history by ID. An instance is a position in one bucket; jobs store its cursor.
 */
public record KeptVersions(String cursor) {
    public static final KeptVersions START = new KeptVersions("k");
    private static final int PAGE_SIZE = 2048;

    /** The live buckets by name, then the deleted ones. */
    public static List<ContainerEntry> liveAndDeletedBuckets(Candidates candidates) throws ObjectStoreException {
        Set<ContainerEntry> buckets = new LinkedHashSet<>(liveBuckets(candidates));
        buckets.addAll(candidates.deletedContainers());
        return List.copyOf(buckets);
    }

    /** The buckets whose versions can move. A deleted bucket is frozen until it is rolled back. */
    public static List<ContainerEntry> liveBuckets(Candidates candidates) throws ObjectStoreException {
        List<ContainerEntry> buckets = new ArrayList<>();
        List<ContainerEntry> page = candidates.containers(Optional.empty(), PAGE_SIZE);
        while (buckets.addAll(page)) {
            page = candidates.containers(Optional.of(page.getLast().name()), PAGE_SIZE);
        }
        return buckets;
    }

    public interface Visitor {
        void visit(List<Candidate> page) throws ObjectStoreException;
    }

    public static void forEachPage(Candidates candidates, ContainerRef bucket, Visitor visitor)
            throws ObjectStoreException {
        for (Optional<KeptVersions> at = Optional.of(START); at.isPresent();) {
            List<Candidate> page = at.get().readPage(candidates, bucket);
            visitor.visit(page);
            at = at.get().cursorAfter(page);
        }
    }

    /** Whether a version is only kept for a rollback or an undelete, where no client can reach it. */
    public static boolean isSetAside(Candidates candidates, ContainerRef bucket, Generation version)
            throws ObjectStoreException {
        return candidates.versionPosition(bucket, version.key(), version.version()).isEmpty();
    }

    public boolean isAtCurrent() {
        return cursor.startsWith("k");
    }

    /** The versions at this position. An empty page need not be the last. */
    public List<Candidate> readPage(Candidates candidates, ContainerRef bucket) throws ObjectStoreException {
        Optional<String> after = Optional.of(cursor.substring(1)).filter(at -> !at.isEmpty());
        return isAtCurrent()
                ? candidates.page(bucket, Candidates.CandidateFilter.ALL, after.map(ObjectKey::new), PAGE_SIZE)
                : candidates.noncurrentVersions(bucket, after.map(VersionId::new), PAGE_SIZE);
    }

    /** Returns the cursor after this page; empty at the end of the bucket. */
    public Optional<KeptVersions> cursorAfter(List<Candidate> page) {
        if (page.isEmpty()) {
            return Optional.of(new KeptVersions("v")).filter(_ -> isAtCurrent());
        }
        Generation last = page.getLast().generation();
        return Optional.of(new KeptVersions(isAtCurrent() ? "k" + last.key().value() : "v" + last.version().value()));
    }
}
