package io.spillway.identity.action;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import io.spillway.cluster.api.access.Identity;
import io.spillway.cluster.api.account.IamApi;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.IamException.Code;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.identity.credential.Caller;
import io.spillway.identity.credential.ParsedPolicies;
import io.spillway.identity.sso.ExternalUser;
import io.spillway.identity.store.AccountEntities;
import io.spillway.identity.store.Entity;
import io.spillway.policy.access.AccessPolicy;
import io.spillway.policy.access.AccessQuery;
/** Decides one request to IAM or STS by the caller's key, its policies and a role's trust policy. */
final class ActionAuthoriser {
    private final String action;
    private final Map<String, List<String>> keys = new HashMap<>();

    /** @param action with its service, such as {@code iam:GetUser} */
    ActionAuthoriser(String action, IamApi.Request request, Instant now) {
        this.action = action;
        set("aws:SourceIp", request.client());
        set("aws:SecureTransport", Boolean.toString(request.secure()));
        set("aws:CurrentTime", now.truncatedTo(ChronoUnit.SECONDS).toString());
        set("aws:EpochTime", Long.toString(now.getEpochSecond()));

    }

    void set(String conditionKey, String value) {
        keys.put(conditionKey.toLowerCase(Locale.ROOT), List.of(value));
    }

    void addResourceTagKeys(Entity resource) {
        resource.tags().forEach((name, value) -> {
            set("iam:ResourceTag/" + name, value);
            set("aws:ResourceTag/" + name, value);
        });
    }

    /**
     * Only actions that apply tags have these keys, or a caller could meet a condition with a parameter that is
     * ignored.
     */
    void addRequestTagKeys(ActionParameters parameters) throws IamException {
        if (action.matches("iam:(Tag.*|Create(User|Role|Policy))")) {
            Map<String, String> tags = parameters.tags(Map.of());
            tags.forEach((name, value) -> set("aws:RequestTag/" + name, value));
            keys.put("aws:tagkeys", List.copyOf(tags.keySet()));
        } else if (action.startsWith("iam:Untag")) {
            keys.put("aws:tagkeys", parameters.list("TagKeys", "", ".{1,128}"));
        }
    }

    /**
     * Requires the permission for an IAM action. A limited key is refused, since it could create credentials without
     * its limits.
     */
    void requirePermission(Caller caller, String resource) throws IamException {
        KeyRights rights = caller.key().rights();
        if (rights.container().isPresent() || rights.access() == KeyRights.Access.READ_ONLY
                || caller.keyEnd().isPresent()) {
            throw denied(caller.arn(), resource,
                    "IAM needs an access key that can write, is not limited to a bucket, and is neither expiring nor"
                            + " being rotated out");
        }
        if (caller.session().filter(session -> session.name().isEmpty()).isPresent()) {
            throw denied(caller.arn(), resource, "credentials from GetSessionToken cannot call IAM");
        }
        requirePolicies(caller, resource, /* granted= */ false);
    }

    /**
     * Requires that a role trusts the caller. As at AWS, naming a principal of the role's own account is permission
     * enough.
     */
    void requireTrust(Caller caller, AccountEntities account, Entity role) throws IamException {
        addResourceTagKeys(role);
        AccessQuery query = query(caller, account.arn(role));
        var statements = ParsedPolicies.trust(role.role().trust()).matching(query);
        if (statements.isEmpty() || statements.stream().anyMatch(statement -> statement.deny())) {
            throw untrusted(caller.arn(), account.arn(role));
        }
        requirePolicies(caller, account.arn(role), account.name().equals(caller.key().account())
                && statements.stream().anyMatch(statement -> statement.namesCaller(query)));
    }

    /** Requires that a role trusts a user of an identity provider, who belongs to no account. */
    void requireTrust(ExternalUser user, AccountEntities account, Entity role) throws IamException {
        addResourceTagKeys(role);
        AccessQuery query = query("", List.of(user.providerArn(account.name())), account.arn(role), user.trustKeys());
        var statements = ParsedPolicies.trust(role.role().trust()).matching(query);
        // The principal * stands for accounts, not for everyone at a provider.
        AccessQuery nobody = query("", List.of(), account.arn(role), Map.of());
        if (statements.stream().allMatch(statement -> statement.namesCaller(nobody))
                || statements.stream().anyMatch(statement -> statement.deny())) {
            throw untrusted(user.name(), account.arn(role));
        }
    }

    /** Returns the denial, which is identical for a missing role so that callers cannot probe for names. */
    IamException untrusted(String who, String role) {
        return denied(who, role, "the role does not exist, or its trust policy does not allow it");
    }

    private void requirePolicies(Caller caller, String resource, boolean granted) throws IamException {
        if (caller.key().identity() instanceof Identity.Iam iam) {
            if (!allow(iam.policies(), caller, resource) && !granted) {
                throw denied(caller.arn(), resource, "no identity policy allows it");
            }
            if (iam.session().isPresent() && !allow(iam.session().get(), caller, resource)) {
                throw denied(caller.arn(), resource, "no session policy allows it");
            }
        }
    }

    private boolean allow(List<AccessPolicy> policies, Caller caller, String resource) throws IamException {
        AccessQuery query = query(caller, resource);
        var statements = policies.stream().flatMap(policy -> policy.matching(query).stream()).toList();
        if (statements.stream().anyMatch(statement -> statement.deny())) {
            throw denied(caller.arn(), resource, "a policy explicitly denies it");
        }
        return !statements.isEmpty();
    }

    private AccessQuery query(Caller caller, String resource) {
        return query(caller.key().account().value(), caller.arns(), resource, caller.conditionKeys());
    }

    private AccessQuery query(String account, List<String> arns, String resource, Map<String, List<String>> ofCaller) {
        return new AccessQuery(account, arns, action, resource,
                key -> keys.getOrDefault(key, ofCaller.getOrDefault(key, List.of())));
    }

    private IamException denied(String who, String resource, String reason) {
        return new IamException(Code.ACCESS_DENIED,
                who + " is not authorized to perform " + action + " on " + resource + ": " + reason + ".");
    }
}
