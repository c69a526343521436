package io.spillway.admin.free;

import java.time.Instant;
import java.util.List;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.WorkState;
import org.jspecify.annotations.Nullable;

/**
 * A job that removes offloaded files from a share. The routes of background jobs start, pause and cancel it.
 *
 * @param phase plan, verify, grace, delete or return
 * @param graceEnd when the deletion may begin; null until all files are in the quarantine
 * @param planned the files that the plan found safe, provided that they can be read back
 * @param quarantined the files that are in the quarantine now
 * @param leftOver the files of earlier jobs that the plan found in the quarantine, which this job first puts back
 * @param outcomes those of the plan until the job starts
 * @param problems the number of files that stay for a reason on which an operator has to act
 * @param missingGrant why a ready job cannot start; null if it can
 * @param assessment whether the files have left their folders; it holds during the grace period too
 * @param readiness whether a ready job may start; null for one that only lists, or has no grant
 */
@Serdeable
@JsonInclude(JsonInclude.Include.ALWAYS)
public record FreeJobAnswer(String id, WorkState state, Phase phase, @Nullable String problem, String folder,
        String bucket,
        String prefix, Instant begun, String grace, @Nullable Instant graceEnd, boolean listOnly, FileCount planned,
        FileCount quarantined, FileCount deleted, FileCount returned, FileCount leftOver, List<FileOutcome> outcomes,
        long problems,
        List<String> notices, @Nullable String missingGrant, @Nullable AssessmentAnswer assessment,
        @Nullable AssessmentAnswer readiness) {
    @Serdeable
    public enum Phase {
        @JsonProperty("plan")
        PLAN,
        @JsonProperty("verify")
        VERIFY,
        @JsonProperty("grace")
        GRACE,
        @JsonProperty("delete")
        DELETE,
        @JsonProperty("return")
        RETURN
    }

    /** A number of files, and the sum of their sizes. */
    @Serdeable
    public record FileCount(long files, long bytes) {}

    /** The files that are safe, or stay for one reason, with the first of them as examples. */
    @Serdeable
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record FileOutcome(String outcome, String description, boolean problem, FileCount count,
            List<ExampleFile> examples) {}

    /** A file, by its path from the root of the share. */
    @Serdeable
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record ExampleFile(String name, String detail) {}

    public boolean ended() {
        return state.isOver();
    }
}
