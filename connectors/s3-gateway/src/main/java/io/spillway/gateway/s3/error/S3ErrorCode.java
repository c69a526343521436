package io.spillway.gateway.s3.error;

/**
 * Error codes of S3 with their HTTP statuses.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonS3/latest/API/ErrorResponses.html">Error responses</a>
 */
public enum S3ErrorCode {
    /** S3 itself has no quotas; Ceph answers with this code, and clients do not retry a 403. */
    QUOTA_EXCEEDED("QuotaExceeded", 403), //
    TOO_MANY_BUCKETS("TooManyBuckets", 400), //
    ACCESS_DENIED("AccessDenied", 403), //
    AUTHORIZATION_HEADER_MALFORMED("AuthorizationHeaderMalformed", 400), //
    AUTHORIZATION_QUERY_PARAMETERS_ERROR("AuthorizationQueryParametersError", 400), //
    ACL_NOT_SUPPORTED("AccessControlListNotSupported", 400), //
    ACL_WITH_OWNERSHIP("InvalidBucketAclWithObjectOwnership", 400), //
    ACL_WITH_PUBLIC_ACCESS_BLOCK("InvalidBucketAclWithBlockPublicAccessError", 400), //
    MALFORMED_ACL("MalformedACLError", 400), //
    MALFORMED_POLICY("MalformedPolicy", 400), //
    MISSING_SECURITY_HEADER("MissingSecurityHeader", 400), //
    NO_SUCH_BUCKET_POLICY("NoSuchBucketPolicy", 404), //
    NO_SUCH_OWNERSHIP_CONTROLS("OwnershipControlsNotFoundError", 404), //
    NO_SUCH_PUBLIC_ACCESS_BLOCK("NoSuchPublicAccessBlockConfiguration", 404), //
    UNEXPECTED_CONTENT("UnexpectedContent", 400), //
    UNRESOLVABLE_GRANT("UnresolvableGrantByEmailAddress", 400), //
    BAD_DIGEST("BadDigest", 400), //
    BAD_REQUEST("BadRequest", 400), //
    BUCKET_ALREADY_EXISTS("BucketAlreadyExists", 409), //
    BUCKET_ALREADY_OWNED_BY_YOU("BucketAlreadyOwnedByYou", 409), //
    BUCKET_NOT_EMPTY("BucketNotEmpty", 409), //
    ENTITY_TOO_LARGE("EntityTooLarge", 400), //
    ENTITY_TOO_SMALL("EntityTooSmall", 400), //
    COPY_REQUIRED("CopyRequired", 409), //
    IDEMPOTENCY_PARAMETER_MISMATCH("IdempotencyParameterMismatch", 400), //
    ILLEGAL_VERSIONING("IllegalVersioningConfigurationException", 400), //
    ILLEGAL_LOCATION_CONSTRAINT("IllegalLocationConstraintException", 400), //
    INCOMPLETE_BODY("IncompleteBody", 400), //
    /** S3 itself is never full, so it has no code for this; clients do not retry a 507. */
    INSUFFICIENT_STORAGE("InsufficientStorage", 507), //
    INTERNAL_ERROR("InternalError", 500), //
    INVALID_ACCESS_KEY_ID("InvalidAccessKeyId", 403), //
    INVALID_ARGUMENT("InvalidArgument", 400), //
    INVALID_BUCKET_NAME("InvalidBucketName", 400), //
    INVALID_CHUNK_SIZE("InvalidChunkSizeError", 403), //
    INVALID_DIGEST("InvalidDigest", 400), //
    INVALID_PART("InvalidPart", 400), //
    INVALID_PART_NUMBER("InvalidPartNumber", 416), //
    INVALID_PART_ORDER("InvalidPartOrder", 400), //
    INVALID_RANGE("InvalidRange", 416), //
    INVALID_REQUEST("InvalidRequest", 400), //
    INVALID_STORAGE_CLASS("InvalidStorageClass", 400), //
    EXPIRED_TOKEN("ExpiredToken", 400),
    INVALID_TOKEN("InvalidToken", 400), //
    INVALID_URI("InvalidURI", 400), //
    KEY_TOO_LONG("KeyTooLongError", 400), //
    MALFORMED_TRAILER("MalformedTrailerError", 400), //
    MALFORMED_XML("MalformedXML", 400), //
    MAX_MESSAGE_LENGTH_EXCEEDED("MaxMessageLengthExceeded", 400), //
    METADATA_TOO_LARGE("MetadataTooLarge", 400), //
    METHOD_NOT_ALLOWED("MethodNotAllowed", 405), //
    MISSING_CONTENT_LENGTH("MissingContentLength", 411), //
    NO_SUCH_BUCKET("NoSuchBucket", 404), //
    NO_SUCH_KEY("NoSuchKey", 404), //
    NO_SUCH_UPLOAD("NoSuchUpload", 404), //
    NO_SUCH_VERSION("NoSuchVersion", 404), //
    NOT_IMPLEMENTED("NotImplemented", 501), //
    /** The bucket's versioning state or an unfinished upgrade does not allow the request. */
    INVALID_BUCKET_STATE("InvalidBucketState", 409), //
    INVALID_RETENTION_PERIOD("InvalidRetentionPeriod", 400), //
    NO_SUCH_OBJECT_LOCK_CONFIGURATION("NoSuchObjectLockConfiguration", 404), //
    OBJECT_LOCK_CONFIGURATION_NOT_FOUND("ObjectLockConfigurationNotFoundError", 404), //
    INVALID_OBJECT_STATE("InvalidObjectState", 403), //
    INVALID_TAG("InvalidTag", 400), //
    NO_SUCH_CORS_CONFIGURATION("NoSuchCORSConfiguration", 404), //
    ACCESS_FORBIDDEN("AccessForbidden", 403), //
    MALFORMED_POST_REQUEST("MalformedPOSTRequest", 400), //
    MAX_POST_PRE_DATA_LENGTH_EXCEEDED("MaxPostPreDataLengthExceededError", 400), //
    INVALID_POLICY_DOCUMENT("InvalidPolicyDocument", 400), //
    NO_SUCH_CONFIGURATION("NoSuchConfiguration", 404), //
    REPLICATION_CONFIGURATION_NOT_FOUND("ReplicationConfigurationNotFoundError", 404), //
    NO_SUCH_WEBSITE_CONFIGURATION("NoSuchWebsiteConfiguration", 404), //
    INVALID_REDIRECT_LOCATION("InvalidRedirectLocation", 400), //
    INVALID_TARGET_BUCKET_FOR_LOGGING("InvalidTargetBucketForLogging", 400), //
    ID_MISMATCH("IdMismatch", 400), //
    TOO_MANY_CONFIGURATIONS("TooManyConfigurations", 400), //
    INVALID_S3_DESTINATION_BUCKET("InvalidS3DestinationBucket", 400), //
    INVALID_ENCRYPTION_ALGORITHM("InvalidEncryptionAlgorithmError", 400), //
    KMS_NOT_FOUND("KMS.NotFoundException", 400), //
    NO_ENCRYPTION_CONFIGURATION("ServerSideEncryptionConfigurationNotFoundError", 404), //
    NO_SUCH_TAG_SET("NoSuchTagSet", 404), //
    NO_SUCH_LIFECYCLE("NoSuchLifecycleConfiguration", 404), //
    /** Written without a body: a precondition says that the client has the object already. */
    NOT_MODIFIED("NotModified", 304), //
    PRECONDITION_FAILED("PreconditionFailed", 412), //
    REQUEST_HEADER_SECTION_TOO_LARGE("RequestHeaderSectionTooLarge", 400), //
    REQUEST_TIME_TOO_SKEWED("RequestTimeTooSkewed", 403), //
    REQUEST_TIMEOUT("RequestTimeout", 400), //
    SERVICE_UNAVAILABLE("ServiceUnavailable", 503), //
    SIGNATURE_DOES_NOT_MATCH("SignatureDoesNotMatch", 403), //
    SLOW_DOWN("SlowDown", 503), //
    X_AMZ_CONTENT_SHA256_MISMATCH("XAmzContentSHA256Mismatch", 400);

    private final String code;
    private final int status;

    S3ErrorCode(String code, int status) {
        this.code = code;
        this.status = status;
    }

    /** Returns the code as it appears in the error XML. */
    public String code() {
        return code;
    }

    public int status() {
        return status;
    }
}
