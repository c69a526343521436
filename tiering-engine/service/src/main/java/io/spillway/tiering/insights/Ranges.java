package io.spillway.tiering.insights;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.spillway.cluster.api.transition.Candidates.Outline;
import io.spillway.tiering.insights.Histogram.Amount;
import io.spillway.tiering.insights.Histogram.Bar;
/** Counts objects in fixed ranges of a numeric attribute. A range includes its lower bound. */
final class Ranges {

    static final List<Bound> DAYS = List.of(days(7, "7 days"), days(30, "30 days"), days(90, "90 days"),
            days(365, "1 year"), days(1095, "3 years"));
    /** 128 KiB is the minimum billable size of S3's infrequent-access classes, and 16 MiB the default pack size. */
    static final List<Bound> BYTES = List.of(bytes(4L << 10, "4 KiB"), bytes(128L << 10, "128 KiB"),
            bytes(1L << 20, "1 MiB"), bytes(16L << 20, "16 MiB"), bytes(128L << 20, "128 MiB"),
            bytes(1L << 30, "1 GiB"));

    record Bound(long value, String label, String literal) {}

    private final String dimension;
    private final List<Bound> bounds;
    private final List<Map<String, Amount>> counts = new ArrayList<>();

    private Ranges(String dimension, List<Bound> bounds) {
        this.dimension = dimension;
        this.bounds = bounds;
        for (int range = 0; range <= bounds.size(); range++) {
            counts.add(new TreeMap<>());
        }
    }

    static Ranges ofDays(String dimension) {
        return new Ranges(dimension, DAYS);
    }

    private static Bound days(int days, String label) {
        return new Bound(days, label, "days(" + days + ")");
    }

    static Ranges ofBytes() {
        return new Ranges("size", BYTES);
    }

    private static Bound bytes(long bytes, String label) {
        return new Bound(bytes, label, label.replace(' ', '*'));
    }

    void add(long value, Outline object) {
        int range = 0;
        while (range < bounds.size() && value >= bounds.get(range).value()) {
            range++;
        }
        Histogram.count(counts.get(range), object);
    }

    Histogram histogram() {
        String below = "object." + dimension + " < ";
        String from = "object." + dimension + " >= ";
        List<Bar> bars = new ArrayList<>();
        bars.add(bar(0, "under " + bounds.getFirst().label(), below + bounds.getFirst().literal()));
        for (int range = 1; range < bounds.size(); range++) {
            Bound low = bounds.get(range - 1);
            Bound high = bounds.get(range);
            bars.add(bar(range, low.label() + " to " + high.label(),
                    from + low.literal() + " && " + below + high.literal()));
        }
        bars.add(bar(bounds.size(), bounds.getLast().label() + " or more", from + bounds.getLast().literal()));
        return new Histogram(dimension, bars);
    }

    private Bar bar(int range, String label, String condition) {
        return new Bar(label, Optional.empty(), condition, counts.get(range));
    }
}
