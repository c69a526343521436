package io.spillway.identity.action;

import java.util.List;
import java.util.Map;

import io.spillway.cluster.api.account.IamException;
import io.spillway.identity.credential.Authenticator;
import io.spillway.identity.credential.ParsedPolicies;
import io.spillway.identity.store.Entity;
import io.spillway.identity.store.EntityKind;
import io.spillway.policy.access.AccessPolicy;

/** The trust policy and settings of roles. */
final class RoleActions {
    private static final int HOUR = 3600;
    /** This is AWS's highest quota for the size of a trust policy. */
    private static final int MAX_TRUST_POLICY_CHARS = 4096;

    private RoleActions() {}

    static Map<String, ?> create(ActionCall call) throws IamException {
        return new EntityActions(EntityKind.ROLE).create(call, new Entity.Role(trust(call, "AssumeRolePolicyDocument"),
                call.parameters.description().orElse(""), maxSession(call, HOUR), call.random.secret(), call.access()));
    }

    static Map<String, ?> update(ActionCall call) throws IamException {
        Entity entity = call.resource(EntityKind.ROLE);
        return call.put(updated(call, entity, maxSession(call, entity.role().maxSessionSeconds())));
    }

    static Map<String, ?> updateDescription(ActionCall call) throws IamException {
        Entity entity = call.resource(EntityKind.ROLE);
        Entity updated = updated(call, entity, entity.role().maxSessionSeconds());
        call.put(updated);
        return Map.of("Role", EntityViews.of(call.account, updated));
    }

    private static Entity updated(ActionCall call, Entity entity, int maxSession) throws IamException {
        Entity.Role role = entity.role();
        return entity.with(new Entity.Role(role.trust(), call.parameters.description().orElse(role.description()),
                maxSession, role.secret(), role.access()));
    }

    static Map<String, ?> updateTrust(ActionCall call) throws IamException {
        Entity entity = call.resource(EntityKind.ROLE);
        Entity.Role role = entity.role();
        // Sessions that a weaker key let in must not gain what this caller has, so they end.
        String secret = Authenticator.weaker(role.access(), call.access()) == call.access()
                ? role.secret()
                : call.random.secret();
        return call.put(entity.with(new Entity.Role(trust(call, "PolicyDocument"), role.description(),
                role.maxSessionSeconds(), secret, call.access())));
    }

    private static int maxSession(ActionCall call, int fallback) throws IamException {
        return call.parameters.number("MaxSessionDuration", HOUR, 12 * HOUR, fallback);
    }

    private static String trust(ActionCall call, String parameter) throws IamException {
        String document = call.parameters.document(parameter);
        ActionCall.requirePolicySize(List.of(document), MAX_TRUST_POLICY_CHARS, "a trust policy");
        AccessPolicy policy = ParsedPolicies.trust(document);
        ParsedPolicies.requireEnforceable(policy);
        call.requirePrincipals(policy.deniedPrincipals());
        return document;
    }
}
