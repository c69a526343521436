package io.spillway.gateway.s3.access;

import io.spillway.gateway.s3.operation.S3Operation;
/**
 * The permission that each operation needs. The switch has no default, so an operation without a row does not compile.
 */
public final class Permissions {
    /** Marks an operation that never calls the store under a permission of its own. */
    static final String NONE = "";

    private Permissions() {}

    public static String of(S3Operation operation) {
        return switch (operation) {
            case LIST_BUCKETS -> "s3:ListAllMyBuckets";
            case CREATE_BUCKET -> "s3:CreateBucket";
            case DELETE_BUCKET -> "s3:DeleteBucket";
            case GET_BUCKET_LOCATION -> "s3:GetBucketLocation";
            case HEAD_BUCKET, GET_BUCKET_CAPACITY, LIST_OBJECTS, LIST_OBJECTS_V2 -> "s3:ListBucket";
            case LIST_OBJECT_VERSIONS -> "s3:ListBucketVersions";
            case LIST_MULTIPART_UPLOADS -> "s3:ListBucketMultipartUploads";
            case GET_BUCKET_POLICY -> "s3:GetBucketPolicy";
            case PUT_BUCKET_POLICY -> "s3:PutBucketPolicy";
            case DELETE_BUCKET_POLICY -> "s3:DeleteBucketPolicy";
            case GET_BUCKET_POLICY_STATUS -> "s3:GetBucketPolicyStatus";
            case GET_BUCKET_ACL -> "s3:GetBucketAcl";
            case PUT_BUCKET_ACL -> "s3:PutBucketAcl";
            case GET_PUBLIC_ACCESS_BLOCK -> "s3:GetBucketPublicAccessBlock";
            case PUT_PUBLIC_ACCESS_BLOCK, DELETE_PUBLIC_ACCESS_BLOCK -> "s3:PutBucketPublicAccessBlock";
            case GET_BUCKET_OWNERSHIP_CONTROLS -> "s3:GetBucketOwnershipControls";
            case PUT_BUCKET_OWNERSHIP_CONTROLS, DELETE_BUCKET_OWNERSHIP_CONTROLS -> "s3:PutBucketOwnershipControls";
            case GET_BUCKET_VERSIONING -> "s3:GetBucketVersioning";
            case PUT_BUCKET_VERSIONING -> "s3:PutBucketVersioning";
            case GET_OBJECT_LOCK_CONFIGURATION -> "s3:GetBucketObjectLockConfiguration";
            case PUT_OBJECT_LOCK_CONFIGURATION -> "s3:PutBucketObjectLockConfiguration";
            case GET_BUCKET_NOTIFICATION_CONFIGURATION -> "s3:GetBucketNotification";
            case PUT_BUCKET_NOTIFICATION_CONFIGURATION -> "s3:PutBucketNotification";
            case GET_BUCKET_CORS -> "s3:GetBucketCORS";
            case GET_BUCKET_WEBSITE -> "s3:GetBucketWebsite";
            case GET_BUCKET_REPLICATION -> "s3:GetReplicationConfiguration";
            case GET_BUCKET_INVENTORY_CONFIGURATION -> "s3:GetInventoryConfiguration";
            case GET_BUCKET_LOGGING -> "s3:GetBucketLogging";
            case GET_BUCKET_REQUEST_PAYMENT -> "s3:GetBucketRequestPayment";
            case PUT_BUCKET_CORS -> "s3:PutBucketCORS";
            case PUT_BUCKET_WEBSITE -> "s3:PutBucketWebsite";
            case PUT_BUCKET_REPLICATION -> "s3:PutReplicationConfiguration";
            case PUT_BUCKET_INVENTORY_CONFIGURATION -> "s3:PutInventoryConfiguration";
            case PUT_BUCKET_LOGGING -> "s3:PutBucketLogging";
            case PUT_BUCKET_REQUEST_PAYMENT -> "s3:PutBucketRequestPayment";
            case DELETE_BUCKET_CORS -> "s3:PutBucketCORS";
            case DELETE_BUCKET_WEBSITE -> "s3:DeleteBucketWebsite";
            case DELETE_BUCKET_REPLICATION -> "s3:PutReplicationConfiguration";
            case DELETE_BUCKET_INVENTORY_CONFIGURATION -> "s3:PutInventoryConfiguration";
            case LIST_BUCKET_INVENTORY_CONFIGURATIONS -> "s3:GetInventoryConfiguration";
            case GET_BUCKET_ACCELERATE_CONFIGURATION -> "s3:GetAccelerateConfiguration";
            case GET_BUCKET_ANALYTICS_CONFIGURATION -> "s3:GetAnalyticsConfiguration";
            case GET_BUCKET_METRICS_CONFIGURATION -> "s3:GetMetricsConfiguration";
            case GET_BUCKET_INTELLIGENT_TIERING_CONFIGURATION -> "s3:GetIntelligentTieringConfiguration";
            case POST_OBJECT, WEBSITE -> of(operation.actsAs());
            case PREFLIGHT -> NONE;
            case GET_BUCKET_ENCRYPTION -> "s3:GetEncryptionConfiguration";
            case PUT_BUCKET_ENCRYPTION, DELETE_BUCKET_ENCRYPTION -> "s3:PutEncryptionConfiguration";
            case GET_BUCKET_TAGGING -> "s3:GetBucketTagging";
            case PUT_BUCKET_TAGGING, DELETE_BUCKET_TAGGING -> "s3:PutBucketTagging";
            case GET_BUCKET_LIFECYCLE_CONFIGURATION -> "s3:GetLifecycleConfiguration";
            case PUT_BUCKET_LIFECYCLE_CONFIGURATION, DELETE_BUCKET_LIFECYCLE -> "s3:PutLifecycleConfiguration";
            case GET_OBJECT, HEAD_OBJECT, GET_OBJECT_ATTRIBUTES -> "s3:GetObject";
            case PUT_OBJECT, COPY_OBJECT, CREATE_MULTIPART_UPLOAD -> "s3:PutObject";
            case UPLOAD_PART, UPLOAD_PART_COPY, COMPLETE_MULTIPART_UPLOAD -> "s3:PutObject";
            // The store also asks for s3:GetObject on each source, and for s3:DeleteObject if it is renamed.
            case RENAME_OBJECT, RENAME_PREFIX, UPDATE_METADATA -> "s3:PutObject";
            case ABORT_MULTIPART_UPLOAD -> "s3:AbortMultipartUpload";
            case LIST_PARTS -> "s3:ListMultipartUploadParts";
            case DELETE_OBJECT, DELETE_OBJECTS -> "s3:DeleteObject";
            case RESTORE_OBJECT -> "s3:RestoreObject";
            case GET_OBJECT_ACL -> "s3:GetObjectAcl";
            case PUT_OBJECT_ACL -> "s3:PutObjectAcl";
            case GET_OBJECT_TAGGING -> "s3:GetObjectTagging";
            case PUT_OBJECT_TAGGING -> "s3:PutObjectTagging";
            case DELETE_OBJECT_TAGGING -> "s3:DeleteObjectTagging";
            case GET_OBJECT_RETENTION -> "s3:GetObjectRetention";
            case PUT_OBJECT_RETENTION -> "s3:PutObjectRetention";
            case GET_OBJECT_LEGAL_HOLD -> "s3:GetObjectLegalHold";
            case PUT_OBJECT_LEGAL_HOLD -> "s3:PutObjectLegalHold";
        };
    }

    /** The permission that a request with a version ID needs instead. */
    public static String onVersion(String permission) {
        return permission.replaceFirst("^(?!s3:PutObject$)(s3:(?:Get|Put|Delete)Object)(Acl|Tagging|)$", "$1Version$2");
    }
}
