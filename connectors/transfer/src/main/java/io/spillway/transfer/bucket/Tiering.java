package io.spillway.transfer.bucket;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.policy.Policy.PolicyVersion;

/**
 * What an import needs from the tiering engine, so that an archive larger than the local disks can flow through to its
 * target.
 */
public interface Tiering {
    /**
     * The policy that governs a bucket and the bucket's S3 lifecycle, as far as they exist. The bucket need not exist.
     */
    List<PolicyVersion> governingPolicies(AccountName account, ContainerName bucket) throws ObjectStoreException;

    /** Asks for a run of a policy now, and returns at once. Returns the reason if it cannot run. */
    Optional<String> requestRun(PolicyVersion policy);

    /** False if the policy is paused or frozen, or runs only on request. */
    boolean isScheduled(PolicyVersion policy);

    /** Whether objects of the bucket are on their way to or from a target. */
    boolean hasOpenMoves(ContainerName bucket) throws ObjectStoreException;

    /** Returns the capacity of the local disks, at most a second old. */
    Capacity capacity();

    /** The alarm of a target, which may be why no space is freed. */
    Optional<String> targetAlarm();

    DirectTargets directTargets();

    OffloadTargets offloadTargets();

    /**
     * Returns a lookup of lost objects in one bucket, valid for one attempt of a job.
     *
     * @param maxAge for how long the lookup may trust that the bucket has no sign of damage
     */
    Losses losses(Duration maxAge) throws ObjectStoreException;

    /** Finds objects that are still listed but whose data is lost. It reads only metadata. */
    interface Losses {
        Set<VersionId> findLost(ContainerName bucket, List<ObjectStat> objects) throws ObjectStoreException;
    }

    /** Capacity in logical bytes: an object with two replicas counts once. */
    record Capacity(long total, long free) {}
}
