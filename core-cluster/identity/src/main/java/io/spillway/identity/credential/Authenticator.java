package io.spillway.identity.credential;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.account.SealedAccessKeys;
import io.spillway.cluster.api.access.Identity;
import io.spillway.cluster.api.access.Lineage;
import io.spillway.cluster.api.account.AccessKeys;
import io.spillway.cluster.api.account.IamApi;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.IamException.Code;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.RequestContext.Principal.AccountPrincipal;
import io.spillway.identity.store.AccountEntities;
import io.spillway.identity.store.Entity;
import io.spillway.identity.store.EntityAuthors;
import io.spillway.identity.store.EntityKind;
import io.spillway.identity.store.EntityStore;
import io.spillway.identity.store.StoredJson;
import io.spillway.policy.access.AccessPolicy;

/**
 * Resolves the credentials of a request: an account's key, an IAM user's key, or a session. Keys, roles and policies
 * are looked up on every request, behind a read barrier, so a revocation holds on all nodes at once.
 */
public final class Authenticator implements AccessKeys {
    /** The prefix marks IAM keys, so that other keys need no IAM lookup. */
    public static final String KEY_PREFIX = "SPWU";
    public static final String SESSION_PREFIX = "SPWT";
    /** Leaves room in the 8 KiB that proxies allow a header or URL. */
    private static final int MAX_TOKEN_CHARS = 6000;

    private final SealedAccessKeys accountKeys;
    private final EntityStore store;
    private final InstantSource clock;

    /** Temporary credentials. */
    public record Issued(SessionClaims claims, Secret secretKey, Secret token) {}

    private record OwnedRole(AccountEntities account, Entity entity) {
        Secret secret() {
            return new Secret(entity.role().secret());
        }

        /** The authors of the trust policy decide who gets a session. */
        Lineage origin() {
            return account.authors(entity).origin(EntityAuthors.Part.TRUST, entity.created());
        }

        /** Changes with the secret, so that revoking a role's sessions also ends those chained from them. */
        String source() {
            return account.name() + "/" + entity.id() + "/" + SessionToken.hmac(secret(), "source").substring(0, 12);
        }
    }

    public Authenticator(SealedAccessKeys accountKeys, EntityStore store, InstantSource clock) {
        this.accountKeys = accountKeys;
        this.store = store;
        this.clock = clock;
    }

    @Override
    public Optional<AccessKey> find(String id) {
        try {
            return find(id, Optional.empty());
        } catch (IamException _) {
            return Optional.empty();
        }
    }

    @Override
    public Optional<AccessKey> find(String id, Optional<Secret> token) throws IamException {
        if (token.isEmpty() && !id.startsWith(KEY_PREFIX)) {
            return accountKeys.find(id);
        }
        store.awaitRecent();
        try {
            Optional<AccessKey> known = findLocally(id, token);
            if (known.isPresent()) {
                return known;
            }
        } catch (IamException _) {
            // The key or role may have just been created on another node.
        }
        store.awaitCurrent();
        return findLocally(id, token);
    }

    private Optional<AccessKey> findLocally(String id, Optional<Secret> token) throws IamException {
        return token.isPresent() ? Optional.of(session(id, token.get()).key()) : findLongTermKey(id).map(Caller::key);
    }

    /** Resolves credentials by what this node knows; the read barrier is the caller's. */
    public Caller resolve(IamApi.Signer signer) throws IamException {
        return signer.sessionToken().isPresent()
                ? session(signer.accessKeyId(), signer.sessionToken().get())
                : findLongTermKey(signer.accessKeyId()).orElseThrow(Authenticator::invalid);
    }

    /** A user, or a session of a role, for explaining what it may do. It has no credentials. */
    public Optional<AccountPrincipal> principal(String arn) throws IamException {
        store.awaitCurrent();
        for (AccountEntities account : store.accounts()) {
            for (Entity entity : account.entities().values()) {
                boolean role = entity.kind() == EntityKind.ROLE;
                if ((role || entity.kind() == EntityKind.USER) && account.arn(entity).equals(arn)) {
                    return Optional.of(principal(account, entity));
                }
            }
        }
        return Optional.empty();
    }

    private static AccountPrincipal principal(AccountEntities account, Entity entity) throws IamException {
        boolean role = entity.kind() == EntityKind.ROLE;
        String arn = account.arn(entity);
        Map<String, List<String>> keys = conditionKeys(account, entity, role ? "AssumedRole" : "User", entity.id());
        KeyRights.Access access = role
                ? entity.role().access()
                : entity.keys().stream().map(Entity.Key::access).min(Comparator.naturalOrder())
                        .orElse(KeyRights.ALL.access());
        return new AccountPrincipal(account.name(), arn, new KeyRights(access, Optional.empty(), ""),
                new Identity.Iam(List.of(arn), ParsedPolicies.of(account, entity), Optional.empty(), keys));
    }

