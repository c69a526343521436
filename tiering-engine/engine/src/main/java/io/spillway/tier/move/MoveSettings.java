package io.spillway.tier.move;

import java.time.Duration;

/**
 * The settings for moves to targets.
 *
 * @param releaseGrace {@code tier.release-grace}: how long local bytes stay after a commit, in addition to the rule's
 *     time
 * @param longestUpload {@code tier.max-upload-time}: the upload timeout; an object counts as absent only after it
 * @param maxAttempts the uploads of one intent before it is abandoned; the next policy run plans it again
 * @param packs the limits for packs of small objects
 */
public record MoveSettings(Duration releaseGrace, Duration longestUpload, int maxAttempts, PackLimits packs) {
    public static final MoveSettings DEFAULT = new MoveSettings(Duration.ofHours(1), Duration.ofDays(1), 10,
            PackLimits.DEFAULT);

    public MoveSettings {
        if (releaseGrace.isNegative()) {
            throw new IllegalArgumentException("tier.release-grace must not be negative, it is " + releaseGrace);
        }
        if (!longestUpload.isPositive()) {
            throw new IllegalArgumentException("tier.max-upload-time must be positive, it is " + longestUpload);
        }
        if (maxAttempts < 1) {
            throw new IllegalArgumentException("tier.max-attempts must be at least 1, it is " + maxAttempts);
        }
    }
}
