package io.spillway.admin;

import java.time.Instant;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * The backups that one copy of an appliance has left in a target.
 *
 * @param name as {@code backup restore --branch} takes it
 * @param origin says for people whose backups these are
 * @param abandoned when a takeover ended the branch; null if none has
 */
@Serdeable
public record BranchAnswer(String name, String origin, Instant newestBackup, long buckets, long bytes,
        @Nullable Instant abandoned) {}
