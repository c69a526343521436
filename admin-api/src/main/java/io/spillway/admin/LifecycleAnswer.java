package io.spillway.admin;

import java.time.Instant;
import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * The lifecycle rules that an S3 client has given to a bucket, and when they are carried out next. {@code rules} are those that do
 * something now, in the order in which they are asked; those of the bucket's own policy stand before them.
 *
 * @param paused since when an operator lets them rest; null if they are carried out
 * @param problem why the rules cannot be read now; null if they can
 */
@Serdeable
public record LifecycleAnswer(String bucket, String account, Instant next, @Nullable Instant paused,
        List<Rule> rules, @Nullable String problem) {
    /** What a rule does to the objects that match its condition. */
    @Serdeable
    public record Rule(String rule, String action) {}

    /**
     * Whose lifecycles an operator lets rest, in words, such as {@code bucket logs}.
     *
     * @param still of those that were to go on, the ones that rest by another pause, each with the command that ends it
     */
    @Serdeable
    public record Paused(List<String> paused, List<String> still) {}
}
