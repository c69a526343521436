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

    /** At most one for each large bucket and target. */
    private final Map<Place, Waiting> waiting = new ConcurrentHashMap<>();
    private final Set<Place> expedited = ConcurrentHashMap.newKeySet();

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

    /** Grants one backup to each bucket whose releases wait for one. */
    void expedite() {
        expedited.addAll(waiting.keySet());
    }

    private static boolean isBehind(IntentId last, List<Intent> due) {
        return last.value().compareTo(due.getFirst().id().value()) < 0;
    }

    private static long bytes(List<Intent> due) {
        return due.stream().mapToLong(intent -> intent.generation().length()).sum();
    }
}
