package io.spillway.tier.evidence;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent.Generation;

/**
 * The buckets in which one bucket's large objects have segments. It reads all manifests once, and afterwards only
 * those that have changed.
 */
final class SegmentBuckets {
    /** Tiered manifests take a request each. The next call continues. */
    private static final Duration TIME_SLICE = Duration.ofSeconds(2);

    /** The number is bounded, because clients choose the containers in a manifest. */
    private static final int MAX_CONTAINERS = 1000;

    private final Segments segments;
    private final ContainerEntry bucket;
    /** Maps each segment container's name to one manifest that uses it. The container may not exist yet. */
    private final Map<String, Generation> manifestBySegmentBucket = new LinkedHashMap<>();
    private Optional<Instant> since = Optional.empty();
    private Optional<ObjectKey> cursor = Optional.empty();
    private Instant passBegun = Instant.EPOCH;
    private long passPosition;
    private long position = -1;

    SegmentBuckets(Segments segments, ContainerEntry bucket) {
        this.segments = segments;
        this.bucket = bucket;
    }

    /**
     * The segment buckets, each with one manifest that uses it.
     *
     * @param incomplete why the list may be incomplete
     */
    record ScanResult(Map<ContainerEntry, Generation> examples, Optional<String> incomplete) {}

    /** @param now the position of the bucket's last change */
    synchronized ScanResult find(long now, Readability readability) throws ObjectStoreException {
        Optional<String> incomplete = now == position ? Optional.empty() : scan(now, readability);
        Map<ContainerEntry, Generation> homes = new LinkedHashMap<>();
        for (Map.Entry<String, Generation> example : manifestBySegmentBucket.entrySet()) {
            segments.bucketOf(bucket.account(), example.getKey())
                    .ifPresent(home -> homes.put(home, example.getValue()));
        }
        return new ScanResult(homes, incomplete);
    }

    private Optional<String> scan(long now, Readability readability) throws ObjectStoreException {
        Candidates candidates = segments.candidates();
        if (cursor.isEmpty()) {
            passBegun = candidates.scanState(bucket.ref()).time();
            passPosition = now;
        }
        List<Candidate> page = candidates.manifests(bucket.ref(), "", cursor, since);
        long deadline = System.nanoTime() + TIME_SLICE.toNanos();
        for (; !page.isEmpty(); page = candidates.manifests(bucket.ref(), "", cursor, since)) {
            for (Candidate manifest : page) {
                Generation version = manifest.generation();
                if (System.nanoTime() - deadline > 0) {
                    return Optional.of("the segments of its large objects are still being located");
                }
                if (manifestBySegmentBucket.size() > MAX_CONTAINERS) {
                    return Optional
                            .of("its large objects have segments in more than " + MAX_CONTAINERS + " containers");
                }
                try {
                    segments.listedSegments(bucket, version)
                            .forEach(segment -> manifestBySegmentBucket.put(segment.container(),
                                    version));
                } catch (ObjectStoreException e) {
                    // A manifest that is lost itself is counted as such.
                    if (readability.findLosses(bucket, List.of(manifest)).isEmpty()) {
                        return Optional.of("the segments of " + Shell.quote(version.key().value())
                                + " are unknown, because its manifest cannot be read: " + e.getMessage());
                    }
                }
                cursor = Optional.of(version.key());
            }
        }
        cursor = Optional.empty();
        since = Optional.of(passBegun);
        position = passPosition;
        return position == now ? Optional.empty() : scan(now, readability);
    }

    /** Starts over if an example is no longer current, since its bucket may not be needed any more. */
    synchronized boolean resetIfOutdated() throws ObjectStoreException {
        for (Generation example : manifestBySegmentBucket.values()) {
            if (segments.candidates().current(bucket.ref(), example.key()).map(Candidate::generation)
                    .filter(example::equals).isEmpty()) {
                manifestBySegmentBucket.clear();
                since = Optional.empty();
                cursor = Optional.empty();
                position = -1;
                return true;
            }
        }
        return false;
    }
}
