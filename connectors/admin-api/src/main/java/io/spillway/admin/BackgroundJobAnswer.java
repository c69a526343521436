package io.spillway.admin;

import java.time.Instant;
import java.util.List;
import java.util.Set;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.text.Plural;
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
 * @param failures what it could not do or has found damaged. A job has succeeded if it is done with 0 failures.
 * @param actions those of pause, resume, cancel and limit that it accepts now
 * @param rateLimit in bytes a second; 0 if no operator has set one
 * @param transfers its rate and time left, for each target that it uses
 */
@Serdeable
@JsonInclude(JsonInclude.Include.ALWAYS)
public record BackgroundJobAnswer(String id, String kind, String title, String state, @Nullable Instant begun,
        @Nullable Long done, @Nullable Long total, String unit, @Nullable String problem, long failures,
        List<String> findings, List<String> actions, long rateLimit, List<ActivityAnswer> transfers) {
    private static final Set<String> ENDED = Set.of("done", "failed", "cancelled", "idle");

    public boolean ended() {
        return ENDED.contains(state);
    }

    /** The state for people, which never shows a job with failures as simply done. */
    public String outcome() {
        if (state.equals("running") && problem != null) {
            return "waiting";
        }
        return state.equals("done") && failures > 0 ? "done with errors" : state;
    }

    /** {@code 12 of 40 objects}; empty if it counts nothing. */
    public String progress() {
        if (done == null) {
            return "";
        }
        return total == null ? Plural.count(done, unit) : "%,d of %s".formatted(done, Plural.count(total, unit));
    }
}
