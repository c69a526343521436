package io.spillway.cluster.api.object;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.name.ObjectKey;

/**
 * A bucket's objects as clients saw them at an earlier moment, with the keys and the metadata of that time. It changes
 * nothing and checks no permissions. Each call throws {@link ObjectStoreException.OutsideHistory} once the history no
 * longer reaches back to the moment, so no result mixes two times.
 */
public interface BucketAsOf {
    /**
     * A page in key order. Only the last one may be empty.
     *
     * @param gone the keys whose version of that moment no longer exists
     * @param maybeDeleted the keys of those objects that a delete marker, since removed, may have hidden
     * @param next the key after which the next page begins; empty at the end
     */
    record Page(List<ObjectStat> objects, List<ObjectKey> gone, List<ObjectKey> maybeDeleted, Optional<String> next) {}

    /**
     * How well a moment is known.
     *
     * @param logged false if the bucket has no history, and the moment is derived from its versions
     */
    record Coverage(boolean logged) {}

    Instant moment();

    /** Checks that the moment can be read, and is neither in the future nor near a fault of the clock. */
    Coverage requireCovered() throws ObjectStoreException;

    /** Lists the keys with a prefix behind {@code after}. It looks at {@code limit} keys first, and may return more. */
    Page list(String prefix, String after, int limit) throws ObjectStoreException;

    /** Returns empty if the key had no object, or that version is gone. */
    Optional<ObjectStat> find(ObjectKey key) throws ObjectStoreException;

    /** Opens the content that clients uploaded. For a Swift large object it is that of its segments at the moment. */
    ObjectContent open(ObjectKey key) throws ObjectStoreException;
}
