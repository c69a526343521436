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
     * What was compared of a bucket.
     *
     * @param position the change up to which both had everything
     * @param slots versions and delete markers
     * @param mended stretches of a thousand slots that differed, and were sent again
     * @param late objects whose bytes are missing there
     */
    public record OfBucket(String name, long position, long slots, long bytes, long mended, long late) {}

    /** Stretches that differed, and were sent again. */
    public long mended() {
        return buckets.stream().mapToLong(OfBucket::mended).sum();
    }

    /** Whether both have the same buckets, too. */
    public boolean equal() {
        return holds() && others.isEmpty();
    }

    /** Whether nothing differs now in the buckets of this site and nothing is missing. */
    public boolean holds() {
        return buckets.stream().allMatch(bucket -> bucket.late() == 0);
    }
}
