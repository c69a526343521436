package io.spillway.tier.protect;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.history.History.Activity;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.text.Plural;

/**
 * Unusually many overwrites and deletes in a bucket. Later bursts join the same wave until it is rolled back or
 * dismissed.
 *
 * @param start the first change by the most active access key
 * @param last the start of its last period
 * @param lastBy the most active access key in that period
 */
public record Wave(Instant start, Instant last, String by, String lastBy, long overwrites, long deletes) {
    static final Duration PERIOD = Duration.ofMinutes(10);
    private static final Duration BASELINE_WINDOW = Duration.ofDays(8);
    /** The baseline excludes this time before a period, which may already belong to the wave. */
    private static final Duration BASELINE_GAP = Duration.ofHours(1);
    private static final long MIN_CHANGES = 20;
    /** This many changes meet the size threshold in a bucket of any size. */
    private static final long MAX_THRESHOLD = 10_000;
    private static final int BASELINE_FACTOR = 3;

    /** Returns the open wave. The bucket remembers its start for longer than it keeps the counts that show it. */
    public static Optional<Wave> find(History history, ContainerRef bucket, History.State state, Instant now)
            throws ObjectStoreException {
        if (state.since().isEmpty()) {
            return Optional.empty();
        }
        History.Waves known = history.waves(bucket);
        Optional<Wave> counted = find(history.activity(bucket, now.minus(BASELINE_WINDOW), PERIOD),
                from -> history.activity(bucket, from, Duration.ofMinutes(1)), state.objects(),
                state.since().get(), known.settled());
        return known.open().map(open -> {
            var noted = new Wave(open.start(), open.start(), open.by(), open.by(), open.overwrites(), open.deletes());
            return counted.map(noted::updatedBy).orElse(noted);
        }).or(() -> counted);
    }

    private Wave updatedBy(Wave counted) {
        Wave first = counted.start.isBefore(start) ? counted : this;
        return new Wave(first.start, counted.last, first.by, counted.lastBy, Math.max(overwrites, counted.overwrites),
                Math.max(deletes, counted.deletes));
    }

    /** Stores this wave in its bucket. */
    void save(History history, ContainerRef bucket) throws ObjectStoreException {
        var open = new History.OpenWave(start, by, overwrites, deletes);
        if (!history.waves(bucket).open().equals(Optional.of(open))) {
            history.recordWave(bucket, open);
        }
    }

    /**
     * A period is unusual if its changes reach a twentieth of the objects, and three times those of any period more
     * than an hour earlier. In the first hour of a history nothing is known of the usual, so it takes a fifth.
     */
    private static Optional<Wave> find(List<Activity> activity, Minutes minutes, long objects, Instant since,
            Instant settled) throws ObjectStoreException {
        NavigableMap<Instant, List<Activity>> all = byPeriod(activity, Instant.MIN);
        NavigableMap<Instant, List<Activity>> periods = byPeriod(activity, settled);
        Optional<Wave> wave = Optional.empty();
        for (Map.Entry<Instant, List<Activity>> period : periods.entrySet()) {
            Instant at = period.getKey();
            wave = wave.filter(open -> !open.wasMostlyUndone(activity, at));
            Activity busiest = Collections.max(period.getValue(), Comparator.comparingLong(Wave::countChanges));
            long changes = countChanges(period.getValue());
            long usual = all.headMap(wave.map(Wave::start).orElse(at).minus(BASELINE_GAP), false).values().stream()
                    .mapToLong(Wave::countChanges).max().orElse(0);
            long held = objects + period.getValue().stream().mapToLong(Activity::deletes).sum();
            long threshold = since.plus(BASELINE_GAP).isAfter(at) ? held / 5 : Math.min(MAX_THRESHOLD, held / 20);
            long least = Math.max(Math.max(MIN_CHANGES, threshold), BASELINE_FACTOR * usual + 1);
            boolean unusual = changes >= least;
            if (wave.isPresent()) {
                Wave open = wave.get();
                boolean continues = open.last.plus(PERIOD).equals(at) && open.lastBy.equals(busiest.by())
                        && changes > usual;
                wave = Optional.of(unusual || continues ? open.plus(busiest) : open);
            } else if (unusual) {
                // It may have begun just before this period.
                Optional<Activity> before = periods.getOrDefault(at.minus(PERIOD), List.of()).stream()
                        .filter(row -> row.by().equals(busiest.by()) && countChanges(row) > usual).findFirst();
                var begun = new Wave(before.orElse(busiest).first(), at, busiest.by(), busiest.by(), 0, 0);
                wave = Optional.of(before.map(begun::plus).orElse(begun).plus(busiest));
            } else if (changes + countChanges(periods.getOrDefault(at.minus(PERIOD), List.of())) >= least) {
                wave = findAcrossBoundary(byPeriod(minutes.since(at.minus(PERIOD)), settled), at, least);
            }
        }
        return wave.filter(open -> !open.wasMostlyUndone(activity, Instant.MAX));
    }

