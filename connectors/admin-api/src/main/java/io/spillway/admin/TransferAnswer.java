package io.spillway.admin;

import java.time.Instant;
import java.util.List;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.JobClaims;
import org.jspecify.annotations.Nullable;

/**
 * An import, offload, export or put-back, as its {@code kind} says. Its {@code state} is {@code planning},
 * {@code ready} (it starts when it is resumed), {@code running}, {@code paused}, {@code done}, {@code failed} or
 * {@code cancelled}; its {@code phase} is {@code plan}, {@code copy} or {@code compare}. {@code rate} is its limit in
 * bytes a second, or 0. {@code problem} says why it failed or what it waits for. {@code report} is null until the
 * comparison begins. The {@code assessment} says whether the copy is complete. From an S3 source, each version
 * and delete marker counts as an object. An export of an earlier moment has {@code asOf}.
 */
@Serdeable
@JsonInclude(JsonInclude.Include.ALWAYS)
public record TransferAnswer(String transfer, String kind, String source, @Nullable String endpoint, String destination,
        String account, WorkState state, Phase phase, String created, @Nullable String ended, long rate,
        @Nullable String problem, Plan plan, Progress progress, @Nullable Report report, List<FindingCount> findings,
        long problems, @Nullable Selection selection, @Nullable AssessmentAnswer assessment, @Nullable Instant asOf) {
    /** Refuses the plan of an earlier release, which ignores {@code asOf} and would export the current objects. */
    public void requireMoment() throws AdminClient.RefusedException {
        if (asOf == null) {
            throw new AdminClient.RefusedException("the appliance cannot export an earlier moment; finish its upgrade");
        }
    }

    @Serdeable
    public enum Phase {
        @JsonProperty("plan")
        PLAN,
        @JsonProperty("copy")
        COPY,
        @JsonProperty("compare")
        COMPARE
    }

    /**
     * How a {@code version} of a {@code policy} divides the files of an offload. Those that are {@code due} are copied,
     * unless the bucket has them. The others stay on the share; a rule would delete the {@code expiring} ones on
     * arrival.
     */
    @Serdeable
    public record Selection(String policy, long version, Volume due, Volume notDue, Volume expiring) {}

    /** Objects and their bytes. */
    @Serdeable
    public record Volume(long objects, long bytes) {
        @Override
        public String toString() {
            return "%,d object%s, %s".formatted(objects, objects == 1 ? "" : "s", new DataSize(bytes));
        }
    }

    /**
     * What the source holds, and how much of it is {@code added} to the destination, {@code changed} or
     * {@code unchanged} there. Of what is copied, the policies in force would move {@code moves} and delete
     * {@code expires} at their next run. The copy takes about {@code seconds}, under the {@code assumption}. The
     * command line asks before it starts a job with {@code warnings}. {@code locks} repeats the note or warning that
     * says what will be locked, and until when; null if nothing will.
     */
    @Serdeable
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record Plan(long objects, long bytes, long deleteMarkers, Volume added, Volume changed, Volume unchanged,
            long seconds, double hours, String assumption, Volume moves, Volume expires, List<RuleEffect> rules,
            long freeBytes, List<String> notes, List<String> warnings, @Nullable String locks) {}

    /** What one rule would do on arrival: {@code move} objects to {@code target}, or {@code expire} them. */
    @Serdeable
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record RuleEffect(String policy, String rule, String action, @Nullable String target, long objects,
            long bytes) {}

    /** {@code done} is what the copy has passed, including the bytes of unfinished files. */
    @Serdeable
    public record Progress(Volume done, Volume copied, Volume unchanged, long secondsLeft) {}

    /**
     * The comparison of the {@code source} with its copy. {@code expired} objects were deleted from the copy by a
     * policy; {@code extra} ones are only in the bucket.
     */
    @Serdeable
    public record Report(Volume source, Volume identical, Volume different, Volume expired, Volume extra) {}

    /**
     * How many findings of one kind there are, and what happens to them. A {@code caveat} is not carried over or not
     * verified.
     */
    @Serdeable
    public record FindingCount(String kind, String outcome, boolean problem, long count, boolean caveat) {}

    /** One file or key, by its name below the root of the transfer. */
    @Serdeable
    public record FindingAnswer(String kind, boolean problem, String name, String detail) {}

    public Assessment verdict() {
        return AssessmentAnswer.read(JobClaims.of(kind), assessment);
    }

    /** Returns the state to display. A finished transfer reads "done" only if its claim holds. */
    public String outcome() {
        return state == WorkState.DONE && !verdict().holds() ? "done with errors" : state.label();
    }

    public boolean isOver() {
        return state.isOver();
    }
}
