package io.spillway.admin;

import java.time.Instant;

import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.verdict.JobClaims;
import org.jspecify.annotations.Nullable;

/**
 * The result of a recall request: the object is {@code local}, {@code planned} for recall, {@code busy} with another
 * move (retry later), or {@code lost} with a node. For one object, exactly one count is 1. For a prefix they cover one
 * page, and the next starts after {@code next} (deprecated; null on the last page).
 *
 * @param lastFailure why the object's previous recall was abandoned, if this request started another
 */
@Serdeable
public record RecallAnswer(long local, long planned, long busy, long lost, @Nullable String next,
        @Nullable String lastFailure, @Nullable AssessmentAnswer assessment) {
    /** Assesses whether the objects are local. */
    public RecallAnswer(long local, long planned, long busy, long lost, @Nullable String next,
            @Nullable String lastFailure) {
        this(local, planned, busy, lost, next, lastFailure, AssessmentAnswer.of(JobClaims.DONE.assess(Instant.now())
                .require(JobClaims.ENDED, planned + busy == 0, "it is not here yet; the recall continues. "
                        + "Objects in an archive class take hours. spillway status shows whether a target is unreachable, and"
                        + " spillway object lost names objects whose data is lost")
                .require(JobClaims.COMPLETE, lost == 0, "its data is lost")));
    }
}
