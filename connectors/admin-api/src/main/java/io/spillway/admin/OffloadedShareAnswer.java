package io.spillway.admin;

import java.util.List;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * A {@code folder} that was offloaded to a {@code bucket} and {@code prefix}, with its {@code last} offload, which may
 * still run. {@code every} and {@code nextRun} are null without a schedule.
 */
@Serdeable
@JsonInclude(JsonInclude.Include.ALWAYS)
public record OffloadedShareAnswer(String share, String folder, String bucket, String prefix, List<String> exclude,
        @Nullable String every, @Nullable String nextRun, TransferAnswer last) {}
