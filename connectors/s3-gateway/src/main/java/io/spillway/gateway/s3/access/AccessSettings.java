package io.spillway.gateway.s3.access;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.access.BucketAccess.Block;
import io.spillway.cluster.api.access.BucketAccess.Ownership;
import io.spillway.cluster.api.access.PrincipalArn;
import io.spillway.cluster.api.account.IamApi;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.ContainerDocuments;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.xml.XmlInput;
import io.spillway.gateway.s3.xml.XmlOutput;
import io.spillway.policy.access.AccessPolicy;
import io.spillway.policy.access.MalformedPolicyException;

/** A bucket's policy, public access block and object ownership. */
public final class AccessSettings {
    static final String OWNERSHIP = "x-amz-object-ownership";

    private final Containers containers;
    private final IamApi iam;
    private final Ownership defaultOwnership;

    /** @param defaultOwnership the ownership of a new bucket that asks for none */
    public AccessSettings(Containers containers, IamApi iam, Ownership defaultOwnership) {
        this.iam = iam;
        this.containers = containers;
        this.defaultOwnership = defaultOwnership;
    }

    /** Checks a CreateBucket request, and returns the documents that the bucket needs. */
    public Map<String, String> documentsForNewBucket(S3Call call) throws S3Exception {
        Map<String, String> documents = new TreeMap<>();
        if (defaultOwnership != Ownership.BucketOwnerEnforced) {
            documents.put(BucketAccess.PUBLIC_ACCESS, BucketAccess.DELETED);
            documents.put(BucketAccess.OWNERSHIP,
                    defaultOwnership == Ownership.ObjectWriter ? BucketAccess.DELETED : defaultOwnership.name());
        }
        Optional<String> asked = call.header(OWNERSHIP);
        if (asked.isPresent()) {
            if (Stream.of(Ownership.values()).noneMatch(known -> known.name().equals(asked.get()))) {
                throw S3Exception.invalidArgument(OWNERSHIP, asked.get(),
                        OWNERSHIP + " must be one of " + List.of(Ownership.values()));
            }
            documents.put(BucketAccess.OWNERSHIP, asked.get());
            documents.remove(BucketAccess.OWNERSHIP, Ownership.BucketOwnerEnforced.name());
        }
        BucketAccess access = BucketAccess.of(documents);
        Acl acl = call.context().access().acl().orElse(Acl.Canned.PRIVATE).resolve(call.account(), call.account());
        if (acl.grantsToOthers() && !access.hasAcls()) {
            throw aclWithOwnership();
        }
        if (acl.isPublic() && access.isBlockEnabled(Block.BlockPublicAcls)) {
            throw new S3Exception(S3ErrorCode.ACL_WITH_PUBLIC_ACCESS_BLOCK,
                    "A new bucket blocks public ACLs; create it, delete its public access block, then put the ACL");
        }
        acl.encode(call.account()).ifPresent(text -> documents.put(Acl.NAME, text));
        return documents;
    }

    /** Stores the documents of a new bucket. It stays private if this fails. */
    public void storeInitialDocuments(S3Call call, Map<String, String> documents) throws ObjectStoreException {
        for (Map.Entry<String, String> document : documents.entrySet()) {
            storeDocument(call, document.getKey(), document.getValue());
        }
    }

    private static S3Exception aclWithOwnership() {
        return new S3Exception(S3ErrorCode.ACL_WITH_OWNERSHIP,
                "A bucket with BucketOwnerEnforced cannot have an ACL; make the ACL private, or choose ObjectWriter");
    }

    public S3Response getPolicy(S3Call call) throws S3Exception, ObjectStoreException {
        String policy = containers.setting(call.context(), call.bucket(), BucketAccess.POLICY)
                .orElseThrow(() -> missingSettingError(call, S3ErrorCode.NO_SUCH_BUCKET_POLICY, "policy"));
        return new S3Response(200, Map.of("content-type", "application/json"),
                new S3Response.Xml(policy.getBytes(StandardCharsets.UTF_8)));
    }

