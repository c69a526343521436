package io.spillway.replication.status;

import java.util.List;
import java.util.Map;

import io.spillway.cluster.api.name.ContainerName;

/**
 * How the primary sends its changes. Both sites store the rules, so that they outlast a change of roles.
 *
 * @param unordered the buckets whose later writes may overtake earlier ones, by their names in the namespace
 * @param limit the settings {@code bandwidth} and {@code zone}, as a target has them
 */
public record ReplicationRules(List<String> unordered, Map<String, String> limit) {
    public static final ReplicationRules DEFAULT = new ReplicationRules(List.of(), Map.of());

    public ReplicationRules {
        unordered = unordered.stream().distinct().sorted().toList();
        limit = Map.copyOf(limit);
    }

    public ReplicationRules withUnordered(List<String> buckets) {
        return new ReplicationRules(buckets, limit);
    }

    public ReplicationRules withLimit(Map<String, String> settings) {
        return new ReplicationRules(unordered, settings);
    }

    public boolean isOrdered(ContainerName bucket) {
        return !unordered.contains(bucket.localName());
    }
}
