package io.spillway.cluster.api.job;

import java.time.Instant;
import java.util.Optional;

import io.spillway.cluster.api.registry.KeptTexts;

/**
 * A recurring job's row: what an operator has set for it, on all nodes. The kind of job keeps its own cursor.
 *
 * @param bytesPerSecond on each node; 0 for the job's default
 */
public record JobOrder(String id, boolean isPaused, long bytesPerSecond, Optional<String> problem)
        implements
            StoredJob<JobOrder> {
    static final String ROWS = "job/";
    /** Stands for the row of a job that no operator has changed. */
    static final String UNCHANGED = "runs 0";

    public static JobOrder of(KeptTexts texts, String job) {
        return read(job, texts.find(ROWS + job).orElse(UNCHANGED));
    }

    static JobOrder read(String id, String row) {
        return new JobOrder(id, row.startsWith("paused"), Long.parseLong(row.substring(row.indexOf(' ') + 1)),
                Optional.empty());
    }

    String row() {
        return (isPaused ? "paused " : "runs ") + bytesPerSecond;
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
