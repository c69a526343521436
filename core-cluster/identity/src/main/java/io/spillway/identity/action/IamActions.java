package io.spillway.identity.action;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.IamException.Code;
import io.spillway.identity.sso.SingleSignOn;
import io.spillway.identity.store.Entity;
import io.spillway.identity.store.EntityKind;
/** The table of IAM actions. Each needs the permission {@code iam:} followed by its name. */
final class IamActions {
    private final Map<String, ActionCall.Action> actions = new HashMap<>();

    IamActions(SingleSignOn providers) {
        for (EntityKind kind : List.of(EntityKind.USER, EntityKind.GROUP, EntityKind.ROLE)) {
            var permissions = new PermissionActions(kind);
            add("List%s", kind, new EntityActions(kind)::list);
            add("Put%Policy", kind, permissions::putInline);
            add("Get%Policy", kind, permissions::getInline);
            add("Delete%Policy", kind, permissions::deleteInline);
            add("List%Policies", kind, permissions::listInline);
            add("Attach%Policy", kind, permissions::attach);
            add("Detach%Policy", kind, permissions::detach);
            add("ListAttached%Policies", kind, permissions::listAttached);
        }
        for (EntityKind kind : List.of(EntityKind.USER, EntityKind.ROLE, EntityKind.POLICY)) {
            var entities = new EntityActions(kind);
            add("Get%", kind, entities::get);
            add("Delete%", kind, entities::delete);
            add("Tag%", kind, entities::tag);
            add("Untag%", kind, entities::untag);
            add("List%Tags", kind, entities::listTags);
        }
        var users = new EntityActions(EntityKind.USER);
        actions.put("CreateUser", call -> users.create(call, Entity.User.EMPTY));
        actions.put("UpdateUser", users::rename);
        actions.put("CreateAccessKey", AccessKeyActions::create);
        actions.put("ListAccessKeys", AccessKeyActions::list);
        actions.put("UpdateAccessKey", AccessKeyActions::update);
        actions.put("DeleteAccessKey", AccessKeyActions::delete);

        var groups = new EntityActions(EntityKind.GROUP);
        actions.put("CreateGroup", call -> groups.create(call, new Entity.Group()));
        actions.put("GetGroup", GroupActions::get);
        actions.put("UpdateGroup", groups::rename);
        actions.put("DeleteGroup", groups::delete);
        actions.put("AddUserToGroup", call -> GroupActions.changeMembership(call, Set::add));
        actions.put("RemoveUserFromGroup", call -> GroupActions.changeMembership(call, Set::remove));
        actions.put("ListGroupsForUser", GroupActions::listForUser);

        actions.put("CreateRole", RoleActions::create);
        actions.put("UpdateRole", RoleActions::update);
        actions.put("UpdateRoleDescription", RoleActions::updateDescription);
        actions.put("UpdateAssumeRolePolicy", RoleActions::updateTrust);
        // OpenTofu calls this action before it deletes a role.
        actions.put("ListInstanceProfilesForRole", call -> {
            Entity _ = call.resource(EntityKind.ROLE);
            return EntityViews.page(call, "InstanceProfiles", Stream.of());
        });

        actions.put("CreatePolicy", ManagedPolicyActions::create);
        actions.put("ListPolicies", ManagedPolicyActions::list);
        actions.put("ListEntitiesForPolicy", ManagedPolicyActions::listEntities);
        actions.put("CreatePolicyVersion", ManagedPolicyActions::createVersion);
        actions.put("GetPolicyVersion", ManagedPolicyActions::getVersion);
        actions.put("ListPolicyVersions", ManagedPolicyActions::listVersions);
        actions.put("SetDefaultPolicyVersion", ManagedPolicyActions::setDefaultVersion);
        actions.put("DeletePolicyVersion", ManagedPolicyActions::deleteVersion);

        actions.put("ListOpenIDConnectProviders", call -> {
            String prefix = "arn:aws:iam::" + call.account.name() + ":oidc-provider/";
            call.authorise(prefix);
            return Map.of("OpenIDConnectProviderList",
                    providers.settings().oidc().stream().map(oidc -> Map.of("Arn", prefix + oidc.name())).toList());
        });
        actions.put("CreateOpenIDConnectProvider", _ -> {
            throw new IamException(Code.ACCESS_DENIED,
                    "Only the operator names identity providers, with the setting oidc.issuer.");
        });
    }

    /** @param name with a % in place of the kind */
    private void add(String name, EntityKind kind, ActionCall.Action action) {
        actions.put(name.replace("%", kind.title()), action);
    }

    Optional<ActionCall.Action> find(String name) {
        return Optional.ofNullable(actions.get(name));
    }
}
