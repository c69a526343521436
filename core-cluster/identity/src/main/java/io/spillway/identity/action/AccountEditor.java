package io.spillway.identity.action;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;

import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.identity.credential.ParsedPolicies;
import io.spillway.identity.store.AccountEntities;
import io.spillway.identity.store.Entity;
import io.spillway.identity.store.EntityKind;
import io.spillway.identity.store.EntityStore;
/**
 * An operator's changes to one account, as sequences of IAM actions. A sequence that was interrupted can be repeated.
 */
public final class AccountEditor {
    private final IamService iam;
    private final EntityStore store;
    private final AccountName account;

    /** A new access key. */
    public record CreatedKey(String id, Secret secret) {}

    AccountEditor(IamService iam, EntityStore store, AccountName account) {
        this.iam = iam;
        this.store = store;
        this.account = account;
    }

    public void createUser(String user) throws IamException {
        perform("CreateUser", Map.of("UserName", user));
    }

    /** Keys go first, so that removing a policy that denies never widens the user's access. */
    public void deleteUser(String user) throws IamException {
        Entity entity = require(EntityKind.USER, user);
        AccountEntities entities = store.account(account);
        for (Entity.Key key : entity.keys()) {
            deleteKey(user, key.id());
        }
        for (Entity policy : entities.byIds(entity.attached()).toList()) {
            detach(user, entities.arn(policy));
        }
        for (String policy : entity.inline().keySet()) {
            perform("DeleteUserPolicy", Map.of("UserName", user, "PolicyName", policy));
        }
        for (Entity group : entities.byIds(entity.groups()).toList()) {
            perform("RemoveUserFromGroup", Map.of("UserName", user, "GroupName", group.name()));
        }
        perform("DeleteUser", Map.of("UserName", user));
    }

    public CreatedKey createKey(String user) throws IamException {
        var key = (Map<?, ?>) Objects
                .requireNonNull(iam.administer(account, "CreateAccessKey", Map.of("UserName", user)).get("AccessKey"));
        return new CreatedKey(String.valueOf(key.get("AccessKeyId")),
                new Secret(String.valueOf(key.get("SecretAccessKey"))));
    }

    public void deleteKey(String user, String id) throws IamException {
        perform("DeleteAccessKey", Map.of("UserName", user, "AccessKeyId", id));
    }

    public void attach(String user, String policyArn) throws IamException {
        perform("AttachUserPolicy", Map.of("UserName", user, "PolicyArn", policyArn));
    }

    public void detach(String user, String policyArn) throws IamException {
        perform("DetachUserPolicy", Map.of("UserName", user, "PolicyArn", policyArn));
    }

    /** Creates a managed policy, or its next default version. At the limit of versions, the oldest is deleted. */
    public void savePolicy(String name, String document) throws IamException {
        store.awaitCurrent();
        Optional<Entity> known = store.account(account).byName(EntityKind.POLICY, name);
        if (known.isEmpty()) {
            perform("CreatePolicy", Map.of("PolicyName", name, "PolicyDocument", document));
            return;
        }
        ParsedPolicies.requireEnforceable(ParsedPolicies.identity("managed policy", document));
        pruneVersions(known.get(), ManagedPolicyActions.MAX_VERSIONS - 1);
        perform("CreatePolicyVersion",
                Map.of("PolicyArn", arn(known.get()), "PolicyDocument", document, "SetAsDefault", "true"));
    }

    /** Refused while the policy is attached. */
    public void deletePolicy(String name) throws IamException {
        Entity policy = require(EntityKind.POLICY, name);
        if (store.account(account).referringTo(policy).findAny().isEmpty()) {
            pruneVersions(policy, 1);
        }
        perform("DeletePolicy", Map.of("PolicyArn", arn(policy)));
    }

    private void pruneVersions(Entity entity, int keep) throws IamException {
        Entity.Policy policy = entity.policy();
        for (Entity.Version version : policy.versions().stream().filter(old -> old.number() != policy.defaultVersion())
                .limit(Math.max(0, policy.versions().size() - keep)).toList()) {
            perform("DeletePolicyVersion", Map.of("PolicyArn", arn(entity), "VersionId", "v" + version.number()));
        }
    }

    private String arn(Entity entity) throws IamException {
        return store.account(account).arn(entity);
    }

    private Entity require(EntityKind kind, String name) throws IamException {
        store.awaitCurrent();
        return store.account(account).byName(kind, name)
                .orElseThrow(() -> ActionCall.missing("The " + kind.noun() + " " + name));
    }

    private void perform(String action, Map<String, String> parameters) throws IamException {
        var _ = iam.administer(account, action, parameters);
    }
}
