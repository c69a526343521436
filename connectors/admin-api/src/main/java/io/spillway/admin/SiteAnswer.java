package io.spillway.admin;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * The status of site replication.
 *
 * @param name the peer site; null if there is none
 * @param endpoint the peer's URL; null if the peer connects to this site
 * @param epoch increases with each role change
 * @param patterns the name patterns of replicated buckets
 * @param heard the last contact with the peer
 * @param complete the time up to which the secondary has everything except late objects
 * @param alone buckets that only this site has
 * @param kept buckets no longer replicated, whose site replica is unaffected by deletions at the peer
 * @param problem why replication is stalled
 * @param left unreplicated objects of a former primary that await a decision
 * @param refused selected buckets that the secondary does not accept
 * @param excluded the primary's buckets that an operator has excluded by name
 * @param losses at the secondary, what a forced promotion would lack apart from the latest writes
 * @param peerRootKeys the IDs of the peer's root keys, which work here until the sites are unpaired
 * @param assessment the verdict, in the response to a promotion
 * @param unordered the buckets whose later writes may overtake earlier ones; null from earlier releases
 * @param bandwidth the limit for replication, with its time windows
 * @param zone the time zone of those windows; UTC if null
 * @param newerBackups what the targets have that this site lacks, in the response to a forced promotion
 */
