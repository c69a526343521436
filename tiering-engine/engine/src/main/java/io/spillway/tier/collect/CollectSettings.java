package io.spillway.tier.collect;

import java.time.Duration;

/**
 * The settings of remote garbage collection.
 *
 * @param longestUpload {@code tier.max-upload-time}: an attempt is settled once its key was found absent twice, further
 *     apart than this
 * @param retry the delay after a failed deletion
 * @param renewal the minimum age of a backup before it is renewed to let garbage be deleted
 * @param grace {@code tier.garbage-grace}: how long remote bytes outlive their last reference
 */
public record CollectSettings(Duration longestUpload, Duration retry, Duration renewal, Duration grace) {
    public static final CollectSettings DEFAULT = new CollectSettings(Duration.ofDays(1), Duration.ofHours(1),
            Duration.ofDays(1), Duration.ofDays(7));

    public CollectSettings {
        if (!longestUpload.isPositive()) {
            throw new IllegalArgumentException("tier.max-upload-time must be positive, it is " + longestUpload);
        }
        if (!retry.isPositive()) {
            throw new IllegalArgumentException("tier.garbage-retry must be positive, it is " + retry);
        }
    }
}
