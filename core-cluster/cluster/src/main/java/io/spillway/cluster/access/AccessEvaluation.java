package io.spillway.cluster.access;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.access.Acl.Permission;
import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.access.ConditionKeys;
import io.spillway.cluster.api.access.Identity;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.Authoriser;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.Authoriser.Resource;
import io.spillway.cluster.api.object.Encryption;
import io.spillway.cluster.api.object.Initiator;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext.Principal.AccountPrincipal;
import io.spillway.policy.access.AccessPolicy;
import io.spillway.policy.access.AccessQuery;
import io.spillway.policy.access.Statement;

/**
 * Decides the permissions of one call. An explicit deny wins. Within the owning account, one allow of either side is
 * enough; across accounts, both the caller's account and the owner must allow.
 */
public final class AccessEvaluation {
    public static final String BYPASS = "s3:BypassGovernanceRetention";
    /** The owner always keeps these permissions, so that no policy can lock it out permanently. */
    private static final Set<String> POLICY_ADMIN_PERMISSIONS = Set.of("s3:GetBucketPolicy", "s3:PutBucketPolicy",
            "s3:DeleteBucketPolicy");
    private static final Set<String> INITIATOR_PERMISSIONS = Set.of("s3:AbortMultipartUpload",
            "s3:ListMultipartUploadParts");

    private final AccountPrincipal caller;
    private final Resource resource;
    private final BucketAccess bucket;
    private final Optional<ObjectStat> object;
    private final List<String> arns;
    private final ConditionKeys keys = new ConditionKeys();
    private final Authoriser.ResourceState stored;
    private final Action action;
    private final Optional<Initiator> initiator;

    public enum Effect {
        ALLOW, EXPLICIT_DENY, IMPLICIT_DENY
    }

    /** @param reason for operators; it can name policies that the caller may not read */
    public record Decision(Effect effect, String reason) {
        public boolean allowed() {
            return effect == Effect.ALLOW;
        }
    }

    public AccessEvaluation(AccountPrincipal caller, Consumer<ConditionKeys> request, Action action, Resource resource,
            Authoriser.ResourceState stored) throws ObjectStoreException {
        this.caller = caller;
        this.action = action;
        this.resource = resource;
        this.stored = stored;
        this.bucket = stored.bucket();
        this.object = stored.object();
        this.initiator = action == Action.ABORT_UPLOAD || action == Action.LIST_UPLOADS
                ? stored.initiator()
                : Optional.empty();
        this.arns = switch (caller.identity()) {
            case Identity.Anonymous _ -> List.of();
            case Identity.Account _ -> List.of(AccessQuery.rootArn(caller.account().value()));
            case Identity.Iam user -> user.arns();
        };
        request.accept(keys);
        stored.uploadKeys().ifPresent(keys::restore);
        object.ifPresent(
                found -> found.tags().pairs().forEach((key, value) -> keys.add("s3:ExistingObjectTag/" + key, value)));
        keys.add("aws:ResourceAccount", resource.owner());
        keys.add("s3:ResourceAccount", resource.owner());
        addCallerKeys();
    }

    private void addCallerKeys() {
        String account = caller.isAnonymous() ? "anonymous" : caller.account().value();
        keys.add("aws:PrincipalAccount", account);
        if (!arns.isEmpty()) {
            keys.add("aws:PrincipalArn", arns.getFirst());
            keys.add("aws:PrincipalIsAWSService", false);
            keys.add("aws:ViaAWSService", false);
        }
        if (caller.identity() instanceof Identity.Iam user) {
            keys.replace(user.keys());
        } else {
            keys.add("aws:userid", account);
            keys.add("aws:PrincipalType", caller.isAnonymous() ? "Anonymous" : "Account");
        }
    }

    /** A caller may learn that an object is missing only if it may list the bucket. */
    public Decision decideCall(String permission) {
        Decision decision = decide(permission);
        if (action != Action.READ_OBJECT || object.isPresent() || decision.effect == Effect.EXPLICIT_DENY
                || !(resource instanceof Resource.ObjectResource missing)) {
            return decision;
        }
        keys.replace(Map.of("s3:prefix", List.of(missing.key().value())));
        return decide("s3:ListBucket", missing.container().localName());
    }

