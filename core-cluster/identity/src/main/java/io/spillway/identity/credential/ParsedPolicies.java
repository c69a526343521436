package io.spillway.identity.credential;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.IamException.Code;
import io.spillway.identity.store.AccountEntities;
import io.spillway.identity.store.Entity;
import io.spillway.policy.access.AccessPolicy;
import io.spillway.policy.access.MalformedPolicyException;
/** Parses policy documents, and caches the results because every request of a user or session needs them. */
public final class ParsedPolicies {
    private static final int MAX_CACHED_CHARS = 1 << 20;
    private static final Cache<Source, AccessPolicy> CACHE = Caffeine.newBuilder().maximumWeight(MAX_CACHED_CHARS)
            .<Source, AccessPolicy>weigher((source, _) -> source.name().length() + source.document().length()).build();

    private record Source(String name, String document, AccessPolicy.Kind kind) {}

    private ParsedPolicies() {}

    public static AccessPolicy identity(String name, String document) throws IamException {
        return parse(new Source(name, document, AccessPolicy.Kind.IDENTITY));
    }

    public static AccessPolicy trust(String document) throws IamException {
        return parse(new Source("trust policy", document, AccessPolicy.Kind.TRUST));
    }

    /** Refuses a new policy that cannot be enforced as written. */
    public static void requireEnforceable(AccessPolicy policy) throws IamException {
        try {
            policy.requireEnforceable();
        } catch (MalformedPolicyException e) {
            throw new IamException(Code.MALFORMED_POLICY, String.valueOf(e.getMessage()));
        }
    }

    /** Returns the faults of the documents in force that the entity itself holds. */
    public static List<String> faults(Entity entity) throws IamException {
        List<String> faults = new ArrayList<>();
        for (Map.Entry<String, String> inline : new TreeMap<>(entity.inline()).entrySet()) {
            faults.addAll(inline(entity, inline).faults());
        }
        if (entity.details() instanceof Entity.Role role) {
            faults.addAll(trust(role.trust()).faults());
        } else if (entity.details() instanceof Entity.Policy policy) {
            faults.addAll(identity("managed policy " + entity.name(), policy.document()).faults());
        }
        return faults;
    }

    private static AccessPolicy inline(Entity entity, Map.Entry<String, String> policy) throws IamException {
        return identity("policy " + policy.getKey() + " of " + entity.kind().noun() + " " + entity.name(),
                policy.getValue());
    }

    /** The inline and attached policies of an entity and of its groups. */
    static List<AccessPolicy> of(AccountEntities account, Entity entity) throws IamException {
        List<AccessPolicy> policies = new ArrayList<>(managed(account, entity.attached()));
        for (Map.Entry<String, String> inline : entity.inline().entrySet()) {
            policies.add(inline(entity, inline));
        }
        for (Entity group : account.byIds(entity.groups()).toList()) {
            policies.addAll(of(account, group));
        }
        return policies;
    }

    /** A missing policy is an error, since it may have held a Deny. */
    static List<AccessPolicy> managed(AccountEntities account, Collection<String> ids) throws IamException {
        List<AccessPolicy> policies = new ArrayList<>();
        for (String id : ids) {
            Entity policy = account.byId(id).orElseThrow(() -> new IamException(Code.INVALID_TOKEN,
                    "A managed policy of these credentials was deleted; request new credentials."));
            policies.add(identity("managed policy " + policy.name(), policy.policy().document()));
        }
        return policies;
    }

    private static AccessPolicy parse(Source source) throws IamException {
        AccessPolicy policy = CACHE.getIfPresent(source);
        if (policy == null) {
            try {
                policy = AccessPolicy.parse(source.name(), source.document(), source.kind());
            } catch (MalformedPolicyException e) {
                throw new IamException(Code.MALFORMED_POLICY, String.valueOf(e.getMessage()));
            }
            CACHE.put(source, policy);
        }
        return policy;
    }
}
