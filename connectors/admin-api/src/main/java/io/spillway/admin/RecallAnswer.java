package io.spillway.admin;

import java.time.Instant;

import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.verdict.JobClaims;
import org.jspecify.annotations.Nullable;

/**
 * The result of a recall request: the object is {@code local}, {@code planned} for recall, {@code busy} with another
 * move (retry later), or {@code lost} with a node. Exactly one count is 1.
 *
 * @param lastFailure why the object's previous recall was abandoned, if this request started another
 */
@Serdeable
public record RecallAnswer(long local, long planned, long busy, long lost, @Nullable String lastFailure,
        @Nullable AssessmentAnswer assessment) {
    /** Assesses whether the object is local. */
    public RecallAnswer(long local, long planned, long busy, long lost, @Nullable String lastFailure) {
        this(local, planned, busy, lost, lastFailure, AssessmentAnswer.of(JobClaims.DONE.assess(Instant.now())
                .require(JobClaims.ENDED, planned + busy == 0, "it is not here yet; the recall continues. "
                        + "Objects in an archive class take hours. spillway status shows whether a target is unreachable, and"
                        + " spillway object lost names objects whose data is lost")
                .require(JobClaims.COMPLETE, lost == 0, "its data is lost")));
    }
}