@Serdeable
public record SiteAnswer(Role role, @Nullable String name, @Nullable String endpoint, long epoch,
        List<String> patterns, @Nullable Instant heard, @Nullable Instant complete, List<BucketAnswer> buckets,
        List<String> alone, List<String> kept, @Nullable String problem, long left,
        @Nullable List<String> refused, @Nullable List<String> excluded, @Nullable List<String> losses,
        @Nullable List<String> peerRootKeys, @Nullable AssessmentAnswer assessment,
        @Nullable List<String> unordered, @Nullable String bandwidth, @Nullable String zone,
        @Nullable NewerBackupsAnswer newerBackups) {
    @Serdeable
    public enum Role {
        /** This site is not paired. */
        ALONE,
        /** This site is the primary. */
        WRITES,
        /** A failover is in progress. */
        HANDS_OVER,
        /** This site is the secondary. */
        FOLLOWS,
        /** This site was restored from a backup, and refuses writes until an operator decides. */
        RESTORED
    }

    public SiteAnswer withNewerBackups(NewerBackupsAnswer newer) {
        return new SiteAnswer(role, name, endpoint, epoch, patterns, heard, complete, buckets, alone, kept, problem,
                left, refused, excluded, losses, peerRootKeys, assessment, unordered, bandwidth, zone, newer);
    }

    /** Names the other site in a sentence about roles, where a site that is called primary would be misread. */
    public String describePeer() {
        return "primary".equalsIgnoreCase(name) || "secondary".equalsIgnoreCase(name)
                ? "the other site (named \"" + name + "\")"
                : "site " + name;
    }

    /** Describes the bandwidth limit, if there is one. */
    public Optional<String> describeLimit() {
        return Optional.ofNullable(bandwidth).map(rates -> zone == null ? rates : rates + " (" + zone + ")");
    }

    /** Returns a sentence for each backup that is newer than this site, if the targets were compared. */
    public List<String> describeNewerBackups() {
        return newerBackups == null ? List.of() : newerBackups.describe();
    }

    /** Returns a sentence for each thing that the secondary would lack as the primary, apart from the latest writes. */
    public List<String> promotionWarnings() {
        return Stream.concat(
                Objects.requireNonNullElse(losses, List.<String>of()).stream()
                        .map(loss -> Character.toUpperCase(loss.charAt(0)) + loss.substring(1) + "."),
                Stream.ofNullable(excluded).filter(names -> role == Role.FOLLOWS && !names.isEmpty())
                        .map(names -> "These buckets are excluded from replication, and stay read-only at site " + name
                                + ": " + String.join(", ", names) + "."))
                .toList();
    }

    /**
     * A replicated bucket.
     *
     * @param whole whether the secondary has received all of its entries
     * @param lagMillis the age of the oldest unreplicated change; at the secondary, that of the recovery point
     * @param late the number of objects whose data the secondary lacks
     * @param lateObjects the first of those objects
     * @param ordered whether writes become visible in order; null from earlier releases
     * @param blocked the unreadable object that the bucket waits for, and the remedy
     */
    @Serdeable
    public record BucketAnswer(String name, boolean whole, long lagMillis, long late, List<LateAnswer> lateObjects,
            @Nullable Boolean ordered, @Nullable String blocked) {
        /** Returns the label for the bucket's state. */
        public String describeState(Function<Duration, String> formatLag) {
            if (blocked != null) {
                return "blocked";
            }
            if (!whole) {
                return "syncing";
            }
            if (lagMillis > 1000) {
                return formatLag.apply(Duration.ofMillis(lagMillis)) + " behind";
            }
            return late > 0 ? "incomplete" : "up to date";
        }

        public String describeOrder() {
            return ordered == null ? "unknown" : ordered ? "strict" : "unordered";
        }
    }

    /** An object whose data is missing at the secondary. */
    @Serdeable
    public record LateAnswer(String key, String version, String reason, Instant since) {}

    /**
     * A verification report that compares both sites at {@code at}.
     *
     * @param equal whether the secondary lacked nothing and had no extra buckets
     * @param compared describes what was compared; null in older reports
     * @param assessment the verdict on the sites, or after a failback on the promotion; null in older reports
     */
    @Serdeable
    public record ProofAnswer(Instant at, String site, boolean equal, @Nullable String compared,
            List<ProvenAnswer> buckets, @Nullable AssessmentAnswer assessment) {
        /** By default the disks are not read, which would take days. */
        public static final String COMPARED = "directory entries and their checksums; --depth also reads the bytes";
    }

    /**
     * The verification result of one bucket.
     *
     * @param position the change up to which both sites were in sync
     * @param slots versions and delete markers
     * @param mended key ranges that differed and were resent
     * @param late objects whose data the secondary lacks
     */
    @Serdeable
    public record ProvenAnswer(String name, long position, long slots, long bytes, long mended, long late) {}

    /**
     * A drill report: whether the secondary was ready for failover at {@code at}.
     *
     * @param complete the time up to which it had everything except late objects
     * @param tookMillis how long the drill took
     * @param keys access keys that clients could have used
     * @param problems with settings and targets
     * @param assessment null in older reports
     */
    @Serdeable
    public record DrillAnswer(Instant at, boolean ready, Instant complete, long tookMillis, long keys,
            List<DrilledAnswer> buckets, @Nullable List<String> problems, @Nullable AssessmentAnswer assessment) {
        /** Returns what would not work after a failover. */
        public List<String> findings() {
            if (assessment != null) {
                return assessment.checks().stream().flatMap(check -> Stream.ofNullable(check.reason())).toList();
            }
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
     * @param assessment the verdict, in the response to a change
     */
    @Serdeable
    public record SiteSettingsAnswer(boolean sharesCredentials, List<DifferenceAnswer> differences, List<String> notes,
            @Nullable AssessmentAnswer assessment) {}

    /** @param blocking whether a failover would lose or undo it; otherwise the secondary has chosen its own */
    @Serdeable
    public record DifferenceAnswer(String setting, String reason, boolean blocking) {}

    /**
     * The drill result of one bucket.
     *
     * @param tried whether a snapshot of its metadata accepted writes
     * @param read objects that were read and compared with their checksums
     */
    @Serdeable
    public record DrilledAnswer(String name, boolean tried, long read, long bytes, List<String> problems) {}

    /** Buckets that would no longer be replicated. */
    @Serdeable
    public record EndingAnswer(List<String> buckets) {}

    /** A single-use token for pairing another site, valid for an hour. */
    @Serdeable
    public record InvitationAnswer(String token) {}
}
