package io.spillway.identity.store;

import java.util.List;
import java.util.Map;
import java.util.Set;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.spillway.cluster.api.object.KeyRights;

/**
 * A user, group, role or managed policy, as it is stored. Entities refer to each other by ID, so every action changes
 * one document and a recreated name inherits nothing.
 *
 * @param created in seconds since 1970, as all stored times
 * @param inline policy documents by name
 * @param attached IDs of managed policies
 */
public record Entity(EntityKind kind, String id, String name, String path, long created, Map<String, String> tags,
        Map<String, String> inline, Set<String> attached, Details details) {
    public Entity {
        tags = Map.copyOf(tags);
        inline = Map.copyOf(inline);
        attached = Set.copyOf(attached);
    }

    /** What only one kind of entity has. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
    @JsonSubTypes({@JsonSubTypes.Type(value = User.class, name = "user"),
            @JsonSubTypes.Type(value = Group.class, name = "group"),
            @JsonSubTypes.Type(value = Role.class, name = "role"),
            @JsonSubTypes.Type(value = Policy.class, name = "policy")})
    public sealed interface Details {}

    /** @param groups their IDs */
    public record User(Set<String> groups, List<Key> keys) implements Details {
        public static final User EMPTY = new User(Set.of(), List.of());

        public User {
            groups = Set.copyOf(groups);
            keys = List.copyOf(keys);
        }
    }

    /** Membership is stored with the user. */
    public record Group() implements Details {}

    /**
     * @param secret signs the role's sessions; replacing it revokes them
     * @param access the most that a session gets: the least that the role's editors had, since its trust policy was
     *     last written
     */
    public record Role(String trust, String description, int maxSessionSeconds, String secret,
            KeyRights.Access access) implements Details {
        public Role withAccess(KeyRights.Access other) {
            return new Role(trust, description, maxSessionSeconds, secret, other);
        }

        @Override
        public String toString() {
            return "role, " + access;
        }
    }

    /** @param lastVersion the highest number ever given, since numbers are not reused */
    public record Policy(String description, List<Version> versions, int defaultVersion,
            int lastVersion) implements Details {
        public Policy {
            versions = List.copyOf(versions);
        }

        /** The document in force. */
        public String document() {
            return versions.stream().filter(version -> version.number() == defaultVersion).findFirst().orElseThrow()
                    .document();
        }
    }

    public record Version(int number, String document, long created) {}

    /** @param access the most that the key gets, whatever policies say: what its creator had */
    public record Key(String id, String secret, boolean active, long created, KeyRights.Access access) {
        public Key withActive(boolean other) {
            return new Key(id, secret, other, created, access);
        }

        @Override
        public String toString() {
            return "access key " + id;
        }
    }

    public Role role() {
        return (Role) details;
    }

    public Policy policy() {
        return (Policy) details;
    }

    public List<Key> keys() {
        return details instanceof User user ? user.keys() : List.of();
    }

    public Set<String> groups() {
        return details instanceof User user ? user.groups() : Set.of();
    }

    public Entity renamed(String newPath, String newName) {
        return new Entity(kind, id, newName, newPath, created, tags, inline, attached, details);
    }

    public Entity withTags(Map<String, String> other) {
        return new Entity(kind, id, name, path, created, other, inline, attached, details);
    }

    public Entity withInline(Map<String, String> other) {
        return new Entity(kind, id, name, path, created, tags, other, attached, details);
    }

    public Entity withAttached(Set<String> other) {
        return new Entity(kind, id, name, path, created, tags, inline, other, details);
    }

    public Entity withKeys(List<Key> other) {
        return with(new User(groups(), other));
    }

    public Entity with(Details other) {
        return new Entity(kind, id, name, path, created, tags, inline, attached, other);
    }
}
