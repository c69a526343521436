package io.spillway.tier.evacuate;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.tier.evidence.KeptVersions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Iterates over all versions, current ones first, of the buckets that have data in a target. It skips unreadable
 * buckets.
 */
final class TargetVersionScanner {

    private static final Logger LOG = LoggerFactory.getLogger(TargetVersionScanner.class);

    private final Candidates candidates;
    private final RemoteObjects objects;
    private final String target;
    private @Nullable Iterator<ContainerEntry> buckets;
    private Optional<ContainerEntry> bucket = Optional.empty();
    private Optional<KeptVersions> cursor = Optional.empty();

    TargetVersionScanner(Candidates candidates, RemoteObjects objects, String target) {
        this.candidates = candidates;
        this.objects = objects;
        this.target = target;
    }

    /** Holds a page of one bucket's versions, whether or not they are in the target. */
    record Page(ContainerEntry container, List<Candidate> versions) {}

    /** Returns the next page; empty at the end. */
    Optional<Page> next() throws ObjectStoreException {
        if (buckets == null) {
            buckets = KeptVersions.liveBuckets(candidates).iterator();
        }
        while (cursor.isPresent() || buckets.hasNext()) {
            try {
                if (cursor.isEmpty()) {
                    bucket = Optional.of(buckets.next());
                    boolean holds = objects.usageByTarget(bucket.get().ref()).containsKey(target);
                    cursor = Optional.of(KeptVersions.START).filter(_ -> holds);
                    continue;
                }
                List<Candidate> page = cursor.get().readPage(candidates, bucket.orElseThrow().ref());
                cursor = cursor.get().cursorAfter(page);
                if (!page.isEmpty()) {
                    return Optional.of(new Page(bucket.orElseThrow(), page));
                }
            } catch (ObjectStoreException.Damaged | ObjectStoreException.Unavailable e) {
                skipBucket(e);
            }
        }
        return Optional.empty();
    }

    /** Skips the rest of the current bucket after an error. */
    void skipBucket(ObjectStoreException why) {
        LOG.warn("bucket {} is skipped while target {} is emptied: {}", bucket.orElseThrow().name(), target,
                why.getMessage());
        cursor = Optional.empty();
    }
}
