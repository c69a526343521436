package io.spillway.identity.action;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.spillway.cluster.api.account.IamException;
import io.spillway.identity.credential.Authenticator;
import io.spillway.identity.store.Entity;
import io.spillway.identity.store.EntityKind;
/** The access keys that IAM creates. Those of {@code spillway key create} are the operator's, and out of reach here. */
final class AccessKeyActions {
    /** As in AWS, a user may have two keys, which allows rotation. */
    private static final int MAX_KEYS = 2;

    private AccessKeyActions() {}

    static Map<String, ?> create(ActionCall call) throws IamException {
        Entity user = call.userOrCaller();
        ActionCall.requireAtMost(user.keys().size() + 1L, MAX_KEYS, "access keys of one user");
        var key = new Entity.Key(call.random.id(Authenticator.KEY_PREFIX), call.random.secret(), true, call.now,
                call.access());
        call.put(user.withKeys(Stream.concat(user.keys().stream(), Stream.of(key)).toList()));
        Map<String, Object> view = new HashMap<>(view(user, key));
        view.put("SecretAccessKey", key.secret());
        return Map.of("AccessKey", view);
    }

    static Map<String, ?> list(ActionCall call) throws IamException {
        Entity user = call.userOrCaller();
        return call.parameters.page("AccessKeyMetadata", user.keys().stream(), Entity.Key::id, key -> view(user, key));
    }

    static Map<String, ?> update(ActionCall call) throws IamException {
        Entity user = call.userOrCaller();
        Entity.Key named = requestedKey(call, user);
        boolean active = call.parameters.required("Status", "Active|Inactive").equals("Active");
        return call.put(user
                .withKeys(user.keys().stream().map(key -> key.equals(named) ? key.withActive(active) : key).toList()));
    }

    static Map<String, ?> delete(ActionCall call) throws IamException {
        Entity user = call.userOrCaller();
        Entity.Key named = requestedKey(call, user);
        List<Entity.Key> rest = user.keys().stream().filter(key -> !key.equals(named)).toList();
        return rest.isEmpty() && user.kind() == EntityKind.ROOT ? call.remove(user) : call.put(user.withKeys(rest));
    }

    private static Entity.Key requestedKey(ActionCall call, Entity user) throws IamException {
        String id = call.parameters.required("AccessKeyId", "\\w{1,128}");
        return user.keys().stream().filter(key -> key.id().equals(id)).findAny()
                .orElseThrow(() -> ActionCall.missing("The access key " + id + " of " + user.name()));
    }

    private static Map<String, Object> view(Entity user, Entity.Key key) {
        return Map.of("UserName", user.name(), "AccessKeyId", key.id(), "Status", key.active() ? "Active" : "Inactive",
                "CreateDate", Instant.ofEpochSecond(key.created()));
    }
}
