package io.spillway.identity.action;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

import io.spillway.cluster.api.account.IamException;
import io.spillway.identity.credential.ParsedPolicies;
import io.spillway.identity.store.Entity;
import io.spillway.identity.store.EntityKind;
/** The inline and attached policies of users, groups or roles. */
record PermissionActions(EntityKind kind) {
    /** This is AWS's highest quota of managed policies per user. */
    private static final int MAX_ATTACHED = 20;

    Map<String, ?> putInline(ActionCall call) throws IamException {
        String name = call.parameters.name(EntityKind.POLICY);
        String document = call.parameters.document("PolicyDocument");
        Entity entity = call.resource(kind);
        ParsedPolicies.requireEnforceable(ParsedPolicies.identity(name, document));
        Map<String, String> inline = new HashMap<>(entity.inline());
        inline.put(name, document);
        ActionCall.requirePolicySize(inline.values(), kind.maxPolicyChars(), "the inline policies of a " + kind.noun());
        return call.put(entity.withInline(inline));
    }

    Map<String, ?> getInline(ActionCall call) throws IamException {
        Entity entity = call.resource(kind);
        String name = call.parameters.name(EntityKind.POLICY);
        String document = entity.inline().get(name);
        if (document == null) {
            throw ActionCall.missing("The inline policy " + name);
        }
        return Map.of(kind.title() + "Name", entity.name(), "PolicyName", name, "PolicyDocument",
                EntityViews.document(document));
    }

    Map<String, ?> deleteInline(ActionCall call) throws IamException {
        Entity entity = call.resource(kind);
        String name = call.parameters.name(EntityKind.POLICY);
        Map<String, String> inline = new HashMap<>(entity.inline());
        if (inline.remove(name) == null) {
            throw ActionCall.missing("The inline policy " + name);
        }
        return call.put(entity.withInline(inline));
    }

    Map<String, ?> listInline(ActionCall call) throws IamException {
        return call.parameters.page("PolicyNames", call.resource(kind).inline().keySet().stream(), name -> name,
                name -> name);
    }

    Map<String, ?> attach(ActionCall call) throws IamException {
        Entity entity = holder(call);
        Set<String> attached = new HashSet<>(entity.attached());
        attached.add(policy(call).id());
        ActionCall.requireAtMost(attached.size(), MAX_ATTACHED, "managed policies of one " + kind.noun());
        return call.put(entity.withAttached(attached));
    }

    Map<String, ?> detach(ActionCall call) throws IamException {
        Entity entity = holder(call);
        Set<String> attached = new HashSet<>(entity.attached());
        if (!attached.remove(policy(call).id())) {
            throw ActionCall.missing("An attachment of this policy to " + entity.name());
        }
        return call.put(entity.withAttached(attached));
    }

    Map<String, ?> listAttached(ActionCall call) throws IamException {
        String prefix = call.parameters.pathPrefix();
        return call.parameters.page("AttachedPolicies",
                call.account.byIds(call.resource(kind).attached()).filter(policy -> policy.path().startsWith(prefix)),
                EntityViews::position,
                policy -> Map.of("PolicyName", policy.name(), "PolicyArn", call.account.arn(policy)));
    }

    private Entity holder(ActionCall call) throws IamException {
        call.authoriser.set("iam:PolicyARN", call.parameters.arn("PolicyArn"));
        return call.resource(kind);
    }

    private static Entity policy(ActionCall call) throws IamException {
        String arn = call.parameters.arn("PolicyArn");
        return call.account.byArn(EntityKind.POLICY, arn).orElseThrow(() -> ActionCall.missing(arn));
    }
}
