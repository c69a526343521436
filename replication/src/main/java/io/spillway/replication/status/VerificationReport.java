package io.spillway.replication.status;

import java.time.Instant;
import java.util.List;

/**
 * The result of comparing both sites.
 *
 * @param others buckets that only the secondary has, and selected ones that it does not accept
 */
public record VerificationReport(Instant at, String site, List<OfBucket> buckets, List<String> others) {
    /**
     * The result for one bucket.
     *
     * @param position the change at which both sites were compared
     * @param slots the number of versions and delete markers
     * @param mended the ranges of a thousand slots that differed and were resent
     * @param late the objects whose data the secondary lacks
     */
    public record OfBucket(String name, long position, long slots, long bytes, long mended, long late) {}

    /** Returns the number of ranges that differed and were resent. */
    public long mended() {
        return buckets.stream().mapToLong(OfBucket::mended).sum();
    }

    /** Returns whether verification passed and both sites also have the same buckets. */
    public boolean equal() {
        return passed() && others.isEmpty();
    }

    /** Returns whether the secondary now has every object of the compared buckets. */
    public boolean passed() {
        return buckets.stream().allMatch(bucket -> bucket.late() == 0);
    }
}
