package io.spillway.gateway.s3.access;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;

/** Gets and puts the ACL of a bucket or an object version. */
public final class Acls {
    private final ObjectStore store;

    public Acls(ObjectStore store) {
        this.store = store;
    }

    public S3Response getBucketAcl(S3Call call) throws ObjectStoreException {
        Optional<String> stored = store.setting(call.context(), call.bucket(), Acl.NAME);
        return S3Response.xml(AclSyntax.write(call.configuration().access().effectiveAcl(stored, call.owner())));
    }

    public S3Response putBucketAcl(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        store.configure(call.context(), call.bucket(), Acl.NAME, readRequestedAcl(call, call.owner())
                .encode(call.owner()));
        return S3Response.of(200);
    }

    public S3Response getObjectAcl(S3Call call) throws S3Exception, ObjectStoreException {
        ObjectStat object = store.stat(call.context(), call.object());
        return S3Response.xml(AclSyntax.write(call.effectiveObjectAcl(object))).of(object.publicId());
    }

    public S3Response putObjectAcl(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        ObjectStat object = store.stat(call.context(), call.object());
        store.setAcl(call.context(), object.ref(), readRequestedAcl(call, call.effectiveObjectAcl(object).owner()));
        return S3Response.of(200).of(object.publicId());
    }

    private Acl readRequestedAcl(S3Call call, AccountName owner) throws S3Exception, ObjectStoreException, IOException {
        byte[] body = AccessSettings.readOptionalBody(call);
        Optional<Acl.Request> inHeaders = call.context().access().acl();
        if (inHeaders.isPresent() == body.length > 0) {
            throw new S3Exception(
                    inHeaders.isPresent() ? S3ErrorCode.UNEXPECTED_CONTENT : S3ErrorCode.MISSING_SECURITY_HEADER,
                    "Give the ACL either in headers or in the body");
        }
        Acl.Request asked = inHeaders.isPresent() ? inHeaders.get() : AclSyntax.read(body, owner);
        requireGrantees(call.namespace(), asked, store);
        // Read after the body, which a client can send slowly.
        BucketAccess bucket = store.configuration(call.bucket()).access();
        if (!bucket.hasAcls()) {
            throw new ObjectStoreException.AclsDisabled();
        }
        Acl acl = asked.resolve(owner, call.owner());
        if (acl.isPublic() && bucket.isBlockEnabled(BucketAccess.Block.BlockPublicAcls)) {
            throw new ObjectStoreException.PublicAccessBlocked(BucketAccess.Block.BlockPublicAcls);
        }
        return acl;
    }

    public static void requireGrantees(NamespaceName namespace, Acl.Request asked, Containers containers)
            throws S3Exception {
        if (asked instanceof Acl.Explicit(List<Acl.Grant> grants)) {
            for (Acl.Grant grant : grants) {
                if (!grant.isGroup() && !(namespace.contains(grant.grantee())
                        && containers.hasAccount(new AccountName(grant.grantee())))) {
                    throw S3Exception.invalidArgument("CanonicalUser/ID", grant.grantee(),
                            "Invalid id: there is no such account");
                }
            }
        }
    }
}
