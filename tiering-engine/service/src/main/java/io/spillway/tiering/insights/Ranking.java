package io.spillway.tiering.insights;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

import io.spillway.cluster.api.transition.Candidates.Outline;
import io.spillway.policy.fact.Facts;
import io.spillway.tiering.insights.Histogram.Amount;
import io.spillway.tiering.insights.Histogram.Bar;
/**
 * Finds the groups with the most bytes in bounded memory, by the weighted Misra-Gries algorithm. If there are too many
 * groups, the first pass only selects candidates, including every group with over 0.1% of the bytes, and a second pass
 * counts those exactly.
 */
final class Ranking<K> {

    private static final int CAPACITY = 2048;
    private static final int MAX_BARS = 8;

    private static final class Group {
        private final Map<String, Amount> places = new TreeMap<>();
        private long weight;
    }

    private final Map<K, Group> groups = new HashMap<>();
    private final Map<String, Amount> rest = new TreeMap<>();
    private boolean secondPass;
    private boolean exact = true;

    void add(K key, Outline object) {
        Group group = secondPass ? groups.get(key) : groups.computeIfAbsent(key, _ -> new Group());
        if (group == null) {
            Histogram.count(rest, object);
            return;
        }
        Histogram.count(group.places, object);
        group.weight += object.size();
        if (groups.size() > CAPACITY) {
            List<Map.Entry<K, Group>> ranked = ranked();
            long median = ranked.get(CAPACITY / 2).getValue().weight;
            ranked.stream().skip(CAPACITY / 2).map(Map.Entry::getKey).toList().forEach(groups::remove);
            groups.values().forEach(kept -> kept.weight -= median);
            exact = false;
        }
    }

    boolean isExact() {
        return exact;
    }

    /** An empty ranking of this one's candidates. */
    Ranking<K> secondPass() {
        Ranking<K> next = new Ranking<>();
        next.secondPass = true;
        groups.keySet().forEach(key -> next.groups.put(key, new Group()));
        return next;
    }

    private List<Map.Entry<K, Group>> ranked() {
        return groups.entrySet().stream().sorted(Comparator.comparingLong(entry -> -entry.getValue().weight)).toList();
    }

    /** The largest groups, and one bar for all others. */
    Histogram histogram(String dimension, BiFunction<K, Map<String, Amount>, Bar> describe) {
        List<Bar> bars = new ArrayList<>();
        Map<String, Amount> others = new TreeMap<>(rest);
        for (Map.Entry<K, Group> group : ranked()) {
            if (bars.size() < MAX_BARS) {
                bars.add(describe.apply(group.getKey(), group.getValue().places));
            } else {
                group.getValue().places.forEach((place, amount) -> others.merge(place, amount, Amount::plus));
            }
        }
        if (!others.isEmpty()) {
            String condition = bars.stream()
                    .map(bar -> bar.bucket().map(name -> "container == " + Facts.quoted(name) + " && ").orElse("")
                            + bar.condition())
                    .collect(Collectors.joining(" || ", "!(", ")"));
            bars.add(new Bar("all others", Optional.empty(), condition, others));
        }
        return new Histogram(dimension, bars);
    }
}
