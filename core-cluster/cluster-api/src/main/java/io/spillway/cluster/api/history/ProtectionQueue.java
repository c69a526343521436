package io.spillway.cluster.api.history;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Intent.Generation;

/**
 * The versions of a protected bucket that no target has yet. A version enters the queue in the commit that writes it,
 * and leaves it in the commit that gives it a remote copy. So every backup of the bucket's file knows exactly what it
 * lacks.
 */
public interface ProtectionQueue {
    /**
     * How far protection is.
     *
     * @param seeding whether versions from before it was turned on have yet to be queued
     * @param oldest the time of the oldest write that waits
     * @param mark of the last logged change, for {@link #publishRecoveryPoint}
     * @param recoveryPoint every write that was acknowledged before it can be restored; {@link Instant#MAX} if all can;
     *     empty until the first copy is complete, and while an older version has lost its copy
     */
    record Progress(boolean seeding, Optional<Instant> oldest, long mark, Optional<Instant> recoveryPoint) {}

    /** Queues a page of the versions that were written before protection was turned on. */
    void queueExistingVersions(ContainerRef bucket) throws ObjectStoreException;

    /** Why a version is in the queue. Only those that wait hold the recovery point back. */
    enum Standing {
        WAITING,
        /** A hold rule keeps the version on the premises. */
        HELD,
        /** The version's data is lost. */
        LOST
    }

    /** A version, with the time of its write; the epoch if it is older than the protection. */
    record Queued(Candidate version, Instant time) {}

    /** Lists queued versions in the order of their writes, from a time or after a version. */
    List<Queued> listQueued(ContainerRef bucket, Standing standing, Instant from, Optional<VersionId> after, int limit)
            throws ObjectStoreException;

    /** Changes the status of queued versions. A version that is set to waiting waits from now on. */
    void setStanding(ContainerRef bucket, List<VersionId> versions, Standing standing) throws ObjectStoreException;

    /**
     * Publishes a recovery point. The target must hold a backup that was begun after {@code before} was read.
     *
     * @param time when {@code before} was read
     */
    void publishRecoveryPoint(ContainerRef bucket, Progress before, Instant time) throws ObjectStoreException;

    /** Returns those of these versions that a restore might set aside, because they changed after the recovery point. */
    Set<VersionId> findBeyondRecoveryPoint(ContainerRef bucket, List<Generation> versions) throws ObjectStoreException;

    LaterWrites laterWrites();

    /** Versions that entered the history together. */
    record Batch(long id, List<Candidate> versions) {}

    /**
     * Returns the oldest history batch before a time that still has its local copies, and no version that awaits
     * protection.
     */
    Optional<Batch> oldestUnreleasedBatch(ContainerRef bucket, Instant before) throws ObjectStoreException;

    void markReleased(ContainerRef bucket, long batch) throws ObjectStoreException;

    /**
     * Drops the protection copies of versions that are also local and have no open intent. The caller must have read
     * the local data. In a protected bucket the versions are queued again.
     */
    void dropProtectionCopies(ContainerRef bucket, List<Generation> versions) throws ObjectStoreException;
}
