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
 * What rules expire. A version that expires is set aside with its bytes, wherever they are: clients see it no more, and it
 * does not count against quotas, but it can be brought back for {@link #KEPT}. Then it goes for good.
 */
public interface Expiry {
    Duration KEPT = Duration.ofDays(7);
    /** The brake looks back so far. */
    Duration BRAKED = Duration.ofHours(24);
    /** So many objects of a bucket may always expire within {@link #BRAKED}: a few of a small bucket are a large part of it. */
    int ALWAYS = 10;

    /**
     * The rule that says so.
     *
     * @param version of the policy
     * @param brake the percentage of the bucket that may expire within {@link #BRAKED}, by all rules together
     * @param keeper who has copies that are to stay, as a follower of the change log. Nothing expires while it follows the bucket,
     *     and from the first version that does, it never follows it again by itself.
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
     * What became of due versions.
     *
     * @param expired how many did
     * @param waiting how many the brake holds back, until a person lets them go
     */
    record Result(long expired, long waiting) {
        public static final Result NONE = new Result(0, 0);

        public Result plus(Result other) {
            return new Result(expired + other.expired, waiting + other.waiting);
        }
    }

    /**
     * Expires versions by S3's rules: in a bucket with versions, a current one gets a delete marker; all else is set aside. Once the
     * brake holds a version of a policy, nothing more expires by that one until {@link #allow}.
     */
    Result expire(ContainerRef container, ByRule rule, List<Due> versions) throws ObjectStoreException;

    /** @param touched as in {@link Due} */
    record Retaining(ObjectKey key, VersionId version, Optional<Instant> touched, ObjectLock.Retention retention) {}

    /**
     * Sets the retention of versions, which keeps them from expiring. A version stays as it is if it has changed since it was judged, or if
     * the new retention does not cover one that is in force.
     *
     * @return how many were locked; empty if the bucket has no object lock
     */
    OptionalLong retain(ContainerRef container, List<Retaining> versions) throws ObjectStoreException;

    /**
     * What can be brought back.
     *
     * @param marked whether the object is behind a delete marker, and still among the bucket's versions
     * @param bytes of the object
     * @param until when it goes for good
     */
    record Expired(ObjectKey key, VersionId version, boolean marked, long bytes, Instant at, Instant until,
            String policy, String rule) {}

    /** Where a page ends. */
    record Position(ObjectKey key, VersionId version) {}

    /** By key, then version, behind {@code after}, with keys that begin with the prefix; a page that is not full is the last. */
    List<Expired> expired(ContainerRef container, String prefix, Optional<Position> after, int limit)
            throws ObjectStoreException;

    /**
     * Brings versions back to where they were, and rules leave them there until {@code stays}. Where a newer object has
     * taken the place of one, that one stays set aside.
     *
     * @return those that are back
     */
    List<VersionId> bringBack(ContainerRef container, List<VersionId> versions, Instant stays)
            throws ObjectStoreException;

    /** What rules have expired takes room until its time is over: so many versions without a delete marker, and their bytes. */
    record Aside(long versions, long bytes) {}

    Aside aside(ContainerRef container) throws ObjectStoreException;

    /** Removes such versions for good now. What a delete marker hides stays among the bucket's versions. */
    void drop(ContainerRef container, List<VersionId> versions) throws ObjectStoreException;

    /** The versions of policies that the brake holds in this bucket now; none in one that is being removed. */
    List<Held> held(ContainerRef container) throws ObjectStoreException;

    record Held(String policy, long version, Instant since) {}

    /**
     * A person has looked, and lets everything expire that the brake holds in this bucket, for so long from now.
     *
     * @return what was held; nothing changes if nothing was
     */
    List<Held> allow(ContainerRef container, Duration time) throws ObjectStoreException;
}
