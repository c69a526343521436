package io.spillway.admin;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * This site and the other one of its pair.
 *
 * @param role what this site does: ALONE, WRITES, HANDS_OVER, FOLLOWS or RESTORED
 * @param name of the other site; null if there is none
 * @param endpoint where this site calls it; null if it calls here
 * @param epoch grows whenever the sites change their roles
 * @param patterns of the names of buckets that are replicated
 * @param heard when the other site was heard of last
 * @param complete up to which time the site that follows has everything but what is late
 * @param alone buckets that only this site has
 * @param kept buckets that are no longer replicated and whose copy stays as it is, whatever is deleted at the other site
 * @param problem why nothing goes on now
 * @param left objects that a lost site had alone, over which nobody has decided yet
 * @param refused selected buckets that the secondary does not accept; null from earlier releases
 */
@Serdeable
public record SiteAnswer(String role, @Nullable String name, @Nullable String endpoint, long epoch,
        List<String> patterns, @Nullable Instant heard, @Nullable Instant complete, List<BucketAnswer> buckets,
        List<String> alone, List<String> kept, @Nullable String problem, long left,
        @Nullable List<String> refused) {
    /** For the operator of the secondary, before and after its promotion. */
    public List<String> refusalWarnings() {
        if (refused == null || !role.equals("FOLLOWS")) {
            return List.of();
        }
        return refused.stream()
                .map(bucket -> "Bucket " + bucket + " of site " + name
                        + " was refused, so its objects are missing here."
                        + " Clients may find another bucket under that name.")
                .toList();
    }

    /**
     * A bucket that is replicated.
     *
     * @param whole whether the site that follows has been told of all that the bucket holds
     * @param lagMillis how old the first change is that is not there
     * @param late how many objects wait for their bytes there
     * @param lateObjects the first of them
     */
    @Serdeable
    public record BucketAnswer(String name, boolean whole, long lagMillis, long late, List<LateAnswer> lateObjects) {}

    /** An object whose bytes are missing at the site that follows. */
    @Serdeable
    public record LateAnswer(String key, String version, String reason, Instant since) {}

    /**
     * A certificate: what both sites held at {@code at}.
     *
     * @param equal whether nothing was missing at the site that follows, and it had no buckets besides
     * @param compared what was, in words; null in certificates from before they said it
     */
    @Serdeable
    public record ProofAnswer(Instant at, String site, boolean equal, @Nullable String compared,
            List<ProvenAnswer> buckets) {
        /** The disks are not read, which would take days. */
        public static final String COMPARED = "directory entries and their checksums; site drill reads a sample of the"
                + " bytes";
    }

    /**
     * What was compared of a bucket.
     *
     * @param position the change up to which both had everything
     * @param slots versions and delete markers
     * @param mended stretches that differed and were sent again
     * @param late objects whose bytes are missing there
     */
    @Serdeable
    public record ProvenAnswer(String name, long position, long slots, long bytes, long mended, long late) {}

    /**
     * A certificate: whether the site that follows could have taken the writes at {@code at}.
     *
     * @param complete up to which time it had everything but what was late
     * @param tookMillis how long the drill took
     * @param keys access keys that clients could have used
     */
    @Serdeable
    public record DrillAnswer(Instant at, boolean ready, Instant complete, long tookMillis, long keys,
            List<DrilledAnswer> buckets, @Nullable List<String> problems) {
        /** What would not work after a failover: settings and targets first, then buckets. */
        public List<String> findings() {
            return Stream
                    .concat(Stream.ofNullable(problems).flatMap(List::stream), buckets.stream().flatMap(
                            bucket -> bucket.problems().stream().map(problem -> bucket.name() + ": " + problem)))
                    .toList();
        }
    }

    /**
     * How the settings of the two sites compare.
     *
     * @param sharesCredentials whether those of targets are replicated
     * @param differences at most 100, blocking ones first
     * @param notes about the targets that the last promotion of this site claimed
     */
    @Serdeable
    public record SiteSettingsAnswer(boolean sharesCredentials, List<DifferenceAnswer> differences,
            List<String> notes) {}

    /** @param blocking whether a failover would lose or undo it; otherwise the secondary has chosen its own */
    @Serdeable
    public record DifferenceAnswer(String setting, String reason, boolean blocking) {}

    /**
     * What was tried with a bucket.
     *
     * @param tried whether a copy of its file has taken writes
     * @param read objects that were read and compared with their checksums
     */
    @Serdeable
    public record DrilledAnswer(String name, boolean tried, long read, long bytes, List<String> problems) {}

    /** Buckets that the other site would get no longer. */
    @Serdeable
    public record EndingAnswer(List<String> buckets) {}

    /** A token that another site is added by, good for an hour and once. */
    @Serdeable
    public record InvitationAnswer(String token) {}
}
