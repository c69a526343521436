package io.spillway.functions.trigger;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.job.StoredJob;
import org.jspecify.annotations.Nullable;

/**
 * A run of a function over the current objects of a prefix.
 *
 * @param container the bucket's reference, so that a new bucket of the same name is not read
 * @param tiered the objects whose bytes are only in a target, by target
 */
public record Batch(String id, long epochMillis, String container, String bucket, String prefix, String filter,
        JobState state, Amount total, Map<String, Amount> tiered, Checkpoint checkpoint,
        @Nullable String waitingFor) implements StoredJob<Batch> {

    public record Amount(long objects, long bytes) {
        static final Amount NONE = new Amount(0, 0);

        Amount plus(Amount other) {
            return new Amount(objects + other.objects, bytes + other.bytes);
        }
    }

    /** @param after the last key that is finished; empty at the start */
    public record Checkpoint(String after, long succeeded, long failed) {}

    @Override
    public Instant begun() {
        return Instant.ofEpochMilli(epochMillis);
    }

    @Override
    public Optional<String> problem() {
        return Optional.ofNullable(waitingFor);
    }

    @Override
    public Batch withState(JobState next, Optional<String> why) {
        return new Batch(id, epochMillis, container, bucket, prefix, filter, next, total, tiered, checkpoint,
                why.orElse(null));
    }

    Batch counted(Amount all, Map<String, Amount> remote) {
        return new Batch(id, epochMillis, container, bucket, prefix, filter, JobState.READY, all, remote, checkpoint,
                null);
    }

    Batch at(Checkpoint next) {
        return new Batch(id, epochMillis, container, bucket, prefix, filter, state, total, tiered, next, null);
    }
}
