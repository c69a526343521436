package io.spillway.gateway.s3.operation;

import java.util.Optional;
import java.util.function.Consumer;

import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.access.ConditionKeys;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.gateway.s3.auth.VerifiedRequest;
import io.spillway.gateway.s3.body.BodyReader;
import io.spillway.gateway.s3.body.ClientBody;
import io.spillway.gateway.s3.body.HeapBudget;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.request.Headers;
import io.spillway.gateway.s3.request.Query;
import io.spillway.gateway.s3.request.ResourcePath;
import org.jspecify.annotations.Nullable;

/**
 * A verified and routed request.
 *
 * @param raw the body; its first read sends 100 Continue if the client expects it
 * @param heap the request's memory reservation, released after the response
 */
public record S3Call(S3Operation operation, VerifiedRequest request, RequestContext context, ResourcePath path,
        BodyReader raw, HeapBudget.Share heap, BucketLookup lookup) {
    /** Reads the bucket's configuration at most once for a request. */
    public static final class BucketLookup {
        private final Containers containers;
        private Containers.@Nullable BucketConfiguration known;

        public BucketLookup(Containers containers) {
            this.containers = containers;
        }
    }

    /** The bucket's owner and settings. Reading them authorises nothing. */
    public Containers.BucketConfiguration configuration() throws ObjectStoreException {
        if (lookup.known == null) {
            lookup.known = lookup.containers.configuration(bucket());
        }
        return lookup.known;
    }

    /** The account that owns the bucket, and pays for it. */
    public AccountName owner() throws ObjectStoreException {
        return configuration().owner();
    }

    /** The ACL in force for an object of the bucket, with its owner. */
    public Acl effectiveObjectAcl(ObjectStat object) throws ObjectStoreException {
        return configuration().access().effectiveAcl(object.attributes().system(Acl.NAME), owner());
    }

    /** Returns a system context for follow-up reads, once the store has authorised the request. */
    public RequestContext systemContext() {
        return new RequestContext(new RequestContext.Principal.SystemPrincipal("s3"), context.requestId(),
                context.deadline());
    }

    /** The call with condition keys that are known only from its body. */
    public S3Call withConditionKeys(Consumer<ConditionKeys> keys) {
        return new S3Call(operation, request, context.with(keys), path, raw, heap, lookup);
    }

    public Headers headers() {
        return request.head().headers();
    }

    public Optional<String> header(String name) throws S3Exception {
        return headers().getSingleValue(name);
    }

    public Query query() {
        return request.head().query();
    }

    public AccountName account() {
        return request.principal().account();
    }

    public NamespaceName namespace() {
        return path.bucketName().map(ContainerName::namespace).orElseGet(() -> account().namespace());
    }

    public ClientBody body() throws S3Exception {
        return ClientBody.open(request, raw);
    }

    /** Returns the body of an operation for which S3 requires a checksum. */
    public ClientBody checkedBody() throws S3Exception {
        ClientBody body = body();
        if (!body.hasChecksum()) {
            throw S3Exception.invalidRequest(
                    "Missing required header for this request: Content-MD5 OR x-amz-checksum-*");
        }
        return body;
    }

    /** Returns the body of a request whose {@code x-amz-checksum-} headers describe the object, not the body. */
    public ClientBody bodyIgnoringChecksums() throws S3Exception {
        return ClientBody.openUnchecked(request, raw);
    }

    /** The bucket of a call that was routed to a bucket's or an object's operation. */
    public ContainerName bucket() {
        return path.bucketName().orElseThrow(() -> new IllegalStateException("this operation has no bucket"));
    }

    /** The object that the call is about, or the version of it that the query names. */
    public ObjectRef object() throws S3Exception {
        ObjectRef current = ObjectRef.current(bucket(), key());
        Optional<String> version = query().get("versionId");
        return version.isPresent() ? current.atVersion(ResourcePath.parseVersionId(version.get())) : current;
    }

    public ObjectKey key() {
        return path.objectKey().orElseThrow(() -> new IllegalStateException("this operation has no key"));
    }
}
