package io.spillway.line.meter;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A snapshot of a transfer's progress.
 *
 * @param updated when its last work ended, or now
 * @param seconds the running time without pauses
 * @param finished bytes of completed work
 * @param underWay bytes moved by unfinished work
 * @param left the remaining bytes; empty if unknown
 * @param rate the recent rate in bytes per second
 * @param recentWaits the recent weight of each wait reason
 * @param waits the total seconds of each wait reason
 */
public record Reading(TransferId id, boolean running, Instant begun, Instant updated, double seconds, long objects,
        long finished, long underWay, Optional<Long> left, double rate, Map<Wait, Double> recentWaits,
        Map<Wait, Double> waits) {

    public static Reading notBegun(TransferId id) {
        Instant now = Instant.now();
        return new Reading(id, false, now, now, 0, 0, 0, 0, Optional.empty(), 0, Map.of(), Map.of());
    }

    public long bytes() {
        return finished + underWay;
    }

    public Reading withLeft(long bytes) {
        return new Reading(id, running, begun, updated, seconds, objects, finished, underWay,
                Optional.of(Math.max(0, bytes)), rate, recentWaits, waits);
    }

    /** Adds another node's share of the same transfer. */
    public Reading plus(Reading other) {
        Instant first = begun.isBefore(other.begun) ? begun : other.begun;
        Instant last = updated.isAfter(other.updated) ? updated : other.updated;
        return new Reading(id, running || other.running, first, last,
                Math.min(seconds + other.seconds, Duration.between(first, last).toMillis() / 1e3),
                objects + other.objects, finished + other.finished, underWay + other.underWay,
                Stream.concat(left.stream(), other.left.stream()).reduce(Long::sum), rate + other.rate,
                sum(recentWaits, other.recentWaits), sum(waits, other.waits));
    }

    private static Map<Wait, Double> sum(Map<Wait, Double> one, Map<Wait, Double> other) {
        Map<Wait, Double> sum = new TreeMap<>(one);
        other.forEach((reason, weight) -> sum.merge(reason, weight, Double::sum));
        return sum;
    }
}
