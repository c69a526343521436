package io.spillway.appliance.resource;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

import io.spillway.admin.ResourceType;
import io.spillway.appliance.admin.AdminServer;
import io.spillway.appliance.resource.ResourceKind.Checked;
import io.spillway.appliance.resource.ResourceKind.Use;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.account.Quotas;
import io.spillway.cluster.api.access.AccessRequest;
import io.spillway.cluster.api.account.ContainerQuota;
import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal.AccountPrincipal;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.gateway.s3.S3Gateway;
import io.spillway.policy.language.Suggestion;
import jakarta.inject.Singleton;

/** Buckets, with their quotas and S3 configuration. */
@Singleton
record BucketResources(ClusterNode cluster, S3Gateway gateway, Quotas quotas, AdminServer.NodeDescription facts,
        Clock clock) implements ResourceKind {
    private static final Map<String, Use> ALLOWED_SETTINGS = ResourceKind
            .buildKeyTable(Map.of(Use.FIXED, "account storage-policy", Use.KEPT, "versioning object-lock",
                    Use.OPTIONAL, "max-objects max-bytes inventory-ID " + S3Documents.MINIMUM_SIZE_KEY + " "
                            + String.join(" ",
                                    S3Documents.SETTINGS_IN_ORDER.subList(2, S3Documents.SETTINGS_IN_ORDER.size()))));

    @Override
    public ResourceType type() {
        return ResourceType.BUCKET;
    }

    @Override
    public Map<String, Use> keys() {
        return ALLOWED_SETTINGS;
    }

    @Override
    public List<String> names() {
        return cluster.registry().accounts().stream()
                .flatMap(account -> cluster.registry().containersOf(account).stream())
                .map(bucket -> bucket.name().value()).toList();
    }

    @Override
    public Optional<Map<String, String>> read(String name) throws ObjectStoreException, IOException {
        Optional<ContainerEntry> bucket = cluster.registry().findContainer(new ContainerName(name));
        if (bucket.isEmpty()) {
            return Optional.empty();
        }
        ContainerEntry entry = bucket.get();
        S3Documents documents = documents(entry.account(), entry.name(), new PendingResources(Set.of(),
                cluster.registry()));
        documents.draft().load();
        ContainerQuota quota = quotas.bucket(entry.name());
        return Optional.of(settings(entry.account(), entry.storagePolicy(),
                Map.of(Limit.OBJECTS, quota.mostObjects(), Limit.BYTES, quota.mostBytes()), documents));
    }

    @Override
    public Checked check(String name, Map<String, String> wanted, PendingResources pending) throws Exception {
        var bucket = new ContainerName(name);
        AccountName owner = pending.requireAccount(bucket.namespace(),
                wanted.getOrDefault("account", AccountName.DEFAULT.value()));
        Optional<StoragePolicyName> policy = SettingValues.parse(wanted, "storage-policy", StoragePolicyName::new);
        Set<String> policies = facts.configuration().store().storagePolicies()
                .namesIn(cluster.registry().namespaces().find(bucket.namespace()));
        if (policy.isPresent() && !policies.contains(policy.get().value())) {
            throw new InvalidSetting("storage-policy",
                    "there is no such storage policy; " + Suggestion.remedyFor(policy.get().value(), policies));
        }
        Map<Limit, Optional<Long>> limits = SettingValues.parseQuotas(wanted, Limit.OBJECTS, Limit.BYTES);
        limits.replaceAll((_, most) -> most.filter(number -> number != Long.MAX_VALUE));
        Optional<ContainerEntry> existing = cluster.registry().findContainer(bucket);
        S3Documents documents = documents(existing.map(ContainerEntry::account).orElse(owner), bucket, pending);
        if (existing.isPresent()) {
            documents.draft().load();
        }
        Map<String, String> before = documents.read();
        documents.applySettings(wanted);
        Map<String, String> after = settings(owner, policy, limits, documents);
        return new Checked(after, warnings(before, after), () -> {
            if (existing.isEmpty()) {
                cluster.store().createContainer(context(owner), bucket, policy);
            }
            documents.draft().store();
            ContainerQuota _ = quotas.setLimits(bucket, limits);
            return List.of();
        });
    }

    @Override
    public Optional<Use> usageOfKey(String key) {
        return key.startsWith(S3Documents.INVENTORY_PREFIX)
                ? Optional.of(Use.OPTIONAL)
                : ResourceKind.super.usageOfKey(key);
    }

    private static List<String> warnings(Map<String, String> before, Map<String, String> after) {
        List<String> warnings = new ArrayList<>();
        if (!Objects.equals(before.get(S3Documents.OBJECT_LOCK), after.get(S3Documents.OBJECT_LOCK))) {
            warnings.add("Object lock cannot be turned off again, and nobody can shorten a COMPLIANCE retention.");
        }
        if (!Objects.equals(before.get("public-access-block"), after.get("public-access-block"))
                && after.containsKey("public-access-block")) {
            warnings.add("Its policy or ACLs can make this bucket PUBLIC.");
        }
        String lifecycle = after.getOrDefault(S3Documents.LIFECYCLE, "");
        if (lifecycle.contains("Expiration>") && !lifecycle.equals(before.get(S3Documents.LIFECYCLE))) {
            warnings.add("The lifecycle rules will DELETE matching objects from their next run.");
        }
        return warnings;
    }

    private S3Documents documents(AccountName owner, ContainerName bucket, PendingResources pending) {
        return new S3Documents(gateway.drafts().of(context(owner), bucket, pending),
                gateway.drafts().of(context(owner), bucket, pending));
    }

    private RequestContext context(AccountName owner) {
        return new RequestContext(new AccountPrincipal(owner, "config", KeyRights.ALL), UUID.randomUUID().toString(),
                Optional.empty(), clock.instant().plus(Duration.ofMinutes(1)), AccessRequest.OPERATOR);
    }

    private static Map<String, String> settings(AccountName owner, Optional<StoragePolicyName> policy,
            Map<Limit, Optional<Long>> limits, S3Documents documents) throws ObjectStoreException, IOException {
        Map<String, String> settings = SettingValues.of("account", NamespaceName.local(owner.value()), "storage-policy",
                policy.map(StoragePolicyName::value).orElse(""));
        settings.putAll(SettingValues.ofQuotas(limits));
        settings.putAll(documents.read());
        return settings;
    }
}
