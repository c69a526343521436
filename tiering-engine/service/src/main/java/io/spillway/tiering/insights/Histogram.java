package io.spillway.tiering.insights;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.transition.Candidates.Outline;
/** Objects along one dimension. Each object is in exactly one bar. */
public record Histogram(String dimension, List<Bar> bars) {

    /**
     * A group of objects.
     *
     * @param bucket the only bucket that the bar covers, if it is narrower than the scan
     * @param condition selects these objects, in the policy language
     * @param places by target name; the empty name stands for objects that still have a local copy
     */
    public record Bar(String label, Optional<String> bucket, String condition, Map<String, Amount> places) {

        public Amount total() {
            return places.values().stream().reduce(new Amount(0, 0), Amount::plus);
        }
    }

    public record Amount(long objects, long bytes) {

        Amount plus(Amount other) {
            return new Amount(objects + other.objects, bytes + other.bytes);
        }
    }

    public Amount total() {
        return bars.stream().map(Bar::total).reduce(new Amount(0, 0), Amount::plus);
    }

    static void count(Map<String, Amount> places, Outline object) {
        places.merge(object.local() ? "" : object.target().orElse(""), new Amount(1, object.size()), Amount::plus);
    }
}
