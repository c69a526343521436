package io.spillway.appliance.resource;

import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.admin.ResourceType;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.directory.engine.port.RegistryDirectory;
import io.spillway.gateway.s3.draft.BucketDraft;

/**
 * The resources that the same apply has yet to write, so that others may refer to them.
 *
 * @param ids such as {@code target/cold}
 */
record PendingResources(Set<String> ids, RegistryDirectory directory) implements BucketDraft.Expected {
    Set<String> names(ResourceType type) {
        return ids.stream().filter(id -> id.startsWith(type + "/")).map(id -> id.substring(id.indexOf('/') + 1))
                .collect(Collectors.toSet());
    }

    AccountName requireAccount(NamespaceName namespace, String local) {
        AccountName account = namespace.account(local);
        if (!hasAccount(account)) {
            throw new IllegalArgumentException(
                    "there is no account " + local + "; describe it in accounts/" + local + ".yaml");
        }
        return account;
    }

    @Override
    public boolean hasAccount(AccountName account) {
        return directory.hasAccount(account) || names(ResourceType.ACCOUNT).contains(account.value());
    }

    @Override
    public boolean hasWebhook(AccountName account, String name) {
        return directory.hasWebhook(account, name) || names(ResourceType.WEBHOOK).contains(name);
    }

    @Override
    public boolean createsBucket(ContainerName name) {
        return names(ResourceType.BUCKET).contains(name.value()) && directory.findContainer(name).isEmpty();
    }

    @Override
    public boolean changesTargets(NamespaceName namespace) {
        return names(ResourceType.TARGET).stream().anyMatch(namespace::contains);
    }
}
