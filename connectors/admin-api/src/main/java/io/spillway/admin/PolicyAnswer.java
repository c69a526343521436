package io.spillway.admin;

import java.time.Instant;
import java.util.List;
import java.util.Locale;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * A policy. {@code next} is its next scheduled run, null if there is none,
 * and {@code last} its newest run. {@code promise} is null in a list, and for a version that was not applied from a
 * plan at this site.
 */
@Serdeable
public record PolicyAnswer(String policy, long version, Instant since, State state, String account,
        List<String> containers, String runs, String window, @Nullable Instant next, @Nullable RunAnswer last,
        String text, @Nullable PromiseAnswer promise) {
    /** A policy is frozen if this release refuses its text. */
    @Serdeable
    public enum State {
        @JsonProperty("in force")
        IN_FORCE,
        @JsonProperty("paused")
        PAUSED,
        @JsonProperty("frozen")
        FROZEN;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    /** A version that is or was in force. */
    @Serdeable
    public record Version(long version, Instant since, String text) {}

    /** A policy converted from another format; {@code leftOut} lists what could not be converted. */
    @Serdeable
    public record Written(String text, List<String> leftOut) {}

    /**
     * The result of {@code policy rollback}.
     *
     * @param recall the count and price of what version {@code to} would keep local
     * @param job that brings it back; absent unless one was started
     */
    @Serdeable
    public record RolledBack(long to, boolean applied, PlanAnswer plan, RecallJobAnswer recall, @Nullable String job) {}
}
