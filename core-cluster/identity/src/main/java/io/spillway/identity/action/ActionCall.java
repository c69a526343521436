package io.spillway.identity.action;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.access.PrincipalArn;
import io.spillway.cluster.api.account.IamApi;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.IamException.Code;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.identity.credential.Authenticator;
import io.spillway.identity.credential.Caller;
import io.spillway.identity.credential.RandomText;
import io.spillway.identity.grant.NamedGrants;
import io.spillway.identity.grant.UserRename;
import io.spillway.identity.store.AccountEntities;
import io.spillway.identity.store.BuiltInPolicies;
import io.spillway.identity.store.Entity;
import io.spillway.identity.store.EntityKind;
import io.spillway.identity.store.EntityStore;

/**
 * One attempt at an IAM action, on a snapshot of the caller's account. Looking up the action's resource authorises the
 * call, and the change is stored only after the action has returned.
 */
final class ActionCall {
    static final Map<String, ?> NO_RESULT = Map.of();

    final ActionParameters parameters;
    final ActionAuthoriser authoriser;
    final Caller caller;
    final AccountEntities account;
    final RandomText random;
    /** The time of the call, in epoch seconds. */
    final long now;
    private boolean authorised;
    private Change change = (_, _) -> true;
    private List<String> deniedPrincipals = List.of();

    /** An action of the IAM API, which returns the elements of its result. */
    interface Action {
        Map<String, ?> perform(ActionCall call) throws IamException;
    }

    private interface Change {
        boolean apply(EntityStore store, NamedGrants grants) throws IamException;
    }

    ActionCall(IamApi.Request request, Caller caller, AccountEntities account, RandomText random, Instant now) {
        this.parameters = new ActionParameters(request.parameters());
        this.authoriser = new ActionAuthoriser("iam:" + request.action(), request, now);
        this.caller = caller;
        this.account = account;
        this.random = random;
        this.now = now.getEpochSecond();
    }

    void authorise(String resource) throws IamException {
        authoriser.addRequestTagKeys(parameters);
        authoriser.requirePermission(caller, resource);
        authorised = true;
    }

    void authorise(EntityKind kind, String path, String name) throws IamException {
        authorise(kind.arn(account.name().value(), path, name));
    }

    /** The entity that the request names, if the caller may act on it. */
    Entity resource(EntityKind kind) throws IamException {
        if (kind == EntityKind.POLICY) {
            String arn = parameters.arn("PolicyArn");
            return resource(account.byArn(kind, arn), arn);
        }
        String name = parameters.name(kind);
        return resource(account.byName(kind, name), kind.arn(account.name().value(), "/", name));
    }

    private Entity resource(Optional<Entity> found, String arn) throws IamException {
        found.ifPresent(authoriser::addResourceTagKeys);
        authorise(found.map(account::arn).orElse(arn));
        return found.orElseThrow(() -> missing(arn));
    }

    /** The user that the request names, or else the caller, if the caller may act on it. */
    Entity userOrCaller() throws IamException {
        if (parameters.has("UserName") || caller.session().isPresent()) {
            return resource(EntityKind.USER);
        }
        return resource(
                caller.user().isPresent()
                        ? account.byId(caller.userId())
                        : account.all(EntityKind.ROOT).findAny()
                                .or(() -> Optional.of(newEntity(EntityKind.ROOT, "/", "root", Entity.User.EMPTY))),
                caller.arn());
    }

    /** Creates the entity that the request describes, if the caller may. */
    Entity create(EntityKind kind, Entity.Details details) throws IamException {
        Entity entity = newEntity(kind, parameters.path("Path").orElse("/"), parameters.name(kind), details);
        claimName(entity);
        requireAtMost(account.all(kind).count() + 1, kind.maxCount(),
                "entities of the kind " + kind.noun() + " in one account");
        Entity tagged = kind == EntityKind.GROUP ? entity : entity.withTags(parameters.tags(Map.of()));
        put(tagged);
        return tagged;
    }

