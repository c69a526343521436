package io.spillway.cluster.api.job;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.registry.KeptTexts;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.state.UnreadableRowException;

/**
 * A recurring job's row: what an operator has set for it, on all nodes. The kind of job keeps its own cursor.
 *
 * @param bytesPerSecond on each node; 0 for the job's default
 */
public record JobOrder(String id, boolean isPaused, long bytesPerSecond, Optional<String> problem)
        implements
            StoredJob<JobOrder> {
    static final RowCodec<JobOrder> ROWS = RowLayout.JOB_ORDER.ofFields(
            (id, row) -> new JobOrder(id, row.text("state").equals("paused"), row.number("rate"), Optional.empty()),
            order -> List.of(order.isPaused ? "paused" : "runs", order.bytesPerSecond));
    /** Stands for the row of a job that no operator has changed. */
    static final String UNCHANGED = "runs 0";

    /** Reads a job's order. An unreadable order counts as a pause, because it may have been one. */
    public static JobOrder of(KeptTexts texts, String job) {
        try {
            return ROWS.in(texts).find(job).orElseGet(() -> ROWS.decode(job, UNCHANGED));
        } catch (UnreadableRowException e) {
            return new JobOrder(job, true, 0, Optional.ofNullable(e.getMessage()));
        }
    }

    @Override
    public Instant begun() {
        return Instant.EPOCH;
    }

    @Override
    public JobState state() {
        return isPaused ? JobState.PAUSED : JobState.RUNNING;
    }

    @Override
    public JobOrder in(JobState next, Optional<String> why) {
        return new JobOrder(id, next == JobState.PAUSED, bytesPerSecond, why);
    }
}
