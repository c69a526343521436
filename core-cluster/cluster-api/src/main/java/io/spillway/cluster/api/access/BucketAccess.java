package io.spillway.cluster.api.access;

import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.policy.access.AccessPolicy;
import io.spillway.policy.access.MalformedPolicyException;
/**
 * The access settings among a bucket's documents. Without documents, ACLs are off and public access is blocked, as for
 * a new bucket at AWS.
 *
 * @param ownership empty once deleted, which means ObjectWriter
 * @param blocks empty once deleted
 */
public record BucketAccess(Optional<AccessPolicy> policy, Optional<Ownership> ownership, Optional<Set<Block>> blocks,
        Optional<String> storedAcl, boolean requesterPays) {
    public static final String POLICY = "policy";
    public static final String OWNERSHIP = "ownership";
    public static final String PUBLIC_ACCESS = "public-access-block";
    public static final String REQUESTER_PAYS = "request-payment";
    /** The document of a setting that was deleted. */
    public static final String DELETED = "deleted";
    public static final BucketAccess DEFAULT = of(Map.of());

    /** The constants are spelt as in S3, and are stored under these names. */
    public enum Ownership {
        BucketOwnerEnforced, BucketOwnerPreferred, ObjectWriter
    }

    /** The constants are spelt as in S3, and are stored under these names. */
    public enum Block {
        BlockPublicAcls, IgnorePublicAcls, BlockPublicPolicy, RestrictPublicBuckets
    }

    public static BucketAccess of(Map<String, String> documents) {
        return new BucketAccess(Optional.ofNullable(documents.get(POLICY)).map(BucketAccess::parseStoredPolicy),
                unlessDeleted(documents.getOrDefault(OWNERSHIP, Ownership.BucketOwnerEnforced.name()))
                        .map(Ownership::valueOf),
                unlessDeleted(documents.getOrDefault(PUBLIC_ACCESS, encode(EnumSet.allOf(Block.class))))
                        .map(text -> Stream.of(Block.values()).filter(block -> text.contains(block.name()))
                                .collect(Collectors.toUnmodifiableSet())),
                Optional.ofNullable(documents.get(Acl.NAME)), documents.containsKey(REQUESTER_PAYS));
    }

    private static Optional<String> unlessDeleted(String document) {
        return Optional.of(document).filter(text -> !text.equals(DELETED));
    }

    public static String encode(Set<Block> blocks) {
        return blocks.stream().sorted().map(Block::name).collect(Collectors.joining(" ", "[", "]"));
    }

    public static AccessPolicy parse(String policy) throws MalformedPolicyException {
        return AccessPolicy.parse("the bucket policy", policy, AccessPolicy.Kind.BUCKET);
    }

    private static AccessPolicy parseStoredPolicy(String policy) {
        try {
            return parse(policy);
        } catch (MalformedPolicyException e) {
            throw new IllegalStateException("a stored bucket policy cannot be read: " + e.getMessage(), e);
        }
    }

    public boolean hasAcls() {
        return ownership.orElse(Ownership.ObjectWriter) != Ownership.BucketOwnerEnforced;
    }

    public boolean hasNoPolicyOrAcls() {
        return policy.isEmpty() && !hasAcls();
    }

    public boolean isBlockEnabled(Block block) {
        return blocks.orElse(Set.of()).contains(block);
    }

    public boolean hasPublicPolicy() {
        return policy.filter(AccessPolicy::isPublic).isPresent();
    }

    /** The ACL in force, given the stored one of the bucket or of an object. */
    public Acl effectiveAcl(Optional<String> stored, AccountName bucketOwner) {
        Acl acl = stored.filter(_ -> hasAcls()).map(Acl::decode).orElseGet(() -> Acl.privateTo(bucketOwner));
        return isBlockEnabled(Block.IgnorePublicAcls)
                ? new Acl(acl.owner(), acl.grants().stream().filter(grant -> !grant.isPublic()).toList())
                : acl;
    }
}
