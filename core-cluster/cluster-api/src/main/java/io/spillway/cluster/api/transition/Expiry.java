package io.spillway.cluster.api.transition;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectStoreException;

/**
 * Expires versions by rule. An expired version is soft-deleted: clients do not see it and quotas do not count it, but
 * its data stays, and it can be undeleted for {@link #UNDELETE_PERIOD}. Then it is deleted permanently.
 */
public interface Expiry {
    Duration UNDELETE_PERIOD = Duration.ofDays(7);
    /** The period over which the brake, which stops mass expiry, counts expired objects. */
    Duration BRAKE_WINDOW = Duration.ofHours(24);
    /**
     * This many objects may always expire within {@link #BRAKE_WINDOW}, because a few objects are a large share of a
     * small bucket.
     */
    int BRAKE_EXEMPT_OBJECTS = 10;

    /**
     * The rule that orders an expiry.
     *
     * @param version the policy version
     * @param brake the percentage of the bucket that all rules together may expire within {@link #BRAKE_WINDOW}
     * @param keeper the change-log follower whose site replicas must survive. Nothing expires while it follows the
     *     bucket, and after the first expiry it never resumes automatically.
     */
    record ByRule(String policy, long version, String rule, int brake, Optional<String> keeper) {}

    /**
     * A version as it was when it was judged. It is left alone if anything about it has changed since.
     *
     * @param place among the versions of its key; one that has moved forward since is left alone
     * @param touched as in {@link Candidates.Candidate}
     */
    record Due(ObjectKey key, VersionId version, long place, Optional<Instant> touched) {}

    /**
     * The outcome of an expiry.
     *
     * @param expired the number of versions expired
     * @param waiting the number that the brake holds until an operator approves
     */
    record Result(long expired, long waiting) {
        public static final Result NONE = new Result(0, 0);

        public Result plus(Result other) {
            return new Result(expired + other.expired, waiting + other.waiting);
        }
    }

    /**
     * Expires versions by S3's rules: in a bucket with versions, a current one gets a delete marker; all else is set
     * aside. Once the brake holds a version of a policy, nothing more expires by that one until {@link #releaseBrake}.
     */
    Result expire(ContainerRef container, ByRule rule, List<Due> versions) throws ObjectStoreException;

    /** @param touched as in {@link Due} */
    record Retaining(ObjectKey key, VersionId version, Optional<Instant> touched, ObjectLock.Retention retention) {}

    /**
     * Sets the retention of versions, which keeps them from expiring. A version stays as it is if it has changed since
     * it was judged, or if the new retention does not cover one that is in force.
     *
     * @return how many were locked; empty if the bucket has no object lock
     */
    OptionalLong retain(ContainerRef container, List<Retaining> versions) throws ObjectStoreException;

    /**
     * An expired version that can be undeleted.
     *
     * @param marked whether a delete marker hides it, so that it is still among the bucket's versions
     * @param until when it is deleted permanently
     */
    record Expired(ObjectKey key, VersionId version, boolean marked, long bytes, Instant at, Instant until,
            String policy, String rule) {}

    /** Where a page ends. */
    record Position(ObjectKey key, VersionId version) {}

    /** Lists expired versions under the prefix after {@code after}, by key and version. A short page is the last. */
    List<Expired> listExpired(ContainerRef container, String prefix, Optional<Position> after, int limit)
            throws ObjectStoreException;

    /**
     * Undeletes versions, and exempts them from rules until {@code exemptUntil}. A version that a newer object has
     * replaced stays soft-deleted.
     *
     * @return the undeleted versions
     */
    List<VersionId> undelete(ContainerRef container, List<VersionId> versions, Instant exemptUntil)
            throws ObjectStoreException;

    /** The number and size of soft-deleted versions that still use space, excluding those behind delete markers. */
    record Aside(long versions, long bytes) {}

    Aside softDeletedUsage(ContainerRef container) throws ObjectStoreException;

    /**
     * Sums the released moves of the versions that are set aside by a rule, a history or a failover. The bucket's usage leaves
     * them out, but {@link Transitions#totals} has them until they are purged. It returns nothing
     * below format level 27.
     */
    List<TierTotals.Moves> setAsideMoves(ContainerRef container) throws ObjectStoreException;

    /** Permanently deletes soft-deleted versions now. Versions behind a delete marker stay in the bucket. */
    void purge(ContainerRef container, List<VersionId> versions) throws ObjectStoreException;

    /** The versions of policies that the brake holds in this bucket now; none in one that is being removed. */
    List<Held> brakedPolicies(ContainerRef container) throws ObjectStoreException;

    record Held(String policy, long version, Instant since) {}

    /**
     * Records an operator's approval, for the given time, of all expiries that the brake holds in this bucket.
     *
     * @return what was held; if nothing was, nothing changes
     */
    List<Held> releaseBrake(ContainerRef container, Duration time) throws ObjectStoreException;
}
