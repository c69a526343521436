package io.spillway.appliance.resource;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.admin.ResourceType;
import io.spillway.appliance.resource.ResourceKind.Checked;
import io.spillway.appliance.resource.ResourceKind.Use;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.replication.SitePair;
import io.spillway.replication.SitePairs;
import io.spillway.replication.status.ReplicationRules;
import io.spillway.tiering.targets.TargetRateLimit;
import jakarta.inject.Singleton;

/** The buckets that each paired site gets, and their order and bandwidth, under its name. Pairing needs an invitation, so it stays a command. */
@Singleton
record ReplicationResources(SitePairs pairs, ClusterNode cluster) implements ResourceKind {
    private static final Map<String, Use> ALLOWED_SETTINGS = ResourceKind
            .buildKeyTable(Map.of(Use.OPTIONAL, "buckets strict unordered bandwidth zone"));

    @Override
    public ResourceType type() {
        return ResourceType.REPLICATION;
    }

    @Override
    public Map<String, Use> keys() {
        return ALLOWED_SETTINGS;
    }

    @Override
    public List<String> names() {
        return cluster.registry().sites().entrySet().stream()
                .map(site -> site.getKey().qualify(site.getValue().name())).toList();
    }

    @Override
    public Optional<Map<String, String>> read(String name) {
        return pairs.find(NamespaceName.of(name)).flatMap(SitePair::site)
                .filter(site -> site.name().equals(NamespaceName.local(name)))
                .map(site -> settings(site.buckets(), site.strict(), pairs.of(NamespaceName.of(name)).rules()));
    }

    @Override
    public Checked check(String name, Map<String, String> wanted, PendingResources pending) throws Exception {
        Optional<String> paired = cluster.registry().site(NamespaceName.of(name)).map(site -> site.name());
        if (paired.isPresent() && read(name).isEmpty()) {
            throw new InvalidSetting("", "this site calls its peer " + paired.get()
                    + "; after a failover, rename the file to " + paired.get() + ".yaml");
        }
        if (read(name).isEmpty()) {
            throw new InvalidSetting("", "this site is not paired with a site " + NamespaceName.local(name)
                    + "; pair them with \"spillway site add\", or leave this file out until then");
        }
        SitePair pair = pairs.of(NamespaceName.of(name));
        List<String> buckets = parseBucketPatterns(wanted, "buckets");
        List<String> strict = parseBucketPatterns(wanted, "strict");
        List<String> unordered = parseBucketPatterns(wanted, "unordered");
        if (unordered.stream().anyMatch(bucket -> bucket.contains("*"))) {
            throw new InvalidSetting("unordered", "write the names of buckets, not patterns");
        }
        var rules = new ReplicationRules(unordered,
                TargetRateLimit.of(Map.of()).withSettings(TargetRateLimit.extractSettings(wanted)).settings());
        return new Checked(settings(buckets, strict, rules),
                pair.bucketsDroppedBy(buckets).stream().map(bucket -> "Bucket " + bucket
                        + " will NO LONGER be replicated.")
                        .toList(),
                () -> {
                    var _ = pair.replicate(buckets, strict, List.of());
                    pair.changeRules(_ -> rules);
                    return List.of();
                });
    }

    private static List<String> parseBucketPatterns(Map<String, String> wanted, String key) throws InvalidSetting {
        List<String> patterns = SettingValues.list(wanted, key);
        if (!patterns.stream().allMatch(pattern -> pattern.matches("[a-z0-9.*-]+"))) {
            throw new InvalidSetting(key,
                    "write bucket names with a-z 0-9 . - and * for any text, separated by commas");
        }
        return patterns;
    }

    private static Map<String, String> settings(List<String> buckets, List<String> strict, ReplicationRules rules) {
        return SettingValues.of("buckets", String.join(", ", buckets), "strict", String.join(", ", strict), "unordered",
                String.join(", ", rules.unordered()), "bandwidth", rules.limit().getOrDefault("bandwidth", ""), "zone",
                rules.limit().getOrDefault("zone", ""));
    }
}
