package io.spillway.cluster.api.job;

import java.time.Instant;
import java.util.Optional;

/** An immutable job with its checkpoint. */
public interface StoredJob<J extends StoredJob<J>> {
    String id();

    Instant begun();

    JobState state();

    /** Returns why the job has failed, or what it waits for. */
    Optional<String> problem();

    J withState(JobState next, Optional<String> why);

    default J withState(JobState next) {
        return withState(next, Optional.empty());
    }
}
