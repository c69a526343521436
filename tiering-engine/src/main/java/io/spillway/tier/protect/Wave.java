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
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.history.History.Activity;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.text.Plural;

/**
 * Unusually many overwrites and deletes in a bucket.
 *
 * @param start the first of them by the access key that made most
 * @param last the beginning of its last period
 */
public record Wave(Instant start, Instant last, String by, long overwrites, long deletes) {
    static final Duration PERIOD = Duration.ofMinutes(10);
    private static final Duration COMPARED = Duration.ofDays(8);
    /** The periods just before may belong to the wave, and are no measure for it. */
    private static final Duration ONSET = Duration.ofHours(1);
    /** Long enough for the next morning. */
    private static final Duration SHOWN = Duration.ofHours(24);
    private static final long FEWEST = 20;
    /** Many, however large the bucket is. */
    private static final long MANY = 10_000;
    private static final int TIMES_USUAL = 3;

    /** The latest wave, unless rollbacks have undone much of it. */
    public static Optional<Wave> find(History history, ContainerRef bucket, History.State state, Instant now)
            throws ObjectStoreException {
        return state.since().isEmpty()
                ? Optional.empty()
                : find(history.activity(bucket, now.minus(COMPARED), PERIOD), state.objects(), state.since().get())
                        .filter(wave -> wave.isRecent(now));
    }

    /**
     * A period is unusual if its changes reach a twentieth of the objects, and three times those of any period more than an hour
     * earlier. In the first hour of a history nothing is known of the usual, so it takes a fifth.
     */
    static Optional<Wave> find(List<Activity> activity, long objects, Instant since) {
        NavigableMap<Instant, List<Activity>> periods = activity.stream()
                .filter(row -> !row.by().equals(History.ROLLBACK))
                .collect(Collectors.groupingBy(Activity::period, TreeMap::new, Collectors.toList()));
        Optional<Wave> wave = Optional.empty();
        for (Map.Entry<Instant, List<Activity>> period : periods.entrySet()) {
            Instant at = period.getKey();
            Activity most = Collections.max(period.getValue(), Comparator.comparingLong(Wave::changes));
            long changes = changes(period.getValue());
            long usual = periods.headMap(at.minus(ONSET), false).values().stream().mapToLong(Wave::changes).max()
                    .orElse(0);
            long held = objects + period.getValue().stream().mapToLong(Activity::deletes).sum();
            long least = since.plus(ONSET).isAfter(at) ? held / 5 : Math.min(MANY, held / 20);
            if (wave.filter(open -> open.last.plus(PERIOD).equals(at) && open.by.equals(most.by())).isPresent()
                    && changes > usual) {
                wave = wave.map(open -> open.plus(most));
            } else if (changes >= Math.max(FEWEST, least) && changes > TIMES_USUAL * usual) {
                // It may have begun just before this period.
                Optional<Activity> before = periods.getOrDefault(at.minus(PERIOD), List.of()).stream()
                        .filter(row -> row.by().equals(most.by()) && changes(row) > usual).findFirst();
                var begun = new Wave(before.orElse(most).first(), at, most.by(), 0, 0);
                wave = Optional.of(before.map(begun::plus).orElse(begun).plus(most));
            }
        }
        // One key may have had several of its changes.
        return wave.filter(found -> 4 * activity.stream().filter(row -> row.by().equals(History.ROLLBACK)
                && !row.period().isBefore(found.last) && row.first().isAfter(found.start)).mapToLong(Wave::changes)
                .sum() < found.overwrites + found.deletes);
    }

    private static long changes(Activity activity) {
        return activity.overwrites() + activity.deletes();
    }

    private static long changes(List<Activity> period) {
        return period.stream().mapToLong(Wave::changes).sum();
    }

    private Wave plus(Activity more) {
        return new Wave(start, more.period(), by, overwrites + more.overwrites(), deletes + more.deletes());
    }

    boolean isRecent(Instant now) {
        return last.plus(SHOWN).isAfter(now);
    }

    /** The last moment before it. */
    public Instant before() {
        return start.minusMillis(1);
    }

    String describe(ContainerName bucket) {
        return "%s and %s by access key %s, beginning at %s; see what a rollback would change with: spillway bucket rollback %s --to %s --plan"
                .formatted(Plural.count(overwrites, "overwrite"), Plural.count(deletes, "delete"), by,
                        start.truncatedTo(ChronoUnit.SECONDS), bucket.local(), before());
    }
}
