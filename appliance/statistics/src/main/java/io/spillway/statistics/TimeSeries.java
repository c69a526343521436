package io.spillway.statistics;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.state.TypedTable;

/**
 * Samples in four resolutions, each a ring of replicated rows. A closed interval is summed up from the next finer ring;
 * an open one is computed when it is read. Only the samples since the last {@link #save} are in memory, so any leader
 * can continue.
 */
public final class TimeSeries {
    /** Decodes only the time of each line, since most readers need few of the samples. */
    private static final RowCodec<Map<Long, String>> ROWS = RowLayout.SAMPLES.of(
            (_, text) -> text.lines()
                    .collect(Collectors.toMap(Sample::timeOf, line -> line, (_, last) -> last, TreeMap::new)),
            lines -> String.join("\n", lines.values()));
    private static final int SAMPLES_PER_ROW = 6;
    /** Bounds the samples that wait while the metadata cannot be written. */
    private static final int MAX_UNSAVED = 60;

    private final StateStore rows;
    private final List<Sample> unsaved = new CopyOnWriteArrayList<>();

    public enum Range {
        HOUR(10, 360), DAY(300, 288), MONTH(7200, 372), YEAR(86_400, 366);

        final long step;
        final int points;

        Range(long step, int points) {
            this.step = step;
            this.points = points;
        }

        long floor(long second) {
            return second - second % step;
        }

        long oldest(long now) {
            return floor(now) - (points - 1) * step;
        }

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        private TypedTable<Map<Long, String>> ringIn(StateStore store) {
            return ROWS.under(label() + "/").in(store);
        }
    }

    public TimeSeries(StateStore rows) {
        this.rows = rows;
    }

    /** Returns whether a row's worth of samples waits to be saved. */
    boolean add(Sample sample) {
        unsaved.add(sample);
        if (unsaved.size() > MAX_UNSAVED) {
            unsaved.removeFirst();
        }
        return unsaved.size() >= SAMPLES_PER_ROW;
    }

    void dropUnsaved() {
        unsaved.clear();
    }

    /** Returns the samples oldest first, except those that a wrong clock has dated in the future. */
    public List<Sample> read(Range range, long since, long now) {
        NavigableMap<Long, String> stored = stored(range, now);
        return Stream.concat(stored.tailMap(since).values().stream().map(Sample::parse),
                intervalsAfter(stored, range, since, now).stream()).toList();
    }

    /** Writes the coarse rings first, because writing a ring overwrites its oldest samples. */
    synchronized void save(long now) throws ObjectStoreException {
        List<Sample> saving = List.copyOf(unsaved);
        for (Range range : List.of(Range.values()).reversed()) {
            NavigableMap<Long, String> stored = stored(range, now);
            long span = SAMPLES_PER_ROW * range.step;
            SortedSet<Long> changed = new TreeSet<>();
            if (range != Range.HOUR && stored.containsKey(range.floor(now) - range.step)) {
                continue;
            }
            for (Sample sample : intervalsAfter(stored, range, range.oldest(now), now)) {
                if (range == Range.HOUR || sample.at() < range.floor(now)) {
                    stored.put(sample.at(), sample.toLine());
                    changed.add(sample.at() / span);
                }
            }
            for (long row : changed) {
                range.ringIn(rows).put(Long.toString(row % (range.points / SAMPLES_PER_ROW + 1)),
                        stored.subMap(row * span, (row + 1) * span));
            }
        }
        unsaved.removeAll(saving);
    }

    private NavigableMap<Long, String> stored(Range range, long now) {
        NavigableMap<Long, String> lines = new TreeMap<>();
        range.ringIn(rows).forEach((_, row) -> lines.putAll(row));
        return new TreeMap<>(lines.headMap(now, true));
    }

    /** The intervals that follow the stored ones. */
    private Collection<Sample> intervalsAfter(NavigableMap<Long, String> stored, Range range, long since, long now) {
        long from = stored.isEmpty() ? since : Math.max(since, stored.lastKey() + range.step);
        Map<Long, Sample> intervals = new TreeMap<>();
        for (Sample finer : range == Range.HOUR ? unsaved : read(Range.values()[range.ordinal() - 1], from, now)) {
            long at = range.floor(finer.at());
            if (at >= from && at <= now) {
                intervals.merge(at, new Sample(at, finer.values()), Sample::merge);
            }
        }
        return intervals.values();
    }
}
