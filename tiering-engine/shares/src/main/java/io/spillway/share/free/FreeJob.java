package io.spillway.share.free;

import java.time.Instant;
import java.util.Optional;

import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.job.StoredJob;

/** A job that removes offloaded files from a share. It makes a plan, and changes nothing until it is resumed. */
public record FreeJob(String id, FreeRequest request, Instant begun, JobState state, Optional<String> problem,
        FreeProgress progress) implements StoredJob<FreeJob> {
    @Override
    public FreeJob withState(JobState next, Optional<String> why) {
        return new FreeJob(id, request, begun, next, why, progress);
    }

    FreeJob with(FreeProgress further) {
        return new FreeJob(id, request, begun, state, problem, further);
    }
}
