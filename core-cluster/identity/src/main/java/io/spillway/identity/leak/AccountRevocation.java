package io.spillway.identity.leak;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.access.Authorship;
import io.spillway.cluster.api.access.Lineage;
import io.spillway.cluster.api.account.IamException;
import io.spillway.identity.credential.RandomText;
import io.spillway.identity.grant.NamedGrants;
import io.spillway.identity.leak.Finding.State;
import io.spillway.identity.store.AccountEntities;
import io.spillway.identity.store.Entity;
import io.spillway.identity.store.EntityAuthors;
import io.spillway.identity.store.EntityAuthors.Part;
import io.spillway.identity.store.EntityKind;
import io.spillway.identity.store.EntityStore;

/**
 * What a leaked key has left in one account's IAM entities, and the account without it. Nothing changes before
 * {@link #commit}.
 */
final class AccountRevocation {
    /** For a role or managed policy that stays, since it needs a statement. */
    private static final String TRUST_NOBODY = """
            {"Version":"2012-10-17","Statement":[{"Sid":"Revoked","Effect":"Deny","Principal":{"AWS":"*"},\
            "Action":"sts:AssumeRole"}]}""";
    private static final String NO_EFFECT = """
            {"Version":"2012-10-17","Statement":[{"Sid":"Revoked","Effect":"Deny","NotAction":"*","Resource":"*"}]}""";

    private final Leak leak;
    private final AccountEntities account;
    private final RandomText random;
    private final Map<String, Entity> remaining;
    private final Map<String, EntityAuthors> authors = new HashMap<>();
    /** The users and roles to delete. They stay, disabled, until no policy grants access to their names. */
    private final List<Entity> disabled = new ArrayList<>();
    private final List<Finding> findings = new ArrayList<>();

    AccountRevocation(Leak leak, AccountEntities account, RandomText random) {
        this.leak = leak;
        this.account = account;
        this.random = random;
        this.remaining = new HashMap<>(account.entities());
        // Each kind follows those that refer to it.
        Stream.of(EntityKind.ROOT, EntityKind.USER, EntityKind.ROLE, EntityKind.GROUP, EntityKind.POLICY)
                .flatMap(account::all)
                .forEach(entity -> new Reduction(entity).run());
    }

    List<Finding> findings() {
        return findings;
    }

    boolean commit(EntityStore store) throws IamException {
        return store.reduce(account, remaining, authors);
    }

    /**
     * Deletes the users and roles that {@link #commit} has disabled, each after the grants to it, so that a repetition
     * finds what an interruption has left. Returns false if one of them has changed meanwhile.
     */
    boolean deleteDisabled(EntityStore store, NamedGrants grants) throws IamException {
        for (Entity entity : disabled) {
            grants.remove(account, entity);
            store.awaitCurrent();
            AccountEntities current = store.account(account.name());
            if (!current.byId(entity.id()).equals(Optional.of(entity)) || !store.remove(current, entity)) {
                return false;
            }
        }
        return true;
    }

    private String name(Part part) {
        String other = account.byId(part.name()).map(Entity::name).orElse(part.name());
        return switch (part.kind()) {
            case ENTITY -> "creation";
            case KEY -> "access key " + part.name();
            case INLINE -> "inline policy " + part.name();
            case ATTACHED -> "attachment of policy " + other;
            case GROUP -> "membership of group " + other;
            case TRUST -> "trust policy";
            case DOCUMENT -> "default version";
            case OTHER -> "removals or settings (name, tags, key status, versions)";
        };
    }

    private boolean denies(Entity entity) {
        return entity.details() instanceof Entity.Policy policy
                ? Leak.denies(policy.document())
                : entity.inline().values().stream().anyMatch(Leak::denies)
                        || account.byIds(entity.attached()).anyMatch(this::denies);
    }

    private static Set<String> without(Set<String> ids, String id) {
        return ids.stream().filter(other -> !other.equals(id)).collect(Collectors.toSet());
    }

    /** Takes the key's parts out of one entity. */
    private final class Reduction {
        private final String arn;
        private final EntityAuthors recorded;
        private final Map<Part, Authorship> records;
        private final List<Finding> found = new ArrayList<>();
        private Entity entity;

        Reduction(Entity entity) {
            this.entity = entity;
            this.arn = account.arn(entity);
            this.recorded = account.authors(entity);
            this.records = new HashMap<>(recorded.parts());
        }

