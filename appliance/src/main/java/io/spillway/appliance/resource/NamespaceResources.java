package io.spillway.appliance.resource;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.admin.ResourceType;
import io.spillway.appliance.admin.AdminServer;
import io.spillway.appliance.configuration.S3Configuration;
import io.spillway.appliance.resource.ResourceKind.Checked;
import io.spillway.appliance.resource.ResourceKind.Use;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.name.Namespace;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.registry.NamespaceRegistry;
import jakarta.inject.Singleton;

/** Namespaces, except the default one. */
@Singleton
record NamespaceResources(ClusterNode cluster, AdminServer.NodeDescription facts) implements ResourceKind {
    private static final Map<String, Use> ALLOWED_SETTINGS = ResourceKind
            .buildKeyTable(Map.of(Use.KEPT, "region", Use.OPTIONAL, "domain storage-policy slots"));

    @Override
    public ResourceType type() {
        return ResourceType.NAMESPACE;
    }

    @Override
    public Map<String, Use> keys() {
        return ALLOWED_SETTINGS;
    }

    @Override
    public List<String> names() {
        return cluster.registry().namespaces().names().stream().filter(name -> !name.isDefault())
                .map(NamespaceName::value).toList();
    }

    @Override
    public Optional<Map<String, String>> read(String name) {
        return cluster.registry().namespaces().find(new NamespaceName(name)).map(NamespaceResources::settings);
    }

    @Override
    public Checked check(String name, Map<String, String> wanted, PendingResources pending) throws Exception {
        S3Configuration s3 = facts.configuration().s3();
        var registry = new NamespaceRegistry(cluster.registry(), facts.configuration().store().storagePolicies(),
                s3.domain());
        var namespace = new Namespace(new NamespaceName(name), wanted.getOrDefault("region", s3.region()),
                Optional.ofNullable(wanted.get("domain")),
                SettingValues.parse(wanted, "storage-policy", StoragePolicyName::new),
                SettingValues.list(wanted, "slots"));
        registry.validate(namespace);
        return new Checked(settings(namespace), List.of(), () -> {
            registry.put(namespace);
            return List.of();
        });
    }

    private static Map<String, String> settings(Namespace namespace) {
        return SettingValues.of("region", namespace.region(), "domain", namespace.domain().orElse(""), "storage-policy",
                namespace.storagePolicy().map(StoragePolicyName::value).orElse(""), "slots",
                String.join(", ", namespace.slots()));
    }
}