    public Decision decide(String permission) {
        stored.version().filter(_ -> permission.contains("ObjectVersion"))
                .ifPresent(version -> keys.replace(Map.of("s3:versionid",
                        List.of(object.flatMap(ObjectStat::publicId).orElse(version).toString()))));
        return decide(permission, switch (resource) {
            case Resource.AccountResource _ -> "*";
            case Resource.ContainerResource whole -> whole.container().localName();
            case Resource.PrefixResource listed -> listed.container().localName();
            case Resource.ObjectResource one -> one.container().localName() + "/" + one.key().value();
        });
    }

    private Decision decide(String permission, String path) {
        if (!caller.isAnonymous() && !caller.account().namespace().contains(resource.owner())) {
            return new Decision(Effect.EXPLICIT_DENY, "the caller belongs to another namespace");
        }
        AccessQuery query = new AccessQuery(caller.isAnonymous() ? "" : caller.account().value(), arns, permission,
                "arn:aws:s3:::" + path, keys::get);
        if (POLICY_ADMIN_PERMISSIONS.contains(permission) && caller.identity() instanceof Identity.Account
                && callerBelongsTo(resource.owner())) {
            return new Decision(Effect.ALLOW, "the bucket's owner may always manage its policy");
        }
        Optional<Identity.Iam> user = Optional.of(caller.identity()).filter(Identity.Iam.class::isInstance)
                .map(Identity.Iam.class::cast);
        Optional<List<Statement>> own = user.map(iam -> matching(iam.policies(), query));
        Optional<List<Statement>> session = user.flatMap(Identity.Iam::session)
                .map(policies -> matching(policies, query));
        Optional<List<Statement>> ofBucket = bucket.policy().map(policy -> policy.matching(query));
        Optional<Statement> denial = Stream.of(own, session, ofBucket).flatMap(Optional::stream).flatMap(List::stream)
                .filter(Statement::deny).findFirst();
        if (denial.isPresent()) {
            return new Decision(Effect.EXPLICIT_DENY, denial.get() + " denies it");
        }
        if (bucket.requesterPays() && !callerBelongsTo(resource.owner())
                && (caller.isAnonymous() || !keys.get("s3:x-amz-request-payer").contains("requester"))) {
            return new Decision(Effect.IMPLICIT_DENY,
                    "a Requester Pays bucket needs a signed request with x-amz-request-payer");
        }
        if (session.filter(List::isEmpty).isPresent()) {
            return new Decision(Effect.IMPLICIT_DENY, "no session policy allows it");
        }
        if (INITIATOR_PERMISSIONS.contains(permission) && initiator.filter(found -> found.includes(caller))
                .isPresent()) {
            return new Decision(Effect.ALLOW, "the caller began the upload");
        }
        return evaluateAllows(query, own, ofBucket.orElse(List.of()));
    }

