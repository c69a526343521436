package io.spillway.admin;

import java.time.Instant;
import java.util.List;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.JobClaims;
import org.jspecify.annotations.Nullable;

/**
 * A job of any kind.
 *
 * @param kind import, export, recall, policy, evacuation, audit, backup, salvage, batch, move, upkeep, survey,
 *     offload or free-source
 * @param title what it works on, for people
 * @param state planning, ready (it starts when it is resumed), running, paused, cancelling, done, failed, cancelled or
 *     idle
 * @param done how many of its {@code unit} it has finished; null if it does not count them, like {@code total}
 * @param problem why it has failed, or what it waits for
 * @param failures what it could not do or has found damaged.
 * @param actions those of pause, resume, cancel and limit that it accepts now
 * @param rateLimit in bytes a second; 0 if no operator has set one
 * @param transfers its rate and time left, for each target that it uses
 * @param assessment whether the job has succeeded
 */
@Serdeable
@JsonInclude(JsonInclude.Include.ALWAYS)
public record BackgroundJobAnswer(String id, String kind, String title, WorkState state, @Nullable Instant begun,
        @Nullable Long done, @Nullable Long total, String unit, @Nullable String problem, long failures,
        List<String> findings, List<String> actions, long rateLimit, List<ActivityAnswer> transfers,
        @Nullable AssessmentAnswer assessment) {
    public boolean ended() {
        return state.isOver() || state == WorkState.IDLE;
    }

    public Assessment verdict() {
        return AssessmentAnswer.read(JobClaims.of(kind), assessment);
    }

    /** Returns the state to display. A finished job reads "done" only if its claim holds. */
    public String outcome() {
        if (state == WorkState.RUNNING && problem != null) {
            return "waiting";
        }
        return state == WorkState.DONE && !verdict().holds() ? "done with errors" : state.label();
    }

    /** Says what becomes of the job's work if it is cancelled. */
    public String describeCancellation() {
        return kind.equals("free-source")
                ? "The files in its quarantine return to their folders. Those that it has deleted stay deleted."
                : "What it has done stays.";
    }

    /** {@code 12 of 40 objects}; empty if it counts nothing. */
    public String progress() {
        if (done == null) {
            return "";
        }
        return total == null ? Plural.count(done, unit) : "%,d of %s".formatted(done, Plural.count(total, unit));
    }
}
