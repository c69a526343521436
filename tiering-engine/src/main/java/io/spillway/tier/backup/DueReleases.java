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
 * Says when releases are worth another backup of their bucket. With ten million objects that has gigabytes, and perhaps a few objects
 * become due each minute. So backups do not send more bytes than their releases free, but for one a day.
 */
final class DueReleases {
    /** It is sent in a second or two, so nobody waits for it. */
    private static final long SMALL = 16 << 20;
    private static final Duration LONGEST_WAIT = Duration.ofDays(1);
    /** Sending this much twice costs less than a wait. */
    private static final long FEW_INLINE_BYTES = 1 << 20;
    /** The local disks may be filling meanwhile. */
    private static final Duration LONGEST_WAIT_FOR_PACKS = Duration.ofMinutes(2);

    /** At most one for each large bucket and target. */
    private final Map<Place, Waiting> waiting = new ConcurrentHashMap<>();
    private final Set<Place> expedited = ConcurrentHashMap.newKeySet();

    /** When each bucket with many planned moves began to wait for them. */
    private final Map<ContainerRef, Instant> awaitingPacks = new ConcurrentHashMap<>();

    private record Place(ContainerRef container, String target) {}

    /**
     * What a walk over the open intents has met so far; they come in the order of their ids.
     *
     * @param last that was met
     */
    private record Waiting(IntentId last, long bytes) {}

    /**
     * Whether these releases, with those that the same walk has brought before, are worth a backup.
     *
     * @param due releases of one container
     * @param former length of the backup that it would replace, and when that was made
     */
    boolean areWorth(ContainerRef container, String target, List<Intent> due, long former, Instant made, Instant now) {
        var place = new Place(container, target);
        if (!expedited.remove(place) && former > SMALL && made.plus(LONGEST_WAIT).isAfter(now)) {
            Waiting met = waiting.compute(place, (_, before) -> new Waiting(due.getLast().id(),
                    bytes(due) + (before != null && isBehind(before.last, due) ? before.bytes : 0)));
            if (met.bytes < former) {
                return false;
            }
        }
        waiting.remove(place);
        return true;
    }

    /** Returns whether a backup should wait, for a limited time, until planned moves have packed inline objects. */
    boolean awaitPacks(ContainerRef container, long unpackedBytes, Instant now) {
        if (unpackedBytes <= FEW_INLINE_BYTES) {
            awaitingPacks.remove(container);
            return false;
        }
        return Duration.between(awaitingPacks.computeIfAbsent(container, _ -> now), now).abs()
                .compareTo(LONGEST_WAIT_FOR_PACKS) < 0;
    }

    /** Grants one backup to each bucket whose releases wait for one. */
    void expedite() {
        expedited.addAll(waiting.keySet());
        awaitingPacks.replaceAll((_, _) -> Instant.EPOCH);
    }

    private static boolean isBehind(IntentId last, List<Intent> due) {
        return last.value().compareTo(due.getFirst().id().value()) < 0;
    }

    private static long bytes(List<Intent> due) {
        return due.stream().mapToLong(intent -> intent.generation().length()).sum();
    }
}
