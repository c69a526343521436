package io.spillway.admin;

import java.time.Instant;
import java.util.List;
import java.util.Map;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * The last salvage or discard of a lost bucket. {@code state} is running, failed, done or discarded. {@code counts} has
 * restored, rebuilt, doubtful, missing, pending and skipped. {@code findings} are the first lines of the file that
 * {@code report} names, and {@code unknown} says what no salvage can know.
 */
@Serdeable
public record SalvageAnswer(String bucket, @Nullable String into, WorkState state, @Nullable String problem,
        @Nullable Instant backup,
        Map<String, Long> counts, List<String> findings, List<String> unknown, String report) {}
