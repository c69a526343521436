package io.spillway.identity.store;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.spillway.cluster.api.access.Authorship;
import io.spillway.cluster.api.access.Lineage;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;

/**
 * Who wrote each part of an entity. It is derived from the difference that a change makes, so no action can forget it.
 */
public record EntityAuthors(Map<Part, Authorship> parts) {
    private static final RowCodec<List<Map.Entry<Part, Authorship>>> ROWS = RowLayout.IAM_AUTHORS.ofLines(
            row -> Map.entry(new Part(Kind.valueOf(row.text("kind")), row.text("name")),
                    Authorship.decode(row.text("record"))),
            part -> List.of(part.getKey().kind, part.getKey().name, part.getValue().encode()));
    public static final EntityAuthors NONE = new EntityAuthors(Map.of());

    /** The names are stored. */
    public enum Kind {
        ENTITY,
        KEY,
        INLINE,
        ATTACHED,
        GROUP,
        TRUST,
        DOCUMENT,
        /**
         * Removed parts, name, tags, the status of keys, and policy versions. All can change access, and none can be
         * undone.
         */
        OTHER
    }

    /** @param name of an inline policy, or the ID of a key, managed policy or group */
    public record Part(Kind kind, String name) {
        public static final Part ENTITY = new Part(Kind.ENTITY, "");
        public static final Part TRUST = new Part(Kind.TRUST, "");
        public static final Part OTHER = new Part(Kind.OTHER, "");

        public static Part key(String id) {
            return new Part(Kind.KEY, id);
        }
    }

    public EntityAuthors {
        parts = Map.copyOf(parts);
    }

    /** The parts of an entity, each with its policy document or the empty text. */
    public static Map<Part, String> partsOf(Entity entity) {
        Map<Part, String> parts = new TreeMap<>(Comparator.comparing(Part::kind).thenComparing(Part::name));
        if (entity.kind() != EntityKind.ROOT) {
            parts.put(Part.ENTITY, "");
        }
        entity.keys().forEach(key -> parts.put(Part.key(key.id()), ""));
        entity.inline().forEach((name, document) -> parts.put(new Part(Kind.INLINE, name), document));
        entity.attached().forEach(id -> parts.put(new Part(Kind.ATTACHED, id), ""));
        entity.groups().forEach(id -> parts.put(new Part(Kind.GROUP, id), ""));
        if (entity.details() instanceof Entity.Role role) {
            parts.put(Part.TRUST, role.trust());
        } else if (entity.details() instanceof Entity.Policy policy) {
            parts.put(new Part(Kind.DOCUMENT, ""), policy.document());
        }
        return parts;
    }

    public Authorship of(Part part) {
        return parts.getOrDefault(part, Authorship.NONE);
    }

    /**
     * What the credentials of a key or trust policy pass on. Earlier authors are only suspected, since the last edit
     * may have been a repair.
     */
    public Lineage origin(Part part, long created) {
        return parts.containsKey(part)
                ? of(part).last().merge(of(part).earlier().asSuspected())
                : Lineage.of(Lineage.UNKNOWN, created);
    }

    EntityAuthors after(Optional<Entity> before, Entity after, Lineage author, long now) {
        Map<Part, String> former = before.map(EntityAuthors::partsOf).orElse(Map.of());
        Map<Part, String> present = partsOf(after);
        Map<Part, Authorship> next = new HashMap<>(parts);
        next.keySet().removeIf(part -> !present.containsKey(part) && !part.equals(Part.OTHER));
        present.forEach((part, value) -> {
            String old = former.get(part);
            if (!value.equals(old)) {
                next.put(part, (old == null ? Authorship.NONE : of(part).checkedAgainst(old, now)).withNewValue(value,
                        author));
            }
        });
        if (!present.keySet().containsAll(former.keySet())
                || before.filter(old -> !settings(old).equals(settings(after))).isPresent()) {
            next.put(Part.OTHER, of(Part.OTHER).withNewValue("", author));
        }
        return new EntityAuthors(next);
    }

    private static List<Object> settings(Entity entity) {
        return List.of(entity.path(), entity.name(), entity.tags(),
                entity.keys().stream().filter(key -> !key.active()).toList(),
                entity.details() instanceof Entity.Policy policy ? policy.versions() : List.of(),
                entity.details() instanceof Entity.Role role
                        ? List.of(role.maxSessionSeconds(), role.access())
                        : List.of());
    }

    String encode() {
        return ROWS.encode(parts.entrySet().stream()
                .sorted(Map.Entry.comparingByKey(Comparator.comparing(part -> part.kind + " " + part.name))).toList());
    }

    static EntityAuthors decode(String row, String text) {
        return new EntityAuthors(
                ROWS.decode(row, text).stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
    }
}
