package io.spillway.admin;

import java.time.Instant;
import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * A target, without secrets. Layout, packing, encryption and compression apply to new uploads.
 *
 * @param stateDetail the alarm, the start of the outage or the destination of the evacuation; otherwise null
 * @param layout {@code packs}, or {@code native} to store each object under its own name
 * @param packBytes the maximum size of a pack of small objects
 * @param packObjects the maximum number of objects in a pack
 * @param encryption {@code on} or {@code off}
 * @param compression {@code on} or {@code off}
 * @param accounts the accounts whose S3 lifecycle rules may use it; {@code *} for all
 * @param recoveryKey returned only when the first encrypted target is added
 * @param pace the rate limit of moves, recalls and backups; null if unlimited
 * @param budget the usage of each daily or monthly limit
 * @param restsUntil when its exhausted budget resets and moves resume; otherwise null
 * @param calls requests since startup, the period of all these counters
 * @param originalBytes the size of moved objects before compression
 * @param compressedBytes their stored size
 * @param details how it is reached, and how uploads are verified
 * @param line the network measurement; null if there is none
 * @param offSite whether it counts as surviving the loss of this site
 * @param onNodeDisk whether it is a folder that was on a disk of the node when it was added
 * @param awaitsRecoveryKey whether local copies stay and offloads wait until the recovery key is confirmed
 */
@Serdeable
public record TargetAnswer(String name, String type, String where, String storageClass, String fingerprint,
        long ownerEpoch, String owner, TargetState state, @Nullable String stateDetail, String layout, long packBytes,
        int packObjects, String encryption, String compression, List<String> accounts,
        @Nullable String recoveryKey,
        @Nullable String pace, List<String> budget, @Nullable Instant restsUntil, long calls, long failedCalls,
        long bytesStored, long bytesRead, long originalBytes, long compressedBytes, List<String> details,
        @Nullable LineAnswer line, boolean offSite, boolean onNodeDisk, boolean awaitsRecoveryKey) {
    /** Returns the state with its details. */
    public String describeState() {
        return stateDetail == null ? state.label() : stateDetail;
    }
}
