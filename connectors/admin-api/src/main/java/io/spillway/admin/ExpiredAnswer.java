package io.spillway.admin;

import java.time.Instant;
import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.verdict.CommandClaims;
import io.spillway.cluster.api.verdict.JobClaims;
import org.jspecify.annotations.Nullable;

/**
 * A page of a bucket's expired objects, and the policies that the expiry brake has stopped. Pass {@code next} unchanged
 * to get the next page.
 */
@Serdeable
public record ExpiredAnswer(List<Expired> objects, List<Held> held, @Nullable String next) {
    /**
     * An expired object that can be restored.
     *
     * @param marked whether it remains as a version behind a delete marker
     * @param until when it is permanently deleted
     */
    @Serdeable
    public record Expired(String key, String version, long bytes, boolean marked, Instant at, Instant until,
            String policy, String rule) {}

    /** The space still used in a bucket by expired versions that have no delete marker. */
    @Serdeable
    public record Aside(String bucket, long objects, long bytes) {}

    /**
     * The result of permanently deleting a page of expired objects. The {@code marked} objects remain as noncurrent
     * versions.
     */
    @Serdeable
    public record Dropped(long objects, long bytes, long marked, @Nullable String next,
            @Nullable AssessmentAnswer assessment) {
        /** Assesses a page. */
        public Dropped(long objects, long bytes, long marked, @Nullable String next) {
            this(objects, bytes, marked, next, AssessmentAnswer.of(CommandClaims.SELECTION_CHANGED.assess(Instant.now())
                    .require(JobClaims.SCOPE, objects + marked > 0,
                            "the selection matches no expired object; see: spillway object expired list")
                    .require(JobClaims.COMPLETE, marked == 0, "versions behind delete markers are still there")));
        }
    }

    /** A policy version whose expiry in the bucket is suspended until an operator allows it. */
    @Serdeable
    public record Held(String policy, long version, Instant since) {}

    /** The policies released from the expiry brake, and until when they may expire objects. */
    @Serdeable
    public record LetGo(List<Held> held, Instant until) {}

    /**
     * The result of restoring a page of expired objects.
     *
     * @param taken keys skipped because they hold a newer object
     * @param lost keys whose data was lost with a former node
     * @param next the cursor of the next page; null at the end
     */
    @Serdeable
    public record BroughtBack(long objects, long bytes, List<String> taken, List<String> lost,
            @Nullable String next, @Nullable AssessmentAnswer assessment) {
        /** Assesses a page. */
        public BroughtBack(long objects, long bytes, List<String> taken, List<String> lost, @Nullable String next) {
            this(objects, bytes, taken, lost, next,
                    AssessmentAnswer.of(CommandClaims.SELECTION_CHANGED.assess(Instant.now())
                            .require(JobClaims.SCOPE, objects + taken.size() + lost.size() > 0,
                                    "the selection matches no expired object; see: spillway object expired list")
                            .require(JobClaims.COMPLETE, taken.isEmpty() && lost.isEmpty(),
                                    "the listed objects were not restored")));
        }
    }
}