    /** Requires that the entity's name is free, and that the caller may use it. */
    void claimName(Entity entity) throws IamException {
        EntityKind kind = entity.kind();
        if (entity.name().length() > kind.maxNameLength()) {
            throw ActionParameters
                    .invalid("The name of a " + kind.noun() + " has at most " + kind.maxNameLength() + " characters.");
        }
        authorise(account.arn(entity));
        if (account.byName(kind, entity.name()).filter(other -> !other.id().equals(entity.id())).isPresent()) {
            throw new IamException(Code.ALREADY_EXISTS,
                    "A " + kind.noun() + " named " + entity.name() + " already exists.");
        }
    }

    private Entity newEntity(EntityKind kind, String path, String name, Entity.Details details) {
        return new Entity(kind, random.id(kind.idPrefix()), name, path, now, Map.of(), Map.of(), Set.of(), details);
    }

    KeyRights.Access access() {
        return caller.key().rights().access();
    }

    Map<String, ?> put(Entity entity) throws IamException {
        requireNotBuiltIn(entity);
        if (entity.kind() == EntityKind.POLICY
                && account.referringTo(entity).anyMatch(holder -> holder.details() instanceof Entity.Role role
                        && Authenticator.weaker(role.access(), access()) != role.access())) {
            throw new IamException(Code.ACCESS_DENIED,
                    "The policy is attached to a role that can bypass governance; change it with a key that can.");
        }
        Entity capped = entity.details() instanceof Entity.Role role
                ? entity.with(role.withAccess(Authenticator.weaker(role.access(), access())))
                : entity;
        change = (store, _) -> store.put(account, capped, caller.key().principal().lineage(now), now);
        return NO_RESULT;
    }

    /** As at AWS, the policies that name a user follow it to its new ARN. */
    Map<String, ?> rename(Entity entity, Entity renamed) throws IamException {
        put(renamed);
        Change rename = change;
        if (entity.kind() == EntityKind.USER) {
            change = (store, grants) -> new UserRename(grants, account, entity, renamed)
                    .run(() -> rename.apply(store, grants));
        }
        return NO_RESULT;
    }

    /** Makes the commit fail unless these principals of a Deny exist, because a misspelt one would disable it. */
    void requirePrincipals(List<String> denied) {
        deniedPrincipals = denied;
    }

    /** Grants go first, so that an interrupted deletion leaves none behind. */
    Map<String, ?> remove(Entity entity) throws IamException {
        requireNotBuiltIn(entity);
        change = (store, grants) -> {
            grants.remove(account, entity);
            return store.remove(account, entity);
        };
        return NO_RESULT;
    }

    private static void requireNotBuiltIn(Entity entity) throws IamException {
        if (BuiltInPolicies.ALL.containsKey(entity.id())) {
            throw new IamException(Code.ACCESS_DENIED, "A built-in policy cannot be changed; create your own.");
        }
    }

    /** Stores the change, if there is one; false if the snapshot is out of date. */
    boolean commit(EntityStore store, NamedGrants grants) throws IamException {
        if (!authorised) {
            throw new IllegalStateException("an IAM action did not authorise its caller");
        }
        parameters.requireAllRead();
        for (String principal : deniedPrincipals) {
            Optional<PrincipalArn> arn = PrincipalArn.parse(principal);
            if (arn.isPresent() && !exists(arn.get(), principal, store, grants)) {
                throw new IamException(Code.MALFORMED_POLICY,
                        "Invalid principal in policy: " + principal + " does not exist; create it first.");
            }
        }
        return change.apply(store, grants);
    }

    private boolean exists(PrincipalArn arn, String principal, EntityStore store, NamedGrants grants)
            throws IamException {
        return account.name().namespace().contains(arn.account()) && grants.hasAccount(arn.account())
                && (!arn.namesEntity() || store.account(arn.account()).hasPrincipal(principal));
    }

    static IamException missing(String what) {
        return new IamException(Code.NO_SUCH_ENTITY, what + " cannot be found.");
    }

    static void requireAtMost(long count, int limit, String what) throws IamException {
        if (count > limit) {
            throw new IamException(Code.LIMIT_EXCEEDED, "The limit is " + limit + " " + what + "; remove some first.");
        }
    }

    /** IAM does not count white space. */
    static void requirePolicySize(Collection<String> documents, int limit, String what) throws IamException {
        requireAtMost(documents.stream().flatMapToInt(String::chars).filter(c -> !Character.isWhitespace(c)).count(),
                limit, "characters in " + what);
    }
}