        void run() {
            List<String> unknown = new ArrayList<>();
            Map<Part, String> parts = EntityAuthors.partsOf(entity);
            if (records.containsKey(Part.OTHER)) {
                parts.put(Part.OTHER, "");
            }
            parts.forEach((part, value) -> {
                Authorship of = recorded.of(part).checkedAgainst(value, leak.now());
                if (leak.wrote(of) || (part.equals(Part.OTHER) && leak.touched(of))) {
                    entity = revoke(part, value);
                } else if (leak.touched(of)) {
                    found.add(Leak.editedSince(arn, name(part), value));
                } else if (leak.isSuspected(of)) {
                    found.add(Leak.suspected(arn, name(part), value));
                } else if (leak.isUnknown(of)) {
                    unknown.add(name(part));
                }
            });
            if (!unknown.isEmpty()) {
                found.add(new Finding(State.UNKNOWN, arn, String.join(", ", unknown)));
            }
            if (entity.details() instanceof Entity.Role role && leak.touched(recorded.of(Part.TRUST))) {
                found.add(new Finding(State.REVOCABLE, arn, "all sessions"));
                entity = entity.with(new Entity.Role(role.trust(), role.description(), role.maxSessionSeconds(),
                        random.secret(), role.access()));
                // Later sessions are not the key's, so a repeated revocation leaves them alone.
                records.computeIfPresent(Part.TRUST, (_, of) -> new Authorship(of.digest(),
                        leak.wrote(of) ? of.last().asSuspected() : of.last(), of.earlier().asSuspected()));
            }
            if (leak.wrote(recorded.of(Part.ENTITY)) && !isUsedByOthers()) {
                found.removeIf(finding -> !finding.isRevocable());
                found.addFirst(new Finding(State.REVOCABLE, arn, "the whole " + entity.kind().noun()));
                switch (entity.details()) {
                    case Entity.User _ -> disable(Entity.User.EMPTY);
                    case Entity.Role role -> {
                        // The key stays the trust policy's author, which marks the role for a repetition.
                        records.put(Part.TRUST, recorded.of(Part.TRUST)
                                .withEdit(account.byId(entity.id()).orElseThrow().role().trust(), TRUST_NOBODY));
                        disable(new Entity.Role(TRUST_NOBODY, role.description(), role.maxSessionSeconds(),
                                random.secret(), role.access()));
                    }
                    case Entity.Group _,Entity.Policy _ -> remaining.remove(entity.id());
                }
            } else {
                remaining.put(entity.id(), entity);
                authors.put(entity.id(), new EntityAuthors(records));
            }
            findings.addAll(found);
        }

        private void disable(Entity.Details withoutCredentials) {
            entity = entity.with(withoutCredentials).withInline(Map.of()).withAttached(Set.of());
            remaining.put(entity.id(), entity);
            authors.put(entity.id(), new EntityAuthors(records));
            disabled.add(entity);
        }

        private boolean isUsedByOthers() {
            return switch (entity.details()) {
                case Entity.User user -> !user.keys().isEmpty();
                case Entity.Role _ -> !leak.wrote(recorded.of(Part.TRUST));
                case Entity.Group _,Entity.Policy _ -> remaining.values().stream()
                        .anyMatch(other -> other.groups().contains(entity.id())
                                || other.attached().contains(entity.id()));
            };
        }

        private Entity revoke(Part part, String value) {
            return switch (part.kind()) {
                case ENTITY -> review("the key created it, but others use it");
                case OTHER -> review(name(part) + ": the audit log has the changes");
                case KEY -> removed(part,
                        entity.withKeys(entity.keys().stream().filter(key -> !key.id().equals(part.name())).toList()));
                case ATTACHED -> unlinked(part, entity.withAttached(without(entity.attached(), part.name())));
                case GROUP ->
                    unlinked(part, entity.with(new Entity.User(without(entity.groups(), part.name()), entity.keys())));
                case INLINE -> {
                    Map<String, String> inline = new HashMap<>(entity.inline());
                    inline.put(part.name(), reduced(part, value, ""));
                    inline.remove(part.name(), "");
                    yield entity.withInline(inline);
                }
                case TRUST -> {
                    Entity.Role role = entity.role();
                    yield entity.with(new Entity.Role(reduced(part, value, TRUST_NOBODY), role.description(),
                            role.maxSessionSeconds(), role.secret(), role.access()));
                }
                case DOCUMENT -> {
                    Entity.Policy policy = entity.policy();
                    String rest = reduced(part, value, NO_EFFECT);
                    yield entity.with(new Entity.Policy(policy.description(), policy.versions().stream()
                            .map(version -> version.number() == policy.defaultVersion()
                                    ? new Entity.Version(version.number(), rest, version.created())
                                    : version)
                            .toList(),
                            policy.defaultVersion(), policy.lastVersion()));
                }
            };
        }

        private String reduced(Part part, String document, String empty) {
            Optional<String> rest = Leak.withoutAllows(arn, name(part), document, found);
            records.put(part, Authorship.NONE.withNewValue(rest.orElse(empty),
                    rest.isPresent() ? recorded.of(part).last() : Lineage.NONE));
            return rest.orElse(empty);
        }

        private Entity unlinked(Part part, Entity without) {
            return account.byId(part.name()).filter(AccountRevocation.this::denies).isPresent()
                    ? review(name(part) + ": it also denies, so removing it could widen access")
                    : removed(part, without);
        }

        private Entity removed(Part part, Entity without) {
            found.add(new Finding(State.REVOCABLE, arn, name(part)));
            records.remove(part);
            return without;
        }

        private Entity review(String what) {
            found.add(new Finding(State.REVIEW, arn, what));
            return entity;
        }
    }
}
