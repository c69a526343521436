package io.spillway.identity.action;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.IamException.Code;
import io.spillway.identity.credential.ParsedPolicies;
import io.spillway.identity.store.BuiltInPolicies;
import io.spillway.identity.store.Entity;
import io.spillway.identity.store.EntityKind;
/** Managed policies and their versions. */
final class ManagedPolicyActions {
    /** This is AWS's limit of versions per policy. */
    static final int MAX_VERSIONS = 5;

    private ManagedPolicyActions() {}

    static Map<String, ?> create(ActionCall call) throws IamException {
        return new EntityActions(EntityKind.POLICY).create(call,
                new Entity.Policy(call.parameters.description().orElse(""), List.of(newVersion(call, 1)), 1, 1));
    }

    static Map<String, ?> list(ActionCall call) throws IamException {
        String prefix = call.parameters.pathPrefix();
        call.authorise(EntityKind.POLICY, prefix, "");
        String scope = call.parameters.optional("Scope", "All|AWS|Local").orElse("All");
        boolean byUsage = filtersByUsage(call);
        boolean onlyAttached = call.parameters.flag("OnlyAttached") || byUsage;
        return EntityViews.page(call, "Policies",
                Stream.concat(call.account.all(EntityKind.POLICY).filter(_ -> !scope.equals("AWS")),
                        BuiltInPolicies.ALL.values().stream().filter(_ -> !scope.equals("Local")))
                        .filter(policy -> policy.path().startsWith(prefix)
                                && (!onlyAttached || call.account.referringTo(policy).findAny().isPresent())));
    }

    static Map<String, ?> listEntities(ActionCall call) throws IamException {
        Entity policy = call.resource(EntityKind.POLICY);
        String prefix = call.parameters.pathPrefix();
        Optional<String> only = call.parameters.optional("EntityFilter", "User|Group|Role");
        boolean _ = filtersByUsage(call);
        List<Entity> listed = new ArrayList<>();
        Map<String, Object> page = call.parameters.page("", call.account.referringTo(policy).filter(
                entity -> entity.path().startsWith(prefix) && only.map(entity.kind().title()::equals).orElse(true)),
                EntityViews::position, listed::add);
        // The page is shown as one list for each kind.
        page.remove("");
        for (EntityKind kind : List.of(EntityKind.USER, EntityKind.GROUP, EntityKind.ROLE)) {
            page.put("Policy" + kind.title() + "s",
                    listed.stream().filter(entity -> entity.kind() == kind).map(EntityViews::reference).toList());
        }
        return page;
    }

    /** There are no permissions boundaries, so every attachment is a permissions policy. */
    private static boolean filtersByUsage(ActionCall call) throws IamException {
        return call.parameters.optional("PolicyUsageFilter", "PermissionsPolicy").isPresent();
    }

    static Map<String, ?> createVersion(ActionCall call) throws IamException {
        Entity entity = call.resource(EntityKind.POLICY);
        Entity.Policy old = entity.policy();
        ActionCall.requireAtMost(old.versions().size() + 1L, MAX_VERSIONS, "versions of one policy");
        Entity.Version version = newVersion(call, old.lastVersion() + 1);
        var policy = new Entity.Policy(old.description(),
                Stream.concat(old.versions().stream(), Stream.of(version)).toList(),
                call.parameters.flag("SetAsDefault") ? version.number() : old.defaultVersion(), version.number());
        call.put(entity.with(policy));
        return Map.of("PolicyVersion", view(policy, version));
    }

    static Map<String, ?> getVersion(ActionCall call) throws IamException {
        Entity.Policy policy = call.resource(EntityKind.POLICY).policy();
        Entity.Version version = requestedVersion(call, policy);
        Map<String, Object> view = new HashMap<>(view(policy, version));
        view.put("Document", EntityViews.document(version.document()));
        return Map.of("PolicyVersion", view);
    }

    static Map<String, ?> listVersions(ActionCall call) throws IamException {
        Entity.Policy policy = call.resource(EntityKind.POLICY).policy();
        // Newest first.
        return call.parameters.page("Versions", policy.versions().stream(),
                version -> Integer.toString(Integer.MAX_VALUE - version.number()), version -> view(policy, version));
    }

    static Map<String, ?> setDefaultVersion(ActionCall call) throws IamException {
        Entity entity = call.resource(EntityKind.POLICY);
        Entity.Policy old = entity.policy();
        return call.put(entity.with(
                new Entity.Policy(old.description(), old.versions(), requestedVersion(call, old).number(),
                        old.lastVersion())));
    }

    static Map<String, ?> deleteVersion(ActionCall call) throws IamException {
        Entity entity = call.resource(EntityKind.POLICY);
        Entity.Policy old = entity.policy();
        int number = requestedVersion(call, old).number();
        if (number == old.defaultVersion()) {
            throw new IamException(Code.DELETE_CONFLICT,
                    "The default version cannot be deleted; make another the default, or delete the policy.");
        }
        return call.put(entity.with(new Entity.Policy(old.description(),
                old.versions().stream().filter(version -> version.number() != number).toList(), old.defaultVersion(),
                old.lastVersion())));
    }

    private static Entity.Version newVersion(ActionCall call, int number) throws IamException {
        String document = call.parameters.document("PolicyDocument");
        ActionCall.requirePolicySize(List.of(document), EntityKind.POLICY.maxPolicyChars(), "a managed policy");
        ParsedPolicies.requireEnforceable(ParsedPolicies.identity("managed policy", document));
        return new Entity.Version(number, document, call.now);
    }

    private static Entity.Version requestedVersion(ActionCall call, Entity.Policy policy) throws IamException {
        String id = call.parameters.required("VersionId", "v\\d{1,9}");
        return policy.versions().stream().filter(version -> id.equals("v" + version.number())).findAny()
                .orElseThrow(() -> ActionCall.missing("The policy version " + id));
    }

    private static Map<String, Object> view(Entity.Policy policy, Entity.Version version) {
        return Map.of("VersionId", "v" + version.number(), "IsDefaultVersion",
                version.number() == policy.defaultVersion(), "CreateDate", Instant.ofEpochSecond(version.created()));
    }
}
