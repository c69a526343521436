package io.spillway.tier.run;

import java.time.Instant;

import io.spillway.policy.Policy.PolicyVersion;

/**
 * One run of one policy version.
 *
 * @param instant the time at which rules are evaluated, which may be in the future
 */
public record RunRequest(PolicyVersion policy, Instant instant, Reach reach) {
    /** Which objects a run scans. */
    public enum Reach {
        /**
         * Scans what was written, changed or became due since the container's checkpoint, or everything if it has none.
         * It saves a new checkpoint.
         */
        CHANGED,
        /** Scans all objects and saves no checkpoint, because the run's time or rules differ from the usual ones. */
        EVERYTHING
    }
}
