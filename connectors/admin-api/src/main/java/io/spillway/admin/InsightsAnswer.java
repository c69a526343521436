package io.spillway.admin;

import java.time.Instant;
import java.util.List;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.verdict.CommandClaims;
import org.jspecify.annotations.Nullable;
/**
 * The distribution of current objects. {@code state} is running, done or failed. While a scan is running, the charts
 * are those of the previous scan; without one they are empty and {@code asOf} is null. {@code problems} say why objects
 * are missing.
 */
@Serdeable
@JsonInclude(JsonInclude.Include.ALWAYS)
public record InsightsAnswer(WorkState state, long scanned, @Nullable Instant asOf, long objects, long bytes,
        List<InsightChart> charts, List<String> problems, @Nullable AssessmentAnswer assessment) {
    /** Assesses whether the scan has read every bucket. */
    public InsightsAnswer(WorkState state, long scanned, @Nullable Instant asOf, long objects, long bytes,
            List<InsightChart> charts, List<String> problems) {
        this(state, scanned, asOf, objects, bytes, charts, problems, AssessmentAnswer.of(CommandClaims
                .report(state == WorkState.DONE && problems.isEmpty(), "the scan has not read every bucket")));
    }

    /** The {@code dimension} is age, idle, size, type or prefix. Each object is in exactly one bar. */
    @Serdeable
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record InsightChart(String dimension, List<InsightBar> bars) {}

    /** The policy {@code condition} selects the bar's objects in {@code bucket}, or in all buckets if that is null. */
    @Serdeable
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record InsightBar(String label, @Nullable String bucket, String condition, long objects, long bytes,
            List<InsightShare> places) {}

    /** The part of a bar in one target; {@code target} is null for objects that still have a local copy. */
    @Serdeable
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record InsightShare(@Nullable String target, long objects, long bytes) {}
}
