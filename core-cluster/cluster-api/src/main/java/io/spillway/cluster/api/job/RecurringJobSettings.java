package io.spillway.cluster.api.job;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.state.UnreadableRowException;

/**
 * A recurring job's row: what an operator has set for it, on all nodes. The kind of job keeps its own cursor.
 *
 * @param bytesPerSecond on each node; 0 for the job's default
 */
public record RecurringJobSettings(String id, boolean isPaused, long bytesPerSecond, Optional<String> problem)
        implements
            StoredJob<RecurringJobSettings> {
    static final RowCodec<RecurringJobSettings> ROWS = RowLayout.JOB_ORDER.ofFields(
            (id, row) -> new RecurringJobSettings(id, row.text("state").equals("paused"), row.number("rate"),
                    Optional.empty()),
            order -> List.of(order.isPaused ? "paused" : "runs", order.bytesPerSecond));
    /** Stands for the row of a job that no operator has changed. */
    static final String DEFAULT_ROW = "runs 0";

    /** Reads a job's order. An unreadable order counts as a pause, because it may have been one. */
    public static RecurringJobSettings of(StateStore stateStore, String job) {
        try {
            return ROWS.in(stateStore).find(job).orElseGet(() -> ROWS.decode(job, DEFAULT_ROW));
        } catch (UnreadableRowException e) {
            return new RecurringJobSettings(job, true, 0, Optional.ofNullable(e.getMessage()));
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
    public RecurringJobSettings withState(JobState next, Optional<String> why) {
        return new RecurringJobSettings(id, next == JobState.PAUSED, bytesPerSecond, why);
    }
}
