package io.spillway.admin;

import java.time.Instant;
import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;
/**
 * A run of a function over a prefix. Its {@code state} is {@code counting}, {@code ready}, {@code running},
 * {@code done} or {@code cancelled}. The {@code failed} objects are dead letters.
 */
@Serdeable
public record FunctionBatchAnswer(String batch, Instant created, WorkState state, String bucket, String prefix,
        String filter, long objects, long bytes,
        long succeeded, long failed, List<TieredReads> targets) {
    /**
     * What reading each object once from a target costs. The {@code cost} is null if no price is known, and a lower
     * bound unless {@code complete}. Objects that are {@code archived} must be recalled first.
     */
    @Serdeable
    public record TieredReads(String target, long objects, long bytes, boolean archived, @Nullable Double cost,
            boolean complete, @Nullable String currency) {}
}
