package io.spillway.identity.action;

import java.util.Map;
import java.util.TreeMap;

import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.IamException.Code;
import io.spillway.identity.store.Entity;
import io.spillway.identity.store.EntityKind;
/** The actions that users, groups, roles and managed policies have in common. */
record EntityActions(EntityKind kind) {
    Map<String, ?> create(ActionCall call, Entity.Details details) throws IamException {
        return result(call, call.create(kind, details));
    }

    Map<String, ?> get(ActionCall call) throws IamException {
        return result(call, kind == EntityKind.USER ? call.userOrCaller() : call.resource(kind));
    }

    private Map<String, ?> result(ActionCall call, Entity entity) {
        return Map.of(kind.title(), EntityViews.of(call.account, entity));
    }

    Map<String, ?> list(ActionCall call) throws IamException {
        String prefix = call.parameters.pathPrefix();
        call.authorise(kind, prefix, "");
        return EntityViews.page(call, kind.title() + "s",
                call.account.all(kind).filter(entity -> entity.path().startsWith(prefix)));
    }

    Map<String, ?> rename(ActionCall call) throws IamException {
        Entity entity = call.resource(kind);
        Entity renamed = entity.renamed(call.parameters.path("NewPath").orElse(entity.path()), call.parameters
                .optional("New" + kind.title() + "Name", ActionParameters.NAME + "+").orElse(entity.name()));
        call.claimName(renamed);
        return call.rename(entity, renamed);
    }

    Map<String, ?> delete(ActionCall call) throws IamException {
        Entity entity = call.resource(kind);
        require(entity.keys().isEmpty(), "delete its access keys");
        require(entity.inline().isEmpty(), "delete its inline policies");
        require(entity.attached().isEmpty(), "detach its managed policies");
        require(entity.groups().isEmpty(), "remove it from its groups");
        require(call.account.referringTo(entity).findAny().isEmpty(),
                kind == EntityKind.GROUP ? "remove its users" : "detach it everywhere");
        require(kind != EntityKind.POLICY || entity.policy().versions().size() == 1,
                "delete all versions but the default");
        return call.remove(entity);
    }

    private void require(boolean done, String remedy) throws IamException {
        if (!done) {
            throw new IamException(Code.DELETE_CONFLICT,
                    "The " + kind.noun() + " cannot be deleted; " + remedy + " first.");
        }
    }

    Map<String, ?> tag(ActionCall call) throws IamException {
        Entity entity = call.resource(kind);
        return call.put(entity.withTags(call.parameters.tags(entity.tags())));
    }

    Map<String, ?> untag(ActionCall call) throws IamException {
        Entity entity = call.resource(kind);
        Map<String, String> tags = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        tags.putAll(entity.tags());
        call.parameters.list("TagKeys", "", ".{1,128}").forEach(tags::remove);
        return call.put(entity.withTags(tags));
    }

    Map<String, ?> listTags(ActionCall call) throws IamException {
        return call.parameters.page("Tags", call.resource(kind).tags().entrySet().stream(), Map.Entry::getKey,
                EntityViews::tag);
    }
}
