package io.spillway.tier.targets;

import java.time.Duration;

import io.spillway.cloud.api.CloudException;

/** Verifies through its owner marker that a target belongs to this cluster. */
@FunctionalInterface
public interface OwnershipCheck {
    /** Lower than the term of any backup. */
    long NO_TERM = -1;

    /**
     * Reads the marker. After it succeeds, "not found" from this target means a missing object and not a wrong
     * location.
     *
     * @throws CloudException.Refused if the marker is missing, or is another cluster's
     */
    void verify() throws CloudException;

    /** Returns the highest term of the backups of abandoned branches. New backups must have a higher one. */
    default long lastAbandonedTerm() throws CloudException {
        return NO_TERM;
    }

    /** Returns whether deletions wait, because another copy of this appliance may need the data. Makes no request. */
    default boolean holdsDeletions() {
        return false;
    }

    /** Fails if another copy of this appliance has written. All callers together make one request in an interval. */
    default void checkForSecondWriter(Duration interval) throws CloudException {}
}
