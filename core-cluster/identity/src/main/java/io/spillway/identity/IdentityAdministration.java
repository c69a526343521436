package io.spillway.identity;

import java.security.SecureRandom;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.spillway.cluster.api.access.Lineage;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.IamException.Code;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.identity.credential.ParsedPolicies;
import io.spillway.identity.credential.RandomText;
import io.spillway.identity.store.AccountEntities;
import io.spillway.identity.store.BuiltInPolicies;
import io.spillway.identity.store.Entity;
import io.spillway.identity.store.EntityKind;
import io.spillway.identity.store.EntityStore;

/** What an operator can see and revoke in every account, without a key of that account. */
public final class IdentityAdministration {
    private final EntityStore store;
    private final RandomText random;

    /** A user, group or role, without secrets. */
    public record Summary(String arn, Instant created, List<String> groups, List<String> policies,
            List<String> activeKeys) {}

    public IdentityAdministration(EntityStore store, SecureRandom random) {
        this.store = store;
        this.random = new RandomText(random);
    }

    /** Lists the identities of all accounts, sorted by ARN. */
    public List<Summary> list() {
        return store.accounts().stream()
                .flatMap(account -> account.entities().values().stream()
                        .filter(entity -> entity.kind() != EntityKind.POLICY).map(entity -> summary(account, entity)))
                .sorted(Comparator.comparing(Summary::arn)).toList();
    }

    /** Returns why stored policies cannot be enforced as written, by the ARN of the entity that holds them. */
    public Map<String, List<String>> policyFaults() throws IamException {
        Map<String, List<String>> faults = new HashMap<>();
        for (AccountEntities account : store.accounts()) {
            for (Entity entity : account.entities().values()) {
                faults.put(account.arn(entity), ParsedPolicies.faults(entity));
            }
        }
        faults.values().removeIf(List::isEmpty);
        return faults;
    }

    /** A managed policy with its default version, and the ARNs that it is attached to. */
    public record ManagedPolicy(String arn, String name, boolean builtIn, String document, List<String> attachedTo) {}

    /** The account's own policies by name, then the built-in ones. */
    public List<ManagedPolicy> policies(AccountName name) throws IamException {
        AccountEntities account = store.account(name);
        return Stream.concat(account.all(EntityKind.POLICY), BuiltInPolicies.ALL.values().stream())
                .map(policy -> new ManagedPolicy(account.arn(policy), policy.name(),
                        BuiltInPolicies.ALL.containsKey(policy.id()), policy.policy().document(),
                        account.referringTo(policy).map(account::arn).sorted().toList()))
                .sorted(Comparator.comparing(ManagedPolicy::builtIn).thenComparing(ManagedPolicy::name)).toList();
    }

    /** Deletes all access keys of a user, or ends all sessions of a role. */
    public Summary revoke(String arn) throws IamException {
        store.awaitCurrent();
        for (AccountEntities account : store.accounts()) {
            for (Entity entity : account.entities().values()) {
                if (account.arn(entity).equals(arn)) {
                    Entity revoked = revoked(entity);
                    if (!store.put(account, revoked, Lineage.NONE, entity.created())) {
                        throw new IamException(Code.UNAVAILABLE, "the account was changed at the same time; try again");
                    }
                    return summary(account, revoked);
                }
            }
        }
        store.requireIntact();
        throw new IamException(Code.NO_SUCH_ENTITY,
                "there is no user or role " + arn + "; \"spillway account identity list\" shows all");
    }

    private Entity revoked(Entity entity) throws IamException {
        return switch (entity.details()) {
            case Entity.User _ -> entity.withKeys(List.of());
            case Entity.Role role -> entity.with(new Entity.Role(role.trust(), role.description(),
                    role.maxSessionSeconds(), random.secret(), role.access()));
            case Entity.Group _,Entity.Policy _ -> throw new IamException(Code.VALIDATION,
                    "a " + entity.kind().noun() + " has no credentials; name a user or a role");
        };
    }

    private static Summary summary(AccountEntities account, Entity entity) {
        return new Summary(account.arn(entity), Instant.ofEpochSecond(entity.created()),
                account.byIds(entity.groups()).map(Entity::name).sorted().toList(),
                Stream.concat(entity.inline().keySet().stream(), account.byIds(entity.attached()).map(Entity::name))
                        .sorted().toList(),
                entity.keys().stream().filter(Entity.Key::active).map(Entity.Key::id).toList());
    }
}
