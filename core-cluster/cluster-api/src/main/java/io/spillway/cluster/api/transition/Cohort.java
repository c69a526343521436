package io.spillway.cluster.api.transition;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Movement;

/**
 * A group of intents that differ only in their object versions, such as those of one pack. Statistics read cohorts
 * instead of millions of intents.
 *
 * @param number the cohort's sequence number in its container
 * @param bytes the total size of the versions
 */
public record Cohort(long number, Course course, long intents, long bytes) {
    /** Holds the attributes that all intents of a cohort share. */
    public record Course(ContainerRef container, Cause cause, Movement movement, TransitionState state) {
        public static Course of(Intent intent) {
            return new Course(intent.container(), intent.cause(), intent.movement(), intent.state());
        }
    }
}
