package io.spillway.identity.store;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.AccountName;

/**
 * An immutable snapshot of an account's IAM entities.
 *
 * @param entities by ID
 * @param authors by entity ID
 * @param bytes of their documents
 */
public record AccountEntities(AccountName name, String revision, Map<String, Entity> entities,
        Map<String, EntityAuthors> authors, long bytes) {
    public AccountEntities {
        entities = Map.copyOf(entities);
        authors = Map.copyOf(authors);
    }

    public EntityAuthors authors(Entity entity) {
        return authors.getOrDefault(entity.id(), EntityAuthors.NONE);
    }

    public Stream<Entity> all(EntityKind kind) {
        return entities.values().stream().filter(entity -> entity.kind() == kind);
    }

    public Optional<Entity> byId(String id) {
        return Optional.ofNullable(entities.get(id)).or(() -> Optional.ofNullable(BuiltInPolicies.ALL.get(id)));
    }

    public Stream<Entity> byIds(Collection<String> ids) {
        return ids.stream().map(this::byId).flatMap(Optional::stream);
    }

    public Optional<Entity> byName(EntityKind kind, String entityName) {
        return all(kind).filter(entity -> entity.name().equalsIgnoreCase(entityName)).findAny();
    }

    public Optional<Entity> byArn(EntityKind kind, String arn) {
        return Optional.ofNullable(BuiltInPolicies.ALL.get(arn))
                .or(() -> byName(kind, arn.substring(arn.lastIndexOf('/') + 1)))
                .filter(entity -> entity.kind() == kind && arn(entity).equals(arn));
    }

    /** Whether it has a user or role with exactly this ARN, or the role that a session's ARN names. */
    public boolean hasPrincipal(String arn) {
        return entities.values().stream().anyMatch(entity -> switch (entity.kind()) {
            case USER -> arn(entity).equals(arn);
            case ROLE -> arn(entity).equals(arn)
                    || arn.startsWith("arn:aws:sts::" + name + ":assumed-role/" + entity.name() + "/");
            case ROOT, GROUP, POLICY -> false;
        });
    }

    public String arn(Entity entity) {
        return BuiltInPolicies.ALL.containsKey(entity.id())
                ? entity.id()
                : entity.kind().arn(name.value(), entity.path(), entity.name());
    }

    /** The members of a group, or the entities that a policy is attached to. */
    public Stream<Entity> referringTo(Entity target) {
        return entities.values().stream()
                .filter(entity -> entity.attached().contains(target.id()) || entity.groups().contains(target.id()));
    }
}
