package io.spillway.tier.move;

import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.Transitions.Advance;

/** The result of one attempt to move a batch. */
public sealed interface MoveResult {
    /** The pipeline has nothing more to do for the intent; its state tells the outcome. */
    record Finished(Intent intent) implements MoveResult {}

    /** The intent was abandoned, or its object changed. */
    record Dropped(String reason) implements MoveResult {}

    /** A volume, a target or the directory is not ready. The intent stays open, and a later scan retries it. */
    record Waiting(String reason) implements MoveResult {
        Waiting(Exception cause) {
            this(String.valueOf(cause.getMessage()));
        }
    }

    static MoveResult of(Advance outcome) {
        return switch (outcome) {
            case Advance.Advanced(Intent next) -> next.state() instanceof TransitionState.Abandoned(String reason)
                    ? new Dropped(reason)
                    : new Finished(next);
            case Advance.Superseded(String reason) -> new Dropped(reason);
            case Advance.Conflict(Intent stored) -> new Finished(stored);
            case Advance.NotBackedUp _ -> throw new IllegalStateException("only a release waits for a backup");
        };
    }
}
