package io.spillway.cluster.api.job;

import java.util.Locale;

/**
 * The states of a job, which are stored by name. A {@code READY} job has a plan, and starts when it is resumed. Only
 * recurring work is {@code IDLE}.
 */
public enum JobState {
    PLANNING, READY, RUNNING, PAUSED, CANCELLING, DONE, FAILED, CANCELLED, IDLE;

    public boolean isOver() {
        return this == DONE || this == FAILED || this == CANCELLED;
    }

    /** Whether the appliance has work to do in this state. */
    public boolean isActive() {
        return this == PLANNING || this == RUNNING || this == CANCELLING;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Recalls and batches say "counting" for "planning", in their rows and routes. */
    public String countingName() {
        return this == PLANNING ? "COUNTING" : name();
    }

    public static JobState ofCountingName(String name) {
        return name.equals("COUNTING") ? PLANNING : valueOf(name);
    }
}
