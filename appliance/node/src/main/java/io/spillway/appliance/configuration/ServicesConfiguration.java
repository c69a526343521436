package io.spillway.appliance.configuration;

import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.spillway.appliance.configuration.Configuration.ConfigurationException;
import io.spillway.cluster.ClusterConfiguration.Services;
import io.spillway.cluster.conscience.Scoring;
import io.spillway.cluster.conscience.Scoring.Score;

/** Reads a node's advertised attributes and its score formulas. */
final class ServicesConfiguration {
    private ServicesConfiguration() {}

    static Services from(Settings settings, List<Path> volumes) throws ConfigurationException {
        Map<Path, Set<String>> slots = new HashMap<>();
        for (Map.Entry<String, List<Path>> slot : settings.valuesByKeySuffix(Keys.SLOTS).entrySet()) {
            for (Path volume : slot.getValue()) {
                if (!volumes.contains(volume)) {
                    throw new IllegalArgumentException("%s%s names %s, which is none of %s (%s)".formatted(
                            Keys.SLOTS.prefix(), slot.getKey(), volume, Keys.VOLUMES.name(), volumes));
                }
                slots.computeIfAbsent(volume, _ -> new HashSet<>()).add(slot.getKey());
            }
        }
        if (settings.get(Keys.REPLACE_AFTER).compareTo(Duration.ofSeconds(10)) < 0) {
            throw new IllegalArgumentException(
                    Keys.REPLACE_AFTER.name() + " must be at least 10s, and should outlast a restart");
        }
        Map<Score, String> formulas = new EnumMap<>(Score.class);
        for (Map.Entry<Score, Key<String>> formula : Keys.SCORES.entrySet()) {
            formulas.put(formula.getKey(), settings.get(formula.getValue()));
        }
        return new Services(settings.get(Keys.CLUSTER_LOCATION), settings.valuesByKeySuffix(Keys.CLUSTER_TAGS), slots,
                new Scoring(formulas), settings.get(Keys.VERIFY_EVERY),
                settings.get(Keys.CLUSTER_ROLE).equals("storage"),
                settings.get(Keys.REPLACE_AFTER));
    }
}
