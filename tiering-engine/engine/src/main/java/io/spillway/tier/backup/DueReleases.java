package io.spillway.tier.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.IntentId;

/**
 * Decides when pending releases justify another backup of their bucket, which takes gigabytes at ten million objects.
 * Apart from one a day, a backup must not upload more bytes than its releases free.
 */
final class DueReleases {
    /** A backup this small uploads in a second or two, so it is never deferred. */
    private static final long SMALL_BACKUP_BYTES = 16 << 20;
    private static final Duration MAX_DEFERRAL = Duration.ofDays(1);
    /** Sending this much twice costs less than a wait. */
    private static final long FEW_INLINE_BYTES = 1 << 20;
    /** The wait is short, because the local disks may be filling. */
    private static final Duration MAX_WAIT_FOR_PACKS = Duration.ofMinutes(2);

    /** The deferred releases, with at most one entry per large bucket and target. */
    private final Map<BucketTarget, DeferredReleases> deferredReleases = new ConcurrentHashMap<>();
    private final Set<BucketTarget> expedited = ConcurrentHashMap.newKeySet();

    /** When each bucket with many planned moves began to wait for them. */
    private final Map<ContainerRef, Instant> awaitingPacks = new ConcurrentHashMap<>();

    private record BucketTarget(ContainerRef container, String target) {}

    /**
     * The releasable bytes found so far by a scan of open intents in ID order.
     *
     * @param last the last intent counted
     */
    private record DeferredReleases(IntentId last, long bytes) {}

    /**
     * Returns whether these releases, plus earlier ones of the same scan, justify a backup.
     *
     * @param due releases of one container
     * @param former the length of the previous backup
     * @param made when that backup was made
     */
    boolean justifyBackup(ContainerRef container, String target, List<Intent> due, long former, Instant made,
            Instant now) {
        var key = new BucketTarget(container, target);
        if (!expedited.remove(key) && former > SMALL_BACKUP_BYTES && made.plus(MAX_DEFERRAL).isAfter(now)) {
            DeferredReleases deferred = deferredReleases.compute(key,
                    (_, before) -> new DeferredReleases(due.getLast().id(),
                            totalBytes(due) + (before != null && startsAfter(before.last, due) ? before.bytes : 0)));
            if (deferred.bytes < former) {
                return false;
            }
        }
        deferredReleases.remove(key);
        return true;
    }

    /** Returns whether a backup should wait, for a limited time, until planned moves have packed inline objects. */
    boolean shouldWaitForPacks(ContainerRef container, long unpackedBytes, Instant now) {
        if (unpackedBytes <= FEW_INLINE_BYTES) {
            awaitingPacks.remove(container);
            return false;
        }
        return Duration.between(awaitingPacks.computeIfAbsent(container, _ -> now), now).abs()
                .compareTo(MAX_WAIT_FOR_PACKS) < 0;
    }

    /** Grants one backup to each bucket whose releases wait for one. */
    void expedite() {
        expedited.addAll(deferredReleases.keySet());
        awaitingPacks.replaceAll((_, _) -> Instant.EPOCH);
    }

    private static boolean startsAfter(IntentId last, List<Intent> due) {
        return last.value().compareTo(due.getFirst().id().value()) < 0;
    }

    private static long totalBytes(List<Intent> due) {
        return due.stream().mapToLong(intent -> intent.generation().length()).sum();
    }
}
