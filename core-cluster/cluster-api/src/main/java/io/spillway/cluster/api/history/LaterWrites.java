package io.spillway.cluster.api.history;

import java.time.Instant;
import java.util.List;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Intent.Generation;

/**
 * The writes that reached a bucket's backup without an earlier write, and that a restore has therefore set aside. They
 * stay until an operator takes or discards them.
 */
public interface LaterWrites {
    /** Describes how a key has changed after the recovery point. */
    enum Kind {
        /** It was written or edited. */
        WRITTEN,
        /** It was written, and a client has changed it since the restore. */
        CONFLICT,
        /** It was deleted. A delete is never repeated, because it may be the second half of a move whose copy is lost. */
        DELETED
    }

    /**
     * @param id its position in the list
     * @param time of the key's last change before the backup
     * @param versions the versions that are set aside, oldest first
     */
    record LaterWrite(long id, ObjectKey key, Kind kind, Instant time, List<Generation> versions) {}

    enum Decision {
        /** Brings a write back, unless it conflicts. */
        TAKE,
        /** Brings a write back. The client's newer version goes into the history, unless it is locked. */
        REPLACE,
        /** Deletes its versions permanently, unless they are locked. */
        DISCARD
    }

    long count(ContainerRef bucket) throws ObjectStoreException;

    /** Lists the writes after an ID, which is 0 at first. */
    List<LaterWrite> list(ContainerRef bucket, long after, int limit) throws ObjectStoreException;

    /**
     * Applies a decision to at most {@link History#MAX_KEYS} writes, atomically. Those to which it does not apply stay
     * in the list. It needs format level 27.
     */
    void settle(ContainerRef bucket, List<Long> ids, Decision decision) throws ObjectStoreException;
}