    public S3Response putPolicy(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        try {
            String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(readOptionalBody(call))).toString()
                    .replaceFirst("^\uFEFF", "");
            AccessPolicy policy = BucketAccess.parse(text);
            policy.requireEnforceable();
            policy.requireResourcesIn(call.bucket().localName());
            requirePrincipals(policy, call.owner());
            if (policy.isPublic() && read(call).isBlockEnabled(Block.BlockPublicPolicy)) {
                throw new ObjectStoreException.PublicAccessBlocked(Block.BlockPublicPolicy);
            }
            storeDocument(call, BucketAccess.POLICY, text);
            return S3Response.of(204);
        } catch (CharacterCodingException _) {
            throw new S3Exception(S3ErrorCode.MALFORMED_POLICY, "The policy is not UTF-8; save it in that encoding");
        } catch (MalformedPolicyException e) {
            throw new S3Exception(S3ErrorCode.MALFORMED_POLICY, String.valueOf(e.getMessage()));
        }
    }

    /**
     * A misspelt principal would disable a Deny. An Allow may precede the user or role of another account that it names.
     */
    private void requirePrincipals(AccessPolicy policy, AccountName owner) throws S3Exception {
        for (String principal : policy.principals()) {
            PrincipalArn arn = PrincipalArn.parse(principal).orElse(null);
            if (arn == null) {
                continue;
            }
            AccountName account = arn.account();
            if (!owner.namespace().contains(account)) {
                throw new S3Exception(S3ErrorCode.MALFORMED_POLICY, "Invalid principal in policy: " + principal
                        + " is outside this namespace; write account IDs like " + owner);
            }
            try {
                boolean mustExist = arn.namesEntity() && (policy.deniedPrincipals().contains(principal)
                        || (account.equals(owner) && !arn.isSession()));
                if (!containers.hasAccount(account) || (mustExist && !iam.hasPrincipal(account, principal))) {
                    throw new S3Exception(S3ErrorCode.MALFORMED_POLICY,
                            "Invalid principal in policy: " + principal + " does not exist; create it first");
                }
            } catch (IamException e) {
                throw new S3Exception(S3ErrorCode.SERVICE_UNAVAILABLE, e.text());
            }
        }
    }

    public S3Response deletePolicy(S3Call call) throws ObjectStoreException {
        containers.configure(call.context(), call.bucket(), BucketAccess.POLICY, Optional.empty());
        return S3Response.of(204);
    }

    public S3Response policyStatus(S3Call call) throws S3Exception, ObjectStoreException {
        AccessPolicy policy = read(call).policy()
                .orElseThrow(() -> missingSettingError(call, S3ErrorCode.NO_SUCH_BUCKET_POLICY, "policy"));
        return S3Response.xml(XmlOutput.inS3Namespace("PolicyStatus").element("IsPublic", policy.isPublic()));
    }

    public S3Response getBlocks(S3Call call) throws S3Exception, ObjectStoreException {
        Set<Block> blocks = read(call).blocks()
                .orElseThrow(() -> missingSettingError(call, S3ErrorCode.NO_SUCH_PUBLIC_ACCESS_BLOCK,
                        "public access block"));
        XmlOutput xml = XmlOutput.inS3Namespace("PublicAccessBlockConfiguration");
        Stream.of(Block.values()).forEach(block -> xml.element(block.name(), blocks.contains(block)));
        return S3Response.xml(xml);
    }

    public S3Response putBlocks(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        Set<Block> blocks = EnumSet.noneOf(Block.class);
        XmlInput xml = XmlInput.open(readOptionalBody(call), "PublicAccessBlockConfiguration");
        if (!xml.nextChild()) {
            throw S3Exception.invalidRequest("Must specify at least one configuration.");
        }
        do {
            Block block = parseEnum(Block.class, xml.name());
            switch (xml.text().strip().toLowerCase(Locale.ROOT)) {
                case "true" -> blocks.add(block);
                case "false" -> blocks.remove(block);
                default -> throw XmlInput.malformed(block + " is true or false");
            }
        } while (xml.nextChild());
        storeDocument(call, BucketAccess.PUBLIC_ACCESS, BucketAccess.encode(blocks));
        return S3Response.of(200);
    }

    public S3Response deleteBlocks(S3Call call) throws ObjectStoreException {
        storeDocument(call, BucketAccess.PUBLIC_ACCESS, BucketAccess.DELETED);
        return S3Response.of(204);
    }

    public S3Response getOwnership(S3Call call) throws S3Exception, ObjectStoreException {
        Ownership ownership = read(call).ownership()
                .orElseThrow(
                        () -> missingSettingError(call, S3ErrorCode.NO_SUCH_OWNERSHIP_CONTROLS, "ownership controls"));
        return S3Response.xml(XmlOutput.inS3Namespace("OwnershipControls").open("Rule")
                .element("ObjectOwnership", ownership.name()).close());
    }

    public S3Response putOwnership(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        XmlInput xml = XmlInput.open(readOptionalBody(call), "OwnershipControls");
        for (String element : List.of("Rule", "ObjectOwnership")) {
            if (!xml.nextChild() || !xml.name().equals(element)) {
                throw XmlInput.malformed("expected " + element);
            }
        }
        Ownership ownership = parseEnum(Ownership.class, xml.text().strip());
        boolean moreInRule = xml.nextChild();
        if (moreInRule || xml.nextChild()) {
            throw XmlInput.malformed("there must be one Rule with one ObjectOwnership");
        }
        BucketAccess access = read(call);
        if (ownership == Ownership.BucketOwnerEnforced
                && access.effectiveAcl(access.storedAcl(), call.owner()).grantsToOthers()) {
            throw aclWithOwnership();
        }
        storeDocument(call, BucketAccess.OWNERSHIP, ownership.name());
        return S3Response.of(200);
    }

    public S3Response deleteOwnership(S3Call call) throws ObjectStoreException {
        storeDocument(call, BucketAccess.OWNERSHIP, BucketAccess.DELETED);
        return S3Response.of(204);
    }

    private BucketAccess read(S3Call call) throws ObjectStoreException {
        containers.statContainer(call.context(), call.bucket());
        return containers.configuration(call.bucket()).access();
    }

    private void storeDocument(S3Call call, String kind, String document) throws ObjectStoreException {
        containers.configure(call.context(), call.bucket(), kind, Optional.of(document));
    }

    private static S3Exception missingSettingError(S3Call call, S3ErrorCode code, String what) {
        return new S3Exception(code, "The bucket has no " + what).withDetail("BucketName", call.bucket().localName());
    }

    static byte[] readOptionalBody(S3Call call) throws S3Exception, IOException {
        return call.headers().has("content-length") || call.headers().has("transfer-encoding")
                ? call.body().readSmall(ContainerDocuments.MAX_DOCUMENT_BYTES, call.heap())
                : new byte[0];
    }

    static <E extends Enum<E>> E parseEnum(Class<E> type, String name) throws S3Exception {
        try {
            return Enum.valueOf(type, name);
        } catch (IllegalArgumentException _) {
            throw XmlInput.malformed("\"" + name + "\" is none of " + EnumSet.allOf(type));
        }
    }
}
