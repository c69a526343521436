package io.spillway.cluster.directory.raft;

import java.time.Duration;

import io.spillway.cluster.api.schedule.Hardware;

/**
 * The limits of the log.
 *
 * @param maxEntryBytes the maximum size of an entry, and so of an operation; exceeding Ratis' own limit would make the
 *     leader step down
 * @param maxBatch the maximum operations per entry
 * @param maxWaiting the maximum queued operations; further proposals are refused
 * @param segmentBytes the size of a log file; the log is purged by whole files
 * @param keptForOthers the log bytes retained for offline members; after a longer absence, a member copies all files
 * @param keptFor how long after a member last advanced more log is retained for it, if disk and heap allow
 * @param retryFor how long an unconfirmed entry is retried before its outcome is reported as unknown
 * @param cores determines how many entries overlap and how many buckets are applied in parallel
 */
public record ReplicatedLogSettings(int maxEntryBytes, int maxBatch, int maxWaiting, int segmentBytes,
        long keptForOthers, Duration keptFor, Duration retryFor, int cores) {
    /**
     * These settings suit machines with little memory, since Ratis sizes its off-heap buffers by the entry size limit.
     */
    public static final ReplicatedLogSettings SMALL = new ReplicatedLogSettings(256 << 10, 512, 2048, 1 << 20, 64 << 20,
            Duration.ofMinutes(10),
            Duration.ofSeconds(10), Hardware.detect().cores());
    public static final ReplicatedLogSettings NORMAL = new ReplicatedLogSettings(1 << 20, 1024, 8192, 4 << 20,
            256 << 20, Duration.ofMinutes(10),
            Duration.ofSeconds(10), Hardware.detect().cores());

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
