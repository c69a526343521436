package io.spillway.tier.move;

import java.util.List;
import java.util.Map;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Intent;

/** The last word before a commit, with the facts of that moment: a hold or a changed policy stops an intent. */
@FunctionalInterface
public interface CommitGate {
    /** Which of these intents of one container must not be committed now, and why. */
    Map<Intent, String> objections(List<Intent> intents) throws ObjectStoreException;

    /** Whether the move is to free space now, so that its local copy gets no grace period. */
    default boolean isUrgent(Intent intent) {
        return false;
    }
}
