package io.spillway.admin;

import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * A backup. {@code state} is running, done or failed, with the {@code problem} that ended or paused it; {@code sent}
 * and {@code unchanged} count buckets. {@code complete} tells whether all that a restore wants is in the target now;
 * {@code failedCheck} says why the restore check failed.
 */
@Serdeable
public record BackupAnswer(String backup, String target, WorkState state, @Nullable String problem, long sent,
        long unchanged, long bytes, List<Failure> failures, boolean complete, @Nullable String failedCheck) {

    /** A bucket that could not be copied; by its reference where its name is not known. */
    @Serdeable
    public record Failure(String bucket, String reason) {}
}
