package io.spillway.cluster.api.transition;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;

/** Resolves the manifests of Swift large objects, whose content is in other objects. */
public interface LargeObjects {
    /** This instance serves a store without large object manifests. */
    LargeObjects NONE = new LargeObjects() {
    };

    /** The bucket that has this Swift name now. */
    default Optional<ContainerRef> bucket(AccountName owner, String container) throws ObjectStoreException {
        return Optional.empty();
    }

    /**
     * Returns the segments that one version of a manifest names, whether or not they exist. A static manifest is read,
     * from its target if it is tiered.
     *
     * @throws ObjectStoreException if the manifest cannot be read
     */
    default List<Segment> segments(AccountName owner, ObjectRef manifest, ObjectAttributes attributes)
            throws ObjectStoreException {
        return List.of();
    }

    /**
     * One segment of a static large object, or all segments of a dynamic one.
     *
     * @param container the Swift name
     * @param key the prefix, for a dynamic large object
     * @param hash the start of the ETag that the segment must have; empty for a dynamic large object
     */
    record Segment(AccountName owner, String container, String key, Optional<String> hash) {
        public boolean matches(ObjectKey other) {
            return hash.isPresent() ? other.value().equals(key) : other.value().startsWith(key);
        }
    }
}
