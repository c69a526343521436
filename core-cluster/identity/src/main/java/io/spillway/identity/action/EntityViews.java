package io.spillway.identity.action;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.spillway.cluster.api.account.IamException;
import io.spillway.identity.store.AccountEntities;
import io.spillway.identity.store.Entity;
import io.spillway.identity.store.EntityKind;
/** Entities as the IAM API shows them. */
final class EntityViews {
    private EntityViews() {}

    static Map<String, Object> of(AccountEntities account, Entity entity) {
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("Arn", account.arn(entity));
        view.put("CreateDate", Instant.ofEpochSecond(entity.created()));
        if (entity.kind() == EntityKind.ROOT) {
            view.put("UserId", account.name());
            return view;
        }
        view.put("Path", entity.path());
        view.putAll(reference(entity));
        if (!entity.tags().isEmpty()) {
            view.put("Tags", new TreeMap<>(entity.tags()).entrySet().stream().map(EntityViews::tag).toList());
        }
        switch (entity.details()) {
            case Entity.Role role -> view.putAll(Map.of("AssumeRolePolicyDocument", document(role.trust()),
                    "Description", role.description(), "MaxSessionDuration", role.maxSessionSeconds()));
            case Entity.Policy policy -> view.putAll(Map.of("DefaultVersionId", "v" + policy.defaultVersion(),
                    "Description", policy.description(), "AttachmentCount", account.referringTo(entity).count(),
                    "PermissionsBoundaryUsageCount", 0, "IsAttachable", true, "UpdateDate",
                    Instant.ofEpochSecond(policy.versions().getLast().created())));
            case Entity.User _,Entity.Group _ -> {
            }
        }
        view.remove("Description", "");
        return view;
    }

    static Map<String, String> reference(Entity entity) {
        return Map.of(entity.kind().title() + "Name", entity.name(), entity.kind().title() + "Id", entity.id());
    }

    static Map<String, Object> page(ActionCall call, String element, Stream<Entity> entities) throws IamException {
        return call.parameters.page(element, entities, EntityViews::position, entity -> of(call.account, entity));
    }

    /** Returns a pagination key that sorts by name and is unique across kinds. */
    static String position(Entity entity) {
        return entity.name() + "!" + entity.id();
    }

    static Map<String, String> tag(Map.Entry<String, String> tag) {
        return Map.of("Key", tag.getKey(), "Value", tag.getValue());
    }

    /** IAM returns policy documents percent-encoded. */
    static String document(String json) {
        return URLEncoder.encode(json, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
