package io.spillway.cluster.access;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.access.ConditionKeys;
import io.spillway.cluster.api.account.AccessKeyRegister;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.Authoriser.Resource;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext.Principal.AccountPrincipal;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Directory;

/** Tells an operator who can reach a bucket or object, and why a request is allowed or denied. */
public final class AccessExplanation {
    private final Directory directory;
    private final ContainerEntry container;
    private final Optional<ObjectKey> key;

    /** @param source the key, statement or ACL that gives or denies the access */
    public record Grant(String who, String what, String source) {}

    public AccessExplanation(Directory directory, ContainerName bucket, Optional<ObjectKey> key)
            throws ObjectStoreException {
        directory.awaitCurrent();
        this.directory = directory;
        this.container = directory.findContainer(bucket)
                .orElseThrow(() -> new ObjectStoreException.NoSuchContainer(bucket));
        this.key = key;
    }

    public AccountName owner() {
        return container.account();
    }

    public BucketAccess settings() throws ObjectStoreException {
        return stored().bucket();
    }

    private StoredAccess stored() {
        return key.map(name -> new StoredAccess(directory, container, ObjectRef.current(container.name(), name)))
                .orElseGet(() -> new StoredAccess(directory, container));
    }

    /**
     * Whether the policy, the bucket's ACL or the named object's ACL is public, and not overridden by the public access
     * block.
     */
    public boolean isPublic() throws ObjectStoreException {
        return settings().hasPublicPolicy() && !settings().isBlockEnabled(BucketAccess.Block.RestrictPublicBuckets)
                || acls().values().stream().anyMatch(Acl::isPublic);
    }

    private Map<String, Acl> acls() throws ObjectStoreException {
        BucketAccess bucket = settings();
        Map<String, Acl> acls = new TreeMap<>();
        if (bucket.hasAcls()) {
            acls.put("the bucket's ACL", bucket.effectiveAcl(bucket.storedAcl(), owner()));
            stored().object().ifPresent(object -> acls.put("the object's ACL",
                    bucket.effectiveAcl(object.attributes().system(Acl.NAME), owner())));
        }
        return acls;
    }

    public List<Grant> grants(AccessKeyRegister keys) throws ObjectStoreException {
        List<Grant> grants = new ArrayList<>();
        keys.list().stream().filter(entry -> entry.account().equals(owner()) && keys.find(entry.id()).isPresent()
                && entry.rights().container().orElse(container.name()).equals(container.name()))
                .forEach(entry -> grants.add(new Grant(entry.id(), entry.rights().toString(), "a key of the owner")));
        settings().policy().ifPresent(policy -> policy.statements()
                .forEach(statement -> grants.add(new Grant(statement.describePrincipals(), statement.describeEffect(),
                        statement.toString()))));
        acls().forEach((source, acl) -> acl.grants()
                .forEach(grant -> grants.add(new Grant(grant.grantee(), grant.permission().name(), source))));
        return grants;
    }

    /** Decides as the store would. For a listing, the key stands for the prefix. */
    public AccessEvaluation.Decision decide(AccountPrincipal caller, String permission, Consumer<ConditionKeys> request)
            throws ObjectStoreException {
        boolean lists = permission.startsWith("s3:ListBucket");
        boolean onObject = permission.matches("s3:((Get|Put|Delete|Restore)Object|Bypass|Abort|ListMultipart).*");
        if (onObject && key.isEmpty()) {
            throw new IllegalArgumentException(permission + " concerns an object; name one as BUCKET/KEY");
        }
        Resource resource = onObject
                ? new Resource.ObjectResource(owner(), container.name(), key.orElseThrow())
                : lists
                        ? new Resource.PrefixResource(owner(), container.name(), key.map(ObjectKey::value).orElse(""))
                        : new Resource.ContainerResource(owner(), container.name());
        // A key's permissions tell only these three kinds of action apart.
        Action action = permission.equals(AccessEvaluation.BYPASS)
                ? Action.BYPASS_GOVERNANCE
                : permission.matches("s3:(Get|List).*") ? Action.STAT_CONTAINER : Action.CONFIGURE_CONTAINER;
        if (!caller.rights().allow(action, resource)) {
            return new AccessEvaluation.Decision(AccessEvaluation.Effect.IMPLICIT_DENY,
                    "the key's permissions are: " + caller.rights());
        }
        return new AccessEvaluation(caller,
                request.andThen(
                        keys -> key.filter(_ -> lists).ifPresent(prefix -> keys.add("s3:prefix", prefix.value()))),
                action, resource,
                onObject && !permission.equals("s3:PutObject") ? stored() : new StoredAccess(directory, container))
                .decide(permission);
    }
}
