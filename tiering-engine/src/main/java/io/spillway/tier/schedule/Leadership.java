package io.spillway.tier.schedule;

import java.util.Optional;

import io.spillway.cluster.api.transition.TransitionState.Epoch;

/** Whether this node is the one that runs the engine, and under which epoch. */
public interface Leadership {
    /** Whether it is this one. */
    boolean isOurs();

    /** With a term that nobody had before this turn. */
    Epoch epoch();

    /** Where people find this node among the others; empty if it is alone. */
    default Optional<String> place() {
        return Optional.empty();
    }

    /** A node that is alone. */
    static Leadership always(Epoch epoch) {
        return new Leadership() {
            @Override
            public boolean isOurs() {
                return true;
            }

            @Override
            public Epoch epoch() {
                return epoch;
            }
        };
    }
}
