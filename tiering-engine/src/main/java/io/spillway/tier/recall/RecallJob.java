package io.spillway.tier.recall;

import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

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
public record RecallJob(String id, RecallSelection selection, Instant stays, Speed speed, Instant begun, State state,
        Map<String, Amount> found, long staying, long left, Optional<String> problem) {
    /** How far a job is; a person decides what comes after {@link #READY} and {@link #PAUSED}. */
    public enum State {
        COUNTING, READY, RUNNING, PAUSED, CANCELLING, CANCELLED, DONE;

        public boolean isOver() {
            return this == CANCELLED || this == DONE;
        }

        /** Whether the appliance has something to do for it. */
        boolean isActive() {
            return this == COUNTING || this == RUNNING || this == CANCELLING;
        }
    }

    /**
     * Objects in one target.
     *
     * @param remoteObjects that hold them, as far as their sizes tell
     */
    public record Amount(long objects, long bytes, double remoteObjects) {
        static final Amount NONE = new Amount(0, 0, 0);

        Amount plus(Amount other) {
            return new Amount(objects + other.objects, bytes + other.bytes, remoteObjects + other.remoteObjects);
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

    RecallJob in(State next) {
        return new RecallJob(id, selection, stays, speed, begun, next, found, staying, left, Optional.empty());
    }

    RecallJob found(Map<String, Amount> amounts, long here) {
        return new RecallJob(id, selection, stays, speed, begun, state, amounts, here, left, problem);
    }

    RecallJob left(long objects) {
        return new RecallJob(id, selection, stays, speed, begun, state, found, staying, objects, problem);
    }

    RecallJob problem(Optional<String> why) {
        return new RecallJob(id, selection, stays, speed, begun, state, found, staying, left, why);
    }
}
