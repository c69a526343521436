package io.spillway.cluster.api.history;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Intent.Generation;

/**
 * The versions of a protected bucket that no target has yet. A version enters the queue in the commit that writes it, and leaves it in the
 * commit that gives it a remote copy. So every backup of the bucket's file knows exactly what it lacks.
 */
public interface ProtectionQueue {
    /**
     * How far protection is.
     *
     * @param seeding whether versions from before it was turned on have yet to be queued
     * @param oldest the time of the oldest write that waits
     * @param mark of the last logged change, for {@link #publish}
     * @param recoveryPoint every write that was acknowledged before it can be restored; {@link Instant#MAX} if all can; empty until
     *        the first copy is complete, and while an older version has lost its copy
     */
    record Progress(boolean seeding, Optional<Instant> oldest, long mark, Optional<Instant> recoveryPoint) {}

    /** Queues a page of the versions that were written before protection was turned on. */
    void seed(ContainerRef bucket) throws ObjectStoreException;

    /** Why a version is in the queue. Only those that wait hold the recovery point back. */
    enum Standing {
        WAITING,
        /** A hold keeps it on the premises. */
        HELD,
        /** Its bytes are gone. */
        LOST
    }

    /** A version, with the time of its write; the epoch if it is older than the protection. */
    record Queued(Candidate version, Instant time) {}

    /** In the order of their times, from a time or behind one of them. */
    List<Queued> page(ContainerRef bucket, Standing standing, Instant from, Optional<VersionId> after, int limit)
            throws ObjectStoreException;

    /** A version that waits again does so from now on. */
    void mark(ContainerRef bucket, List<VersionId> versions, Standing standing) throws ObjectStoreException;

    /**
     * Notes a recovery point. The target must hold a backup that was begun after {@code before} was read.
     *
     * @param time when that was
     */
    void publish(ContainerRef bucket, Progress before, Instant time) throws ObjectStoreException;

    /** Versions that were set aside together. */
    record Batch(long id, List<Candidate> versions) {}

    /** The oldest batch that was set aside before a time, is not released, and has no version that waits. */
    Optional<Batch> unreleased(ContainerRef bucket, Instant before) throws ObjectStoreException;

    void released(ContainerRef bucket, long batch) throws ObjectStoreException;

    /**
     * Gives up the remote copies of versions that are on the volumes too and have no open intent. The caller has read the local
     * bytes. In a protected bucket they wait again.
     */
    void dropCopies(ContainerRef bucket, List<Generation> versions) throws ObjectStoreException;
}
