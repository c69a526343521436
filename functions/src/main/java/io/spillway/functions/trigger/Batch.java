package io.spillway.functions.trigger;

import java.util.Map;
/**
 * A run of a function over the current objects of a prefix.
 *
 * @param container the bucket's reference, so that a new bucket of the same name is not read
 * @param tiered the objects whose bytes are only in a target, by target
 */
public record Batch(String id, long epochMillis, String container, String bucket, String prefix, String filter,
        State state, Amount total, Map<String, Amount> tiered, Checkpoint checkpoint) {
    public enum State {
        COUNTING, READY, RUNNING, DONE, CANCELLED
    }

    public record Amount(long objects, long bytes) {
        static final Amount NONE = new Amount(0, 0);

        Amount plus(Amount other) {
            return new Amount(objects + other.objects, bytes + other.bytes);
        }
    }

    /** @param after the last key that is finished; empty at the start */
    public record Checkpoint(String after, long succeeded, long failed) {}

    boolean active() {
        return state == State.COUNTING || state == State.RUNNING;
    }

    Batch in(State next) {
        return new Batch(id, epochMillis, container, bucket, prefix, filter, next, total, tiered, checkpoint);
    }

    Batch counted(Amount all, Map<String, Amount> remote) {
        return new Batch(id, epochMillis, container, bucket, prefix, filter, State.READY, all, remote, checkpoint);
    }

    Batch at(Checkpoint next) {
        return new Batch(id, epochMillis, container, bucket, prefix, filter, state, total, tiered, next);
    }
}
