package io.spillway.admin;

import java.time.Instant;
import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.verdict.CommandClaims;
import org.jspecify.annotations.Nullable;

/**
 * A bucket's S3 lifecycle rules and their next run.
 *
 * @param paused when an operator paused them; null if active
 * @param rules the effective rules in evaluation order, which follow those of the bucket's policy
 * @param problem why the rules are unreadable; otherwise null
 */
@Serdeable
public record LifecycleAnswer(String bucket, String account, Instant next, @Nullable Instant paused,
        List<Rule> rules, @Nullable String problem) {
    /** What a rule does to the objects that match its condition. */
    @Serdeable
    public record Rule(String rule, String action) {}

    /**
     * The scopes whose lifecycle rules are paused, such as {@code bucket logs}.
     *
     * @param still resumed scopes that another pause still covers, each with the command that ends it
     */
    @Serdeable
    public record Paused(List<String> paused, List<String> still, @Nullable AssessmentAnswer assessment) {
        /** Assesses whether everything that was asked for is resumed. */
        public Paused(List<String> paused, List<String> still) {
            this(paused, still,
                    AssessmentAnswer.of(CommandClaims.change(still.isEmpty(), "a wider pause is still in force")));
        }
    }
}
