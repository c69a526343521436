package io.spillway.identity.action;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

import io.spillway.cluster.api.account.IamException;
import io.spillway.identity.store.Entity;
import io.spillway.identity.store.EntityKind;
/** The membership of users in groups. */
final class GroupActions {
    /** This is AWS's limit of groups per user. */
    private static final int MAX_GROUPS = 10;

    private GroupActions() {}

    static Map<String, ?> get(ActionCall call) throws IamException {
        Entity group = call.resource(EntityKind.GROUP);
        Map<String, Object> result = EntityViews.page(call, "Users", call.account.referringTo(group));
        result.put("Group", EntityViews.of(call.account, group));
        return result;
    }

    static Map<String, ?> listForUser(ActionCall call) throws IamException {
        return EntityViews.page(call, "Groups", call.account.byIds(call.resource(EntityKind.USER).groups()));
    }

    static Map<String, ?> changeMembership(ActionCall call, BiConsumer<Set<String>, String> change)
            throws IamException {
        Entity group = call.resource(EntityKind.GROUP);
        String name = call.parameters.name(EntityKind.USER);
        Entity user = call.account.byName(EntityKind.USER, name)
                .orElseThrow(() -> ActionCall.missing("The user " + name));
        Set<String> groups = new HashSet<>(user.groups());
        change.accept(groups, group.id());
        ActionCall.requireAtMost(groups.size(), MAX_GROUPS, "groups of one user");
        return call.put(user.with(new Entity.User(groups, user.keys())));
    }
}
