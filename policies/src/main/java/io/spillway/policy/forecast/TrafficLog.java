package io.spillway.policy.forecast;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Each target's billable traffic, by day and purpose, in a replay. It does not change after the replay. */
public final class TrafficLog {
    private static final double MILLIS_PER_DAY = Duration.ofDays(1).toMillis();

    private final Instant from;
    private final double end;
    private final int days;
    private final Map<String, Map<Purpose, Series>> targets = new TreeMap<>();
    private final double[] moved;

    public enum Purpose {
        /** Moves and protecting copies, with the storage of their packs, dead bytes included. */
        MOVES,
        /** The change in the storage of packs that were there before. */
        EXISTING,
        /** Storage that is billed after a pack's deletion, until its class's minimum duration. */
        MINIMUM,
        /** Verification of moves, health checks and audits. */
        AUDITS,
        BACKUPS,
        COMPACTION
    }

    private final class Series {
        private final Traffic[] daily = Collections.nCopies(days, Traffic.NONE).toArray(Traffic[]::new);
        /** The change in stored bytes at the beginning of each day. */
        private final double[] changes = new double[days + 1];

        void change(double at, double bytes) {
            int day = (int) at;
            daily[day] = daily[day].plus(Traffic.NONE.withByteDays(bytes * (day + 1 - at)));
            changes[day + 1] += bytes;
        }
    }

    public TrafficLog(Instant from, Instant end) {
        this.from = from;
        this.end = day(end);
        this.days = (int) this.end + 1;
        this.moved = new double[days];
    }

    /** Records traffic for a target, or for both targets of a pair. */
    void add(String target, Purpose purpose, Instant at, Traffic traffic) {
        int day = (int) day(at);
        series(target, purpose).forEach(series -> series.daily[day] = series.daily[day].plus(traffic));
    }

    /** Records a change in stored bytes from this instant on. */
    void recordStorage(String target, Purpose purpose, Instant at, double bytes) {
        series(target, purpose).forEach(series -> {
            series.change(Math.min(day(at), end), bytes);
            series.change(end, -bytes);
        });
    }

    void recordMove(Instant at, double bytes) {
        moved[(int) day(at)] += bytes;
    }

    private Stream<Series> series(String target, Purpose purpose) {
        return Destination.members(target).stream().map(member -> targets
                .computeIfAbsent(member, _ -> new EnumMap<>(Purpose.class))
                .computeIfAbsent(purpose, _ -> new Series()));
    }

    private double day(Instant at) {
        return (at.toEpochMilli() - from.toEpochMilli()) / MILLIS_PER_DAY;
    }

    public List<String> targets() {
        return List.copyOf(targets.keySet());
    }

    /** Returns the bytes that rules tiered or recalled in the first {@code until} days. */
    public double movedBytes(int until) {
        return Arrays.stream(moved).limit(until).sum();
    }

    /** The sum from one day on and before another; the first day is 0. */
    public Traffic sum(String target, int first, int until, Purpose... purposes) {
        Traffic sum = Traffic.NONE;
        for (Purpose purpose : purposes) {
            Series series = targets.getOrDefault(target, Map.of()).get(purpose);
            double stored = 0;
            for (int day = 0; series != null && day < Math.min(until, days); day++) {
                stored += series.changes[day];
                sum = day < first ? sum : sum.plus(series.daily[day]).plus(Traffic.NONE.withByteDays(stored));
            }
        }
        return sum;
    }
}
