package io.spillway.appliance.resource;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import io.spillway.admin.ResourceType;
import io.spillway.appliance.resource.ResourceKind.Checked;
import io.spillway.appliance.resource.ResourceKind.Use;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.account.Quotas;
import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.Outcome;
import jakarta.inject.Singleton;

/** Accounts and their quotas. */
@Singleton
record AccountResources(ClusterNode cluster, Quotas quotas) implements ResourceKind {
    private static final Map<String, Use> ALLOWED_SETTINGS = ResourceKind
            .buildKeyTable(Map.of(Use.OPTIONAL, "max-buckets max-objects max-bytes max-uploads"));

    @Override
    public ResourceType type() {
        return ResourceType.ACCOUNT;
    }

    @Override
    public Map<String, Use> keys() {
        return ALLOWED_SETTINGS;
    }

    @Override
    public List<String> names() {
        return cluster.registry().accounts().stream().map(AccountName::value).toList();
    }

    @Override
    public Optional<Map<String, String>> read(String name) {
        return Optional.of(new AccountName(name)).filter(cluster.registry()::hasAccount)
                .map(account -> SettingValues.ofQuotas(
                        cluster.registry().ownLimits(account).entrySet().stream()
                                .collect(Collectors.toMap(Map.Entry::getKey, limit -> Optional.of(limit.getValue())))));
    }

    @Override
    public Checked check(String name, Map<String, String> wanted, PendingResources pending) throws Exception {
        var account = new AccountName(name);
        Map<Limit, Optional<Long>> limits = SettingValues.parseQuotas(wanted, Limit.values());
        return new Checked(SettingValues.ofQuotas(limits), List.of(), () -> {
            boolean isNew = !cluster.registry().hasAccount(account);
            if (isNew) {
                // The only command that creates an account without a key.
                Outcome.Applied _ = cluster.registry()
                        .propose(new NamespaceCommand.ChangeFunctions(account, Map.of(), /* createsAccount= */ true,
                                Optional.empty()))
                        .applied();
            }
            var _ = quotas.setLimits(account, limits);
            return isNew
                    ? List.of("It has no access key yet: spillway key create --account " + NamespaceName.local(name)
                            + (account.namespace().isDefault() ? "" : " --namespace " + account.namespace()))
                    : List.of();
        });
    }

}
