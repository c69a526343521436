package io.spillway.cluster.api.object;

import java.time.Instant;
import java.util.Optional;

/**
 * Objects whose bytes are in an archive class of a target ({@link ObjectStat#isArchived}) and have to be restored
 * before they are read.
 */
public interface ArchivedObjects {
    /** How long a restore may take; the slowest costs least. */
    enum Speed {
        BULK, STANDARD, EXPEDITED
    }

    /** The state of a requested archive restore. */
    sealed interface Restoration {
        /** The target is still restoring the object. */
        record InProgress() implements Restoration {}

        /** The restored data can be read until {@code end}. */
        record Done(Instant end) implements Restoration {}
    }

    /**
     * Returns the status of the object's archive restore as this node knows it, or empty if there was none or it has
     * expired.
     */
    Optional<Restoration> restoration(RequestContext context, ObjectRef ref) throws ObjectStoreException;

    /**
     * Requests a restore that keeps the data readable for this many days. One request restores all objects of a pack.
     *
     * @return the previous state; empty if this was the first request
     * @throws ObjectStoreException.NotArchived if the data is readable without a restore
     */
    Optional<Restoration> restore(RequestContext context, ObjectRef ref, int days, Speed speed)
            throws ObjectStoreException;
}
