package io.spillway.admin;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.Check;
import io.spillway.cluster.api.verdict.ProtectionClaims;
import io.spillway.cluster.api.verdict.Result;
import org.jspecify.annotations.Nullable;

/**
 * What a bucket would lose if this site were lost now, and how far back it can be rolled.
 *
 * @param recoveryPoint every write that was acknowledged before it can be restored, unless it is held or lost
 * @param cause why it is behind
 * @param waiting versions that have yet to reach the target
 * @param held versions that a hold keeps on the premises
 * @param lost versions that a restore would not bring: they were lost before they reached the target, or there
 * @param laterWrites the changes that a restore has set aside, because they came after its recovery point
 * @param evidence on which the recovery point rests; absent unless this site protects the bucket to a target
 * @param assessment whether the bucket would survive the loss of this site
 * @param replica what the secondary site has; absent unless this site replicates the bucket
 */
@Serdeable
public record ProtectionAnswer(String bucket, State state, @Nullable String target, @Nullable Instant recoveryPoint,
        @Nullable String cause, Amount waiting, Amount held, Amount lost, @Nullable History history,
        @Nullable Wave wave, long laterWrites, @Nullable Evidence evidence, @Nullable AssessmentAnswer assessment,
        @Nullable Replica replica) {
    /** How far the copies of a bucket have come, the worst first. */
    @Serdeable
    public enum State {
        /** The bucket cannot be read. */
        @JsonProperty("unknown")
        UNKNOWN,
        /** The recovery point lags for a {@code cause}, or is withdrawn. */
        @JsonProperty("behind")
        BEHIND,
        /** A hold keeps objects from the target, and its rule does not say that it should. */
        @JsonProperty("partial")
        PARTIAL,
        /** There is no recovery point yet. */
        @JsonProperty("copying")
        COPYING,
        /** The writes since the recovery point are on their way. */
        @JsonProperty("trailing")
        TRAILING,
        /** No target protects the bucket. */
        @JsonProperty("unprotected")
        UNPROTECTED,
        /** The target has every write. */
        @JsonProperty("current")
        CURRENT,
        /** This site is the secondary. */
        @JsonProperty("replica")
        REPLICA,
        /** This is a read-only restore. */
        @JsonProperty("view")
        VIEW,
        /** Only the history is left. */
        @JsonProperty("deleted")
        DELETED;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The listed buckets, and the verdict on all of them. */
    @Serdeable
    public record Summary(List<ProtectionAnswer> buckets, AssessmentAnswer assessment) {}

    /**
     * What the targets have shown, and when.
     *
     * @param backup when the backup was made that a restore would use
     * @param verified when the target last showed the backups and the wrapped keys
     * @param packsListed when all packs were last compared with a listing; later ones were verified by their upload
     * @param targets all that a restore would read
     * @param lostKeys the first lost versions, each as {@code BUCKET/KEY}
     * @param withdrawn whether the evidence has failed, so that there is no recovery point
     */
    @Serdeable
    public record Evidence(@Nullable Instant backup, @Nullable Instant verified, @Nullable Instant packsListed,
            List<String> targets, List<String> lostKeys, boolean withdrawn) {

        public String describe() {
            return backup == null || verified == null
                    ? "no backup yet"
                    : "backup of %s, last verified %s; packs in %s %s".formatted(second(backup), second(verified),
                            String.join(" and ", targets),
                            packsListed == null ? "verified by their upload" : "last listed " + second(packsListed));
        }

        private static Instant second(Instant time) {
            return time.truncatedTo(ChronoUnit.SECONDS);
        }
    }

    /**
     * A bucket's copy at the secondary site.
     *
     * @param whole whether its first copy is complete
     * @param lagMillis the age of the oldest unreplicated change
     * @param late the number of objects whose data the site lacks
     */
    @Serdeable
    public record Replica(String site, boolean whole, long lagMillis, long late) {
        private String wouldLose() {
            if (!whole) {
                return "all that has not reached site " + site + " yet";
            }
            String lacking = Stream.of(
                    lagMillis == 0
                            ? ""
                            : "the writes of the last " + ActivityAnswer.time(Math.ceilDiv(lagMillis, 1000)),
                    late == 0 ? "" : Plural.count(late, "late object")).filter(part -> !part.isEmpty())
                    .collect(Collectors.joining(" and "));
            return lacking.isEmpty()
                    ? "no current object: site " + site + " has every write"
                    : lacking + ", which site " + site + " lacks";
        }
    }

    @Serdeable
    public record Amount(long versions, long bytes) {}

    /**
     * What clients have overwritten or deleted.
     *
     * @param since the earliest moment to which the bucket can be rolled back; absent if the history has been turned
     *     off
     * @param local the part of {@code kept} that is still on the volumes
     * @param monthlyCost of {@code kept} in the target; absent without a target or its price
     */
    @Serdeable
    public record History(long seconds, @Nullable Instant since, Amount kept, Amount local,
            @Nullable String monthlyCost) {}

    /**
     * Unusually many overwrites and deletes, which began just after {@code before}.
     *
     * @param accessKey its ID, or {@code operator NAME} for changes in the dashboard
     */
    @Serdeable
    public record Wave(Instant before, String accessKey, long overwrites, long deletes) {
        public String who() {
            return Origin.describe(accessKey);
        }
    }

    /** The overwrites and deletes of one access key in one period. */
    @Serdeable
    public record Activity(Instant period, String accessKey, Instant first, long overwrites, long deletes) {}

    /** A page of a folder as it was. The next page begins behind {@code next}. */
    @Serdeable
    public record Listing(List<Entry> entries, @Nullable String next) {}

    /**
     * An object, or a folder if it has no {@code version}.
     *
     * @param changed whether the key holds something else now, or nothing; of a folder, whether anything in it was
     *     written since
     */
    @Serdeable
    public record Entry(String key, @Nullable String version, long bytes, @Nullable Instant modified,
            boolean changed) {}

    /** Returns the verdict that the appliance has sent. */
    public Assessment verdict() {
        return AssessmentAnswer.read(ProtectionClaims.BUCKET_PROTECTED, assessment);
    }

    private boolean hasFailed(Check check) {
        return verdict().result(check) instanceof Result.Failed;
    }

    /** Summarizes what the bucket would lose if this site were lost now. */
    public String wouldLose() {
        if (evidence != null && evidence.withdrawn) {
            return "possibly everything";
        }
        if (evidence != null && hasFailed(ProtectionClaims.OFF_SITE)) {
            return "all that is in no off-site target";
        }
        if (evidence != null && (hasFailed(ProtectionClaims.RECOVERY_KEY) || hasFailed(ProtectionClaims.SOLE_WRITER))) {
            return "possibly everything";
        }
        String besides = Stream.of(held.versions == 0 ? "" : Plural.count(held.versions, "held object"),
                lost.versions == 0 ? "" : Plural.count(lost.versions, "damaged version"))
                .filter(part -> !part.isEmpty()).collect(Collectors.joining(" and "));
        String writes = switch (state) {
            case PARTIAL -> held.versions == 0 ? "what its policy holds" : "";
            case CURRENT -> besides.isEmpty() ? "nothing" : "";
            case TRAILING, BEHIND -> recoveryPoint == null
                    ? "all that is not tiered"
                    : "writes since " + recoveryPoint.truncatedTo(ChronoUnit.SECONDS);
            case COPYING -> "all that is not yet copied";
            case REPLICA -> "nothing that the primary has";
            case VIEW -> "nothing: this is a read-only view";
            case DELETED -> "its history";
            case UNPROTECTED -> replica == null ? "all that is not tiered" : replica.wouldLose();
            case UNKNOWN -> "unknown";
        };
        return Stream.of(writes, besides).filter(part -> !part.isEmpty()).collect(Collectors.joining(", and "));
    }
}