    /** @param own the allowing statements of the caller's policies; empty if it needs none */
    private Decision evaluateAllows(AccessQuery query, Optional<List<Statement>> own, List<Statement> ofBucket) {
        Optional<Permission> onObject = objectPermission(query.action()).filter(_ -> object.isPresent());
        Acl acl = bucket.effectiveAcl(
                onObject.isPresent() ? object.orElseThrow().attributes().system(Acl.NAME) : bucket.storedAcl(),
                resource.owner());
        if (caller.isAnonymous() && onObject.equals(Optional.of(Permission.READ))
                && Envelope.of(object.orElseThrow().attributes())
                        .filter(envelope -> envelope.encryption().kind() == Encryption.Kind.KMS).isPresent()) {
            return new Decision(Effect.IMPLICIT_DENY, "an object with SSE-KMS needs a signed request");
        }
        boolean owns = callerBelongsTo(acl.owner());
        boolean delegated = own.filter(List::isEmpty).isEmpty();
        if (owns && delegated) {
            return new Decision(Effect.ALLOW, own.map(allowing -> allowing.getFirst() + " allows it")
                    .orElse("account " + acl.owner() + " owns it"));
        }
        // Otherwise a key without this permission could grant it by a bucket policy.
        if (query.action().equals(BYPASS)) {
            return new Decision(Effect.IMPLICIT_DENY,
                    "only a key or identity policy of the owning account can allow it");
        }
        if (!owns && !delegated) {
            return new Decision(Effect.IMPLICIT_DENY,
                    "no identity policy allows it, which access across accounts needs");
        }
        boolean restricted = !owns && bucket.isBlockEnabled(BucketAccess.Block.RestrictPublicBuckets)
                && bucket.hasPublicPolicy();
        Optional<String> byPolicy = ofBucket.stream().filter(
                statement -> !restricted && acl.owner().equals(resource.owner())
                        && (!owns || statement.namesCaller(query)))
                .findFirst().map(statement -> statement + " allows it");
        Optional<String> byAcl = onObject
                .or(() -> bucketPermission(query.action())).flatMap(needed -> acl.grants().stream()
                        .filter(grant -> (grant.permission() == needed || grant.permission() == Permission.FULL_CONTROL)
                                && isGrantee(grant) && (!owns || grant.isGroup()))
                        .findFirst())
                .map(grant -> "the %s ACL grants %s to %s".formatted(onObject.isPresent() ? "object's" : "bucket's",
                        grant.permission(), grant.grantee()));
        return byPolicy.or(() -> byAcl).map(reason -> new Decision(Effect.ALLOW, reason))
                .orElseGet(() -> new Decision(Effect.IMPLICIT_DENY,
                        restricted
                                ? "the bucket policy is public, and RestrictPublicBuckets is on"
                                : "no policy or ACL of its owner, " + acl.owner() + ", allows it"));
    }

    private static List<Statement> matching(List<AccessPolicy> policies, AccessQuery query) {
        return policies.stream().flatMap(policy -> policy.matching(query).stream()).toList();
    }

    private boolean callerBelongsTo(AccountName account) {
        return !caller.isAnonymous() && caller.account().equals(account);
    }

    private boolean isGrantee(Acl.Grant grant) {
        if (grant.grantee().equals(Acl.LOG_DELIVERY)) {
            return arns.contains(Acl.LOG_SERVICE);
        }
        return grant.grantee().equals(Acl.EVERYONE) || !caller.isAnonymous()
                && (grant.grantee().equals(Acl.AUTHENTICATED) || grant.grantee().equals(caller.account().value()));
    }

    private static Optional<Permission> objectPermission(String permission) {
        return switch (permission) {
            case "s3:GetObject", "s3:GetObjectVersion", "s3:GetObjectAttributes", "s3:GetObjectVersionAttributes" ->
                Optional.of(Permission.READ);
            case "s3:GetObjectAcl", "s3:GetObjectVersionAcl" -> Optional.of(Permission.READ_ACP);
            case "s3:PutObjectAcl", "s3:PutObjectVersionAcl" -> Optional.of(Permission.WRITE_ACP);
            default -> Optional.empty();
        };
    }

    private Optional<Permission> bucketPermission(String permission) {
        return switch (permission) {
            case "s3:ListBucket", "s3:ListBucketVersions", "s3:ListBucketMultipartUploads" ->
                Optional.of(Permission.READ);
            case "s3:PutObject", "s3:DeleteObject" -> Optional.of(Permission.WRITE);
            // An upload from before format level 25 may be this writer's own.
            case "s3:AbortMultipartUpload", "s3:ListMultipartUploadParts" ->
                Optional.of(Permission.WRITE).filter(_ -> initiator.isEmpty());
            // A writer chooses the ACL and tags of its new object.
            case "s3:PutObjectAcl", "s3:PutObjectTagging" -> Optional.of(Permission.WRITE)
                    .filter(_ -> action == Action.WRITE_OBJECT || action == Action.BEGIN_UPLOAD);
            case "s3:GetBucketAcl" -> Optional.of(Permission.READ_ACP);
            case "s3:PutBucketAcl" -> Optional.of(Permission.WRITE_ACP);
            default -> Optional.empty();
        };
    }
}
