package io.spillway.tier.move;

import java.time.Duration;

/**
 * The size limits of a pack, unless its target has its own. An object as large as a pack is uploaded singly.
 *
 * @param compactionDelay how long a pack may hold dead bytes before it is rewritten
 */
public record PackLimits(long bytes, int objects, Duration compactionDelay) {
    /** The 90-day erasure deadline, minus a grace period and a backup interval for both the object and the pack. */
    private static final Duration DEFAULT_COMPACTION_DELAY = Duration.ofDays(90 - 2 * (7 + 1));
    /** At this size, an S3 request costs less than a month's storage, except in the deepest archive class. */
    public static final PackLimits DEFAULT = new PackLimits(16 << 20, 4096, DEFAULT_COMPACTION_DELAY);
}
