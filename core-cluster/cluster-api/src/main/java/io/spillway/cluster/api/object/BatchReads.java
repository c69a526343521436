package io.spillway.cluster.api.object;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;

/**
 * Reads many objects of one bucket at a time, for the appliance's own jobs. These reads need no permissions, and do not
 * count as reads by a client.
 */
public interface BatchReads {
    /**
     * A current version as a listing shows it, which is without its tags.
     *
     * @param lastRead in steps of a day; empty if it was never read
     * @param onlyTarget the target of a version that has no local copy
     */
    record Listed(ObjectStat stat, Optional<Instant> lastRead, Optional<String> onlyTarget) {}

    /** The current versions of the keys that have one. Neighbouring keys share one page of the bucket. */
    Map<ObjectKey, Listed> find(ContainerName bucket, Collection<ObjectKey> keys) throws ObjectStoreException;

    record KeyAndSize(String key, long size) {}

    /**
     * Returns the next current objects under a prefix, in key order. Only an empty page is the end. It is for counting:
     * several times faster than a listing, it does not verify the rows.
     */
    List<KeyAndSize> listSizes(ContainerName bucket, String prefix, String after) throws ObjectStoreException;

    /**
     * Reads small versions into memory and verifies them. Neighbours in a pack share one request, and bypass the read
     * cache. The caller bounds the sum of the sizes.
     *
     * @return the content of each version, or empty if it has to be read by {@link ObjectReader#get}: it is gone,
     *         archived, damaged, a manifest, or has several metachunks
     */
    List<Optional<ObjectContent>> fetch(ContainerName bucket, List<ObjectStat> versions) throws ObjectStoreException;

    /** Returns a view of an earlier moment. Its objects can be passed to {@link #fetch}. */
    BucketAsOf asOf(ContainerName bucket, Instant moment);

    /** Works like {@link #fetch}, but reads only the copies in targets, even where local ones exist. */
    List<Optional<ObjectContent>> fetchFromTargets(ContainerName bucket, List<ObjectStat> versions)
            throws ObjectStoreException;

    /**
     * Opens a version's copy in its target, past local copies and the read cache.
     *
     * @throws ObjectStoreException.NoSuchVersion if no target has the version, also during the read
     */
    ObjectContent openInTarget(ContainerName bucket, ObjectStat version) throws ObjectStoreException;
}
