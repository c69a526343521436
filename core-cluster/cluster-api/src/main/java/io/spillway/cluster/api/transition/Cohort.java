package io.spillway.cluster.api.transition;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Movement;

/**
 * Intents that differ only in their object versions, such as those of one pack. Whoever counts reads these, not millions of intents.
 *
 * @param number its place among the cohorts of its container
 * @param bytes of the versions together
 */
public record Cohort(long number, Course course, long intents, long bytes) {
    /** What the intents share. */
    public record Course(ContainerRef container, Cause cause, Movement movement, TransitionState state) {
        public static Course of(Intent intent) {
            return new Course(intent.container(), intent.cause(), intent.movement(), intent.state());
        }
    }
}
