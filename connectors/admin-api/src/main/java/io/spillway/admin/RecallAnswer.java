package io.spillway.admin;

import io.micronaut.serde.annotation.Serdeable;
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
        @Nullable String lastFailure) {}
