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
 * A bulk recall.
 *
 * @param stays until when rules must leave the objects local
 * @param speed the restore speed for archived objects
 * @param found the objects to recall, by target; partial while planning
 * @param staying the number of objects that are already local, and only get the new stay
 * @param left the number not yet recalled, as last counted
 * @param problem why the job is blocked, or what it failed to recall
 */
public record RecallJob(String id, RecallSelection selection, Instant stays, Speed speed, Instant begun, JobState state,
        Map<String, Amount> found, long staying, long left, Optional<String> problem,
        Cursor cursor) implements StoredJob<RecallJob> {
    /**
     * A job's progress.
     *
     * @param at where the scan continues; empty once all objects are requested
     * @param round the number of earlier passes
     * @param asked the objects requested in this pass that were not local at once
     */
    public record Cursor(Optional<RecallWalk.Position> at, int round, long asked) {
        static Cursor startOf(int round) {
            return new Cursor(Optional.of(RecallWalk.Position.START), round, 0);
        }
    }

    /**
     * The totals for one target.
     *
     * @param remoteObjects the number of remote objects to read, estimated from sizes
     * @param localObjects how many of the objects still have local bytes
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

    /** Returns the total number of objects to recall. */
    public long objects() {
        return found.values().stream().mapToLong(Amount::objects).sum();
    }

    /** Whether it has found nothing to do. */
    boolean isEmpty() {
        return objects() == 0 && staying == 0;
    }

    @Override
    public RecallJob withState(JobState next, Optional<String> why) {
        return new RecallJob(id, selection, stays, speed, begun, next, found, staying, left, why, cursor);
    }

    RecallJob withFound(Map<String, Amount> amounts, long here) {
        return new RecallJob(id, selection, stays, speed, begun, state, amounts, here, left, problem, cursor);
    }

    RecallJob withRemaining(long objects) {
        return new RecallJob(id, selection, stays, speed, begun, state, found, staying, objects, problem, cursor);
    }

    RecallJob withCursor(Cursor next) {
        return new RecallJob(id, selection, stays, speed, begun, state, found, staying, left, problem, next);
    }
}
