package io.spillway.cluster.directory.raft;

import java.time.Duration;

import io.spillway.cluster.api.schedule.Hardware;

/**
 * Bounds of the log.
 *
 * @param maxEntryBytes of one entry, and so of one operation; an entry beyond Ratis' own limit would make the leader
 *        step down
 * @param maxBatch operations in one entry
 * @param maxWaiting operations that wait for an entry; past it a proposal is refused
 * @param segmentBytes of one log file, after which the next is begun; the log is purged by whole files
 * @param keptForOthers bytes of the log that stay for members of the group that are away; after a longer absence, one copies all
 *        files
 * @param keptFor how long after a member last advanced the log stays for it beyond those bytes, if disk and heap allow
 * @param retryFor how long an entry without an answer is proposed again before its outcome is called unknown
 * @param cores by which entries overlap and buckets are applied in parallel
 */
public record ReplicatedLogSettings(int maxEntryBytes, int maxBatch, int maxWaiting, int segmentBytes,
        long keptForOthers, Duration keptFor, Duration retryFor, int cores) {
    /** For machines with little memory: off-heap buffers of Ratis follow the entry's limit. */
    public static final ReplicatedLogSettings SMALL = new ReplicatedLogSettings(256 << 10, 512, 2048, 1 << 20, 64 << 20,
            Duration.ofMinutes(10),
            Duration.ofSeconds(10), Hardware.here().cores());
    public static final ReplicatedLogSettings NORMAL = new ReplicatedLogSettings(1 << 20, 1024, 8192, 4 << 20,
            256 << 20, Duration.ofMinutes(10),
            Duration.ofSeconds(10), Hardware.here().cores());

    public ReplicatedLogSettings {
        if (maxEntryBytes < 4096 || segmentBytes < maxEntryBytes) {
            throw new IllegalArgumentException("an entry needs at least 4096 bytes and must fit a segment, not "
                    + maxEntryBytes + " in " + segmentBytes);
        }
        if (maxBatch < 1 || maxWaiting < maxBatch) {
            throw new IllegalArgumentException(
                    "of " + maxWaiting + " waiting operations a batch cannot take " + maxBatch);
        }
    }
}
