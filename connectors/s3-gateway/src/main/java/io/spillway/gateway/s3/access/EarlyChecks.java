package io.spillway.gateway.s3.access;

import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.object.CopySource;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Operation;
/** Refuses a request before its body is read. Passing these checks allows nothing: the store authorises each call. */
public final class EarlyChecks {
    /** Version 2 does not sign the parameters that narrow these, so a URL's holder could list everything. */
    private static final Set<S3Operation> LISTINGS = Set.of(S3Operation.LIST_BUCKETS, S3Operation.LIST_OBJECTS,
            S3Operation.LIST_OBJECTS_V2, S3Operation.LIST_OBJECT_VERSIONS, S3Operation.LIST_MULTIPART_UPLOADS,
            S3Operation.LIST_BUCKET_INVENTORY_CONFIGURATIONS);

    /** S3 refuses these to anonymous callers, whatever the bucket allows. */
    private static final Set<S3Operation> SIGNED_ONLY = Set.of(S3Operation.CREATE_MULTIPART_UPLOAD,
            S3Operation.RENAME_OBJECT, S3Operation.RENAME_PREFIX, S3Operation.UPDATE_METADATA,
            S3Operation.GET_BUCKET_CAPACITY,
            S3Operation.COPY_OBJECT, S3Operation.UPLOAD_PART_COPY, S3Operation.GET_BUCKET_OWNERSHIP_CONTROLS,
            S3Operation.PUT_BUCKET_OWNERSHIP_CONTROLS, S3Operation.DELETE_BUCKET_OWNERSHIP_CONTROLS);

    private EarlyChecks() {}

    /** Refuses a Version 2 presigned URL for an operation that its signature does not determine. */
    private static void requireSignedScope(S3Call call) throws S3Exception {
        if (call.request().isPresignedV2() && LISTINGS.contains(call.operation())) {
            throw new S3Exception(S3ErrorCode.ACCESS_DENIED, "Signature Version 2 does not sign the parameters of a"
                    + " listing; use AWS4-HMAC-SHA256, in boto3 with signature_version='s3v4'");
        }
        for (String selector : call.operation().selectors()) {
            // The copy source is a header, which Version 2 signs.
            if (!call.request().isParameterSigned(selector) && !selector.equals("x-amz-copy-source")) {
                throw new S3Exception(S3ErrorCode.ACCESS_DENIED,
                        "Signature Version 2 does not sign ?" + selector + "; use AWS4-HMAC-SHA256");
            }
        }
    }

    public static void require(S3Call call, Containers containers) throws S3Exception, ObjectStoreException {
        requireSignedScope(call);
        if (call.context().access().permissions().isEmpty()) {
            return;
        }
        boolean exists = call.path().bucketName().isPresent() && call.operation() != S3Operation.CREATE_BUCKET;
        if (call.request().principal().isAnonymous()) {
            if (!exists || call.configuration().access().hasNoPolicyOrAcls()
                    || SIGNED_ONLY.contains(call.operation())) {
                throw new S3Exception(S3ErrorCode.ACCESS_DENIED, "Access Denied: the request is not signed");
            }
            if (call.query().names().stream().anyMatch(name -> name.startsWith("response-"))) {
                throw S3Exception
                        .invalidRequest("Request specific response headers cannot be used for anonymous GET requests.");
            }
        }
        if (call.headers().has("x-amz-expected-bucket-owner")) {
            requireOwner(call, "x-amz-expected-bucket-owner", exists ? call.owner() : call.account());
        }
        if (call.headers().has("x-amz-source-expected-bucket-owner")) {
            requireOwner(call, "x-amz-source-expected-bucket-owner", containers
                    .configuration(CopySource.parse(call.header("x-amz-copy-source").orElse("")).container()
                            .inNamespace(call.namespace()))
                    .owner());
        }
        // An inventory's body has a condition key.
        if (exists && call.path().objectKey().isEmpty() && call.operation().method().equals("PUT")
                && call.operation() != S3Operation.PUT_BUCKET_INVENTORY_CONFIGURATION) {
            containers.statContainer(call.context(), call.bucket());
        }
        if (call.context().access().acl().isPresent()) {
            Acls.requireGrantees(call.namespace(), call.context().access().acl().get(), containers);
        }
    }

    private static void requireOwner(S3Call call, String header, AccountName owner) throws S3Exception {
        if (!call.header(header).equals(Optional.of(owner.value()))) {
            throw new S3Exception(S3ErrorCode.ACCESS_DENIED,
                    header + " names another owner; give the name of the bucket's account")
                    .withDetail("Header", header);
        }
    }
}