    /** Whether an account's own key has an expiry. */
    public boolean expires(AccessKey key) {
        return accountKeys.end(key.id()).isPresent();
    }

    /** A role of this account, by name or ARN, as this node knows it. */
    public Optional<AccountPrincipal> rolePrincipal(AccountName owner, String name) throws IamException {
        AccountEntities account = store.account(owner);
        Optional<Entity> role = account.byName(EntityKind.ROLE, name).or(() -> account.byArn(EntityKind.ROLE, name));
        return role.isEmpty() ? Optional.empty() : Optional.of(principal(account, role.get()));
    }

    /** Issues a session with exactly the permissions of a long-term key. */
    public Issued issue(AccessKey key, SessionClaims claims) throws IamException {
        return sign(key.id(), key.secret(), claims);
    }

    /** Issues a session of a role. */
    public Issued issue(AccountEntities account, Entity role, SessionClaims claims) throws IamException {
        var owned = new OwnedRole(account, role);
        return sign(owned.source(), owned.secret(), claims);
    }

    /** The lesser of two levels of access. */
    public static KeyRights.Access weaker(KeyRights.Access one, KeyRights.Access other) {
        return one.compareTo(other) > 0 ? one : other;
    }

    public static String sessionArn(AccountEntities account, Entity role, String session) {
        return "arn:aws:sts::" + account.name() + ":assumed-role/" + role.name() + "/" + session;
    }

    private static Issued sign(String issuer, Secret secret, SessionClaims claims) throws IamException {
        var token = new SessionToken(issuer, StoredJson.encode(claims));
        Secret signed = token.signedWith(secret);
        if (signed.reveal().length() > MAX_TOKEN_CHARS) {
            throw new IamException(Code.TOKEN_TOO_LARGE, "The session token would exceed " + MAX_TOKEN_CHARS
                    + " characters; shorten the session policy or the chain of roles.");
        }
        return new Issued(claims, token.secretKey(secret), signed);
    }

    private Optional<Caller> findLongTermKey(String id) throws IamException {
        Optional<EntityStore.OwnedKey> found = store.key(id).filter(owned -> owned.key().active());
        if (found.isEmpty()) {
            Optional<AccessKey> own = accountKeys.find(id);
            if (own.isEmpty() && id.startsWith(KEY_PREFIX)) {
                store.requireIntact();
            }
            return own.map(key -> account(key, accountKeys.end(id)));
        }
        AccountEntities account = found.get().account();
        Entity owner = found.get().owner();
        Secret secret = new Secret(found.get().key().secret());
        var rights = new KeyRights(found.get().key().access(), Optional.empty(), "");
        Lineage origin = account.authors(owner).origin(EntityAuthors.Part.key(id), found.get().key().created());
        if (owner.kind() == EntityKind.ROOT) {
            return Optional.of(account(new AccessKey(id, secret, account.name(), rights, Identity.ACCOUNT, origin),
                    Optional.empty()));
        }
        String arn = account.arn(owner);
        Map<String, List<String>> keys = conditionKeys(account, owner, "User", owner.id());

        var identity = new Identity.Iam(List.of(arn), ParsedPolicies.of(account, owner), Optional.empty(), keys);
        return Optional
                .of(new Caller(new AccessKey(id, secret, account.name(), rights, identity, origin), arn, owner.id(),
                        Optional.of(owner), Optional.empty(), Optional.empty(), List.of(id)));
    }

    /** The caller for a key of the account itself. */
    public static Caller account(AccessKey key, Optional<Instant> end) {
        String account = key.account().value();
        return new Caller(key, EntityKind.ROOT.arn(account, "", ""), account, Optional.empty(), end, Optional.empty(),
                List.of(key.id()));
    }

    private Caller session(String id, Secret text) throws IamException {
        SessionToken token = SessionToken.split(text).orElseThrow(Authenticator::invalid);
        if (isRole(token.issuer())) {
            OwnedRole role = role(token.issuer());
            return roleSession(role, verify(id, text, token, role.secret()), token);
        }
        // The key's holder can sign such a token too, so no claim in it may grant anything.
        Caller parent = findLongTermKey(token.issuer()).orElseThrow(Authenticator::invalid);
        AccessKey key = parent.key();
        SessionClaims said = verify(id, text, token, key.secret());
        var claims = new SessionClaims(id, said.issued(), said.expires(), "", List.of(), "", List.of(), Map.of());
        return new Caller(
                new AccessKey(key.id(), token.secretKey(key.secret()), key.account(), key.rights(), key.identity(),
                        key.origin()),
                parent.arn(), parent.userId(), parent.user(), parent.keyEnd(), Optional.of(claims), parent.sources());
    }

