package io.spillway.transfer.s3;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.object.ObjectReader.VersionListing.Entry;
import io.spillway.cluster.api.object.ObjectReader.VersionListing.Marker;
import io.spillway.cluster.api.object.ObjectReader.VersionListing.Version;

/**
 * Pairs the source's versions of one key with the bucket's, by time, size and ETag. Both lists are oldest first.
 *
 * <p>The store orders versions by arrival, so only those behind the last pair can still be copied.
 */
final class VersionMatch {
    private final List<SourceVersion> source;
    private final List<Entry> bucket;
    private final List<Optional<Entry>> copies = new ArrayList<>();
    private int next;

    private record Identity(Instant modified, long size, String etag, boolean marker) {
        static Identity of(SourceVersion version) {
            return new Identity(version.modified(), version.size(), version.storedEtag(), version.marker());
        }

        static Identity of(Entry entry) {
            return switch (entry) {
                case Version version ->
                    new Identity(version.stat().modified(), version.stat().size(), version.stat().etag(), false);
                case Marker marker -> new Identity(marker.marker().modified(), 0, "", true);
            };
        }
    }

    /** @param lost entries of the bucket whose bytes are gone; they pair with nothing */
    VersionMatch(List<SourceVersion> source, List<Entry> bucket, Set<Entry> lost) {
        this.source = source;
        this.bucket = bucket;
        Map<Identity, Deque<Integer>> places = new HashMap<>();
        for (int i = 0; i < bucket.size(); i++) {
            if (!lost.contains(bucket.get(i))) {
                places.computeIfAbsent(Identity.of(bucket.get(i)), _ -> new ArrayDeque<>(1)).add(i);
            }
        }
        int last = -1;
        for (SourceVersion version : source) {
            Deque<Integer> candidates = places.getOrDefault(Identity.of(version), new ArrayDeque<>(0));
            // The latest version may have been copied again, to correct its headers.
            Integer place = copies.size() == source.size() - 1 ? candidates.pollLast() : candidates.poll();
            while (place != null && place <= last) {
                place = candidates.poll();
            }
            copies.add(place == null ? Optional.empty() : Optional.of(bucket.get(place)));
            if (place != null) {
                last = place;
                next = copies.size();
            }
        }
    }

    /** The bucket's copy of the source's version at this index. */
    Optional<Entry> copy(int index) {
        return copies.get(index);
    }

    /** Returns the index of the first version to copy; all later ones are copied too. */
    int next() {
        return next;
    }

    /** The bucket's latest version or delete marker. */
    Optional<Entry> latest() {
        return bucket.isEmpty() ? Optional.empty() : Optional.of(bucket.getLast());
    }

    /**
     * Whether the bucket's latest version is not from the source, and later than what the source would put in its
     * place.
     */
    boolean isNewerInBucket() {
        if (bucket.isEmpty()) {
            return false;
        }
        Identity latest = Identity.of(bucket.getLast());
        if (source.stream().skip(Math.max(0, next - 1)).map(Identity::of).anyMatch(latest::equals)) {
            return false;
        }
        // The same bytes that another tool uploaded are replaced, so that they get their age.
        boolean sameBytes = !latest.marker() && latest.etag().equals(source.getLast().etag());
        return next == source.size() || latest.modified().isAfter(source.get(next).modified()) && !sameBytes;
    }
}
