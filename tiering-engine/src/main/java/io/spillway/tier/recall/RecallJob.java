package io.spillway.tier.recall;

import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.job.StoredJob;
import io.spillway.cluster.api.object.ArchivedObjects.Speed;

/**
 * A recall of many objects.
 *
 * @param stays until when rules leave the objects here
 * @param speed of the restores that archived objects need
 * @param found what there is to bring back, by target; while the job counts, what it has met so far
 * @param staying objects that are here already, and only get the new stay
 * @param left objects that are not here yet, as far as that was counted
 * @param problem why it does not go on, or what it could not bring back
 */
public record RecallJob(String id, RecallSelection selection, Instant stays, Speed speed, Instant begun, JobState state,
        Map<String, Amount> found, long staying, long left, Optional<String> problem,
        Cursor cursor) implements StoredJob<RecallJob> {
    /**
     * @param at where the job goes on to ask for objects; empty once it has asked for all
     * @param round how often it has gone through its objects before
     * @param asked objects that it has asked for in this round, and that were not here at once
     */
    public record Cursor(Optional<RecallWalk.Position> at, int round, long asked) {
        static Cursor startOf(int round) {
            return new Cursor(Optional.of(RecallWalk.Position.START), round, 0);
        }
    }

    /**
     * Objects in one target.
     *
     * @param remoteObjects that hold those without a local copy, as far as their sizes tell
     * @param localObjects those among them whose local copy is not released yet
     */
    public record Amount(long objects, long bytes, double remoteObjects, long localObjects, long localBytes) {
        public Amount(long objects, long bytes, double remoteObjects) {
            this(objects, bytes, remoteObjects, 0, 0);
        }

        /** The part that has to be read from the target. */
        public Amount released() {
            return new Amount(objects - localObjects, bytes - localBytes, remoteObjects);
        }

        Amount plus(Amount other) {
            return new Amount(objects + other.objects, bytes + other.bytes, remoteObjects + other.remoteObjects,
                    localObjects + other.localObjects, localBytes + other.localBytes);
        }
    }

    public RecallJob {
        found = Collections.unmodifiableMap(new TreeMap<>(found));
    }

    /** Objects that there were to bring back. */
    public long objects() {
        return found.values().stream().mapToLong(Amount::objects).sum();
    }

    /** Whether it has found nothing to do. */
    boolean isEmpty() {
        return objects() == 0 && staying == 0;
    }

    @Override
    public RecallJob in(JobState next, Optional<String> why) {
        return new RecallJob(id, selection, stays, speed, begun, next, found, staying, left, why, cursor);
    }

    RecallJob found(Map<String, Amount> amounts, long here) {
        return new RecallJob(id, selection, stays, speed, begun, state, amounts, here, left, problem, cursor);
    }

    RecallJob left(long objects) {
        return new RecallJob(id, selection, stays, speed, begun, state, found, staying, objects, problem, cursor);
    }

    RecallJob at(Cursor next) {
        return new RecallJob(id, selection, stays, speed, begun, state, found, staying, left, problem, next);
    }
}