    private SessionClaims verify(String id, Secret text, SessionToken token, Secret secret) throws IamException {
        if (!token.signedWith(secret).equals(text)) {
            throw invalid();
        }
        SessionClaims claims;
        try {
            claims = StoredJson.decode(token.claims(), SessionClaims.class);
        } catch (IllegalArgumentException _) {
            throw invalid();
        }
        if (!id.equals(claims.id()) || claims.expires() > Instant.MAX.getEpochSecond()) {
            throw invalid();
        }
        if (clock.instant().getEpochSecond() >= claims.expires()) {
            throw new IamException(Code.EXPIRED_TOKEN, "The session token has expired; request new credentials.");
        }
        return claims;
    }

    private Caller roleSession(OwnedRole role, SessionClaims claims, SessionToken token) throws IamException {
        KeyRights.Access access = role.entity.role().access();
        Optional<Caller> origin = Optional.empty();
        Lineage lineage = role.origin();
        for (String source : claims.sources()) {
            if (isRole(source)) {
                OwnedRole chained = role(source);
                access = weaker(access, chained.entity.role().access());
                lineage = lineage.merge(chained.origin());
            } else {
                origin = Optional.of(findLongTermKey(source).orElseThrow(Authenticator::invalid));
                lineage = lineage.merge(origin.get().key().principal().lineage(clock.instant().getEpochSecond()));
            }
        }
        KeyRights cap = origin.map(caller -> caller.key().rights()).orElse(KeyRights.ALL);
        String arn = sessionArn(role.account, role.entity, claims.name());
        String userId = role.entity.id() + ":" + claims.name();
        Map<String, List<String>> keys = conditionKeys(role.account, role.entity, "AssumedRole", userId);
        keys.put("aws:tokenissuetime", List.of(Instant.ofEpochSecond(claims.issued()).toString()));
        claims.keys().forEach(keys::putIfAbsent);
        var identity = new Identity.Iam(List.of(role.account.arn(role.entity), arn),
                ParsedPolicies.of(role.account, role.entity), sessionPolicies(role.account, claims), keys);
        var key = new AccessKey(claims.id(), token.secretKey(role.secret()), role.account.name(),
                new KeyRights(weaker(access, cap.access()), cap.container(), cap.prefix()), identity, lineage);
        return new Caller(key, arn, userId, Optional.empty(), origin.flatMap(Caller::keyEnd), Optional.of(claims),
                Stream.concat(claims.sources().stream(), Stream.of(token.issuer())).distinct().toList());
    }

    private static Optional<List<AccessPolicy>> sessionPolicies(AccountEntities account, SessionClaims claims)
            throws IamException {
        List<AccessPolicy> policies = new ArrayList<>(ParsedPolicies.managed(account, claims.managed()));
        if (!claims.policy().isEmpty()) {
            policies.add(ParsedPolicies.identity("session policy", claims.policy()));
        }
        return policies.isEmpty() ? Optional.empty() : Optional.of(policies);
    }

    /** No access key ID has a slash. */
    private static boolean isRole(String source) {
        return source.contains("/");
    }

    private OwnedRole role(String source) throws IamException {
        String[] parts = source.split("/", 3);
        AccountName name;
        try {
            name = new AccountName(parts[0]);
        } catch (IllegalArgumentException _) {
            throw invalid();
        }
        AccountEntities account = store.account(name);
        return account.byId(parts[1]).filter(entity -> entity.kind() == EntityKind.ROLE)
                .map(entity -> new OwnedRole(account, entity)).filter(role -> role.source().equals(source))
                .orElseThrow(Authenticator::invalid);
    }

    private static Map<String, List<String>> conditionKeys(AccountEntities account, Entity entity, String type,
            String userId) {
        Map<String, List<String>> keys = new HashMap<>();
        keys.put("aws:principalarn", List.of(account.arn(entity)));
        keys.put("aws:principalaccount", List.of(account.name().value()));
        keys.put("aws:principaltype", List.of(type));
        keys.put("aws:userid", List.of(userId));
        if (entity.kind() == EntityKind.USER) {
            keys.put("aws:username", List.of(entity.name()));
        }
        entity.tags().forEach(
                (name, value) -> keys.put("aws:principaltag/" + name.toLowerCase(Locale.ROOT), List.of(value)));
        return keys;
    }

    private static IamException invalid() {
        return new IamException(Code.INVALID_TOKEN,
                "The credentials are invalid, or their access key or role was revoked; request new ones.");
    }
}