    /** Counts by the minute are read only where two periods together are unusual, which is rare. */
    private interface Minutes {
        List<Activity> since(Instant from) throws ObjectStoreException;
    }

    /** Finds the busiest span of a period's length that includes the boundary, if it has enough changes. */
    private static Optional<Wave> findAcrossBoundary(NavigableMap<Instant, List<Activity>> minutes, Instant boundary,
            long least) {
        return minutes.subMap(boundary.minus(PERIOD), boundary).keySet().stream()
                .map(first -> minutes.subMap(first, first.plus(PERIOD)).values().stream().flatMap(List::stream)
                        .toList())
                .filter(span -> countChanges(span) >= least).max(Comparator.comparingLong(Wave::countChanges))
                .map(span -> {
                    List<Activity> busiest = Collections.max(
                            span.stream().collect(Collectors.groupingBy(Activity::by)).values(),
                            Comparator.comparingLong(Wave::countChanges));
                    Activity first = busiest.getFirst();
                    return new Wave(first.first(), boundary, first.by(), first.by(),
                            busiest.stream().mapToLong(Activity::overwrites).sum(),
                            busiest.stream().mapToLong(Activity::deletes).sum());
                });
    }

    private static NavigableMap<Instant, List<Activity>> byPeriod(List<Activity> activity, Instant after) {
        return activity.stream().filter(row -> !row.by().equals(History.ROLLBACK) && row.first().isAfter(after))
                .collect(Collectors.groupingBy(Activity::period, TreeMap::new, Collectors.toList()));
    }

    /** A rollback of format 25 has left only counts behind. One key may have had several of the wave's changes. */
    private boolean wasMostlyUndone(List<Activity> activity, Instant before) {
        return 4 * activity.stream().filter(row -> row.by().equals(History.ROLLBACK) && !row.period().isBefore(last)
                && row.first().isAfter(start) && row.first().isBefore(before)).mapToLong(Wave::countChanges)
                .sum() >= overwrites + deletes;
    }

    private static long countChanges(Activity activity) {
        return activity.overwrites() + activity.deletes();
    }

    private static long countChanges(List<Activity> period) {
        return period.stream().mapToLong(Wave::countChanges).sum();
    }

    private Wave plus(Activity more) {
        return new Wave(start, more.period(), by, more.by(), overwrites + more.overwrites(), deletes + more.deletes());
    }

    /** Returns the last instant before the wave. */
    public Instant before() {
        return start.minusMillis(1);
    }

    String describe(ContainerName bucket) {
        String latest = last.isAfter(start) ? " (last by %s, after %s)".formatted(lastBy, last) : "";
        return ("%s and %s by %s, beginning at %s%s; if they were meant: spillway bucket history dismiss %s;"
                + " otherwise see what a rollback would change with: spillway bucket rollback %6$s --to %s --plan")
                .formatted(Plural.count(overwrites, "overwrite"), Plural.count(deletes, "delete"), Origin.describe(by),
                        start.truncatedTo(ChronoUnit.SECONDS), latest, bucket.localName(), before());
    }
}
