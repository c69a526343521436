package io.spillway.gateway.s3.error;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.spillway.cluster.api.object.ObjectReader.DeleteMarker;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.date.HttpDates;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The one place where the store's exceptions become errors of S3. */
public final class StoreErrors {
    private static final Logger LOG = LoggerFactory.getLogger(StoreErrors.class);
    /** Causes that are hidden from clients are logged at most once a minute. */
    private static final AtomicLong LAST_LOGGED_MINUTE = new AtomicLong(Long.MIN_VALUE);

    private StoreErrors() {}

    /**
     * Returns a retryable error for a request without a version ID whose object was replaced meanwhile. Clients would
     * take "no such version" for a missing object.
     */
    public static ObjectStoreException concurrentOverwriteError(ObjectStoreException.NoSuchVersion cause) {
        return new ObjectStoreException.Unavailable("the object was overwritten or deleted during the request",
                Duration.ofSeconds(1), cause);
    }

    public static S3Exception translate(ObjectStoreException e) {
        return switch (e) {
            // S3 responds this way when an object's encryption key is gone.
            case ObjectStoreException.Shredded _ -> toS3Exception(S3ErrorCode.ACCESS_DENIED, e);
            case ObjectStoreException.Unavailable unavailable ->
                retryLater(S3ErrorCode.SERVICE_UNAVAILABLE, clientMessageOf(e), unavailable.retryAfter());
            case ObjectStoreException.PreconditionFailed _ -> toS3Exception(S3ErrorCode.PRECONDITION_FAILED, e)
                    .withDetail("Condition", clientMessageOf(e));
            case ObjectStoreException.ContainerExists exists -> toS3Exception(exists.byCaller()
                    ? S3ErrorCode.BUCKET_ALREADY_OWNED_BY_YOU
                    : S3ErrorCode.BUCKET_ALREADY_EXISTS, e);
            case ObjectStoreException.NoSuchContainer absent ->
                toS3Exception(S3ErrorCode.NO_SUCH_BUCKET, e).withDetail("BucketName", absent.name());
            case ObjectStoreException.ContainerNotEmpty _ -> new S3Exception(S3ErrorCode.BUCKET_NOT_EMPTY,
                    "The bucket you tried to delete is not empty: " + clientMessageOf(e));
            case ObjectStoreException.NoSuchKey absent -> absent.marker()
                    .map(marker -> withDeleteMarkerHeaders(toS3Exception(
                            S3ErrorCode.NO_SUCH_KEY, e), marker))
                    .orElseGet(() -> toS3Exception(S3ErrorCode.NO_SUCH_KEY, e))
                    .withDetail("Key", absent.key());
            case ObjectStoreException.IsDeleteMarker there -> withDeleteMarkerHeaders(new S3Exception(
                    S3ErrorCode.METHOD_NOT_ALLOWED,
                    "The specified method is not allowed against this resource.").withDetail("ResourceType",
                            "DeleteMarker"),
                    there.marker()).withHeader("allow", "DELETE").withHeader("last-modified",
                            HttpDates.formatForHeader(there.marker().modified()));
            case ObjectStoreException.NoSuchVersion _ -> toS3Exception(S3ErrorCode.NO_SUCH_VERSION, e);
            case ObjectStoreException.NoSuchUpload _ -> toS3Exception(S3ErrorCode.NO_SUCH_UPLOAD, e);
            // The message omits the owner, which an unauthorised caller must not learn.
            case ObjectStoreException.AccessDenied _ -> new S3Exception(S3ErrorCode.ACCESS_DENIED, "Access Denied");
            case ObjectStoreException.BeyondKeyRights _,ObjectStoreException.ReadOnly _ ->
                toS3Exception(S3ErrorCode.ACCESS_DENIED, e);
            case ObjectStoreException.AclsDisabled _ -> toS3Exception(S3ErrorCode.ACL_NOT_SUPPORTED, e);
            case ObjectStoreException.PublicAccessBlocked _ -> toS3Exception(S3ErrorCode.ACCESS_DENIED, e);
            case ObjectStoreException.KeyRefused refused -> toS3Exception(switch (refused.reason()) {
                case INVALID -> S3ErrorCode.INVALID_REQUEST;
                case DENIED -> S3ErrorCode.ACCESS_DENIED;
                case NOT_FOUND -> S3ErrorCode.KMS_NOT_FOUND;
            }, e);
            case ObjectStoreException.Locked _ -> new S3Exception(S3ErrorCode.ACCESS_DENIED,
                    "Access Denied because object protected by object lock. " + clientMessageOf(e));
            case ObjectStoreException.OutsideHistory _ -> toS3Exception(S3ErrorCode.INVALID_ARGUMENT, e);
            case ObjectStoreException.CopyRequired _ -> toS3Exception(S3ErrorCode.COPY_REQUIRED, e);
            case ObjectStoreException.TokenReused _ -> toS3Exception(S3ErrorCode.IDEMPOTENCY_PARAMETER_MISMATCH, e);
            case ObjectStoreException.KeyTooLong _ -> toS3Exception(S3ErrorCode.KEY_TOO_LONG, e);
            case ObjectStoreException.FunctionRefused _ ->
                toS3Exception(S3ErrorCode.INVALID_REQUEST, e).withDetail("Reason", "FunctionRefused");
            case ObjectStoreException.NotLocking _,ObjectStoreException.ChecksumMissing _ ->
                toS3Exception(S3ErrorCode.INVALID_REQUEST, e);
            case ObjectStoreException.RetentionOver _,ObjectStoreException.RetentionTooLong _ ->
                toS3Exception(S3ErrorCode.INVALID_ARGUMENT, e);
            case ObjectStoreException.WrongVersioning _ -> toS3Exception(S3ErrorCode.INVALID_BUCKET_STATE, e);
            case ObjectStoreException.UpgradeUnfinished _ -> toS3Exception(S3ErrorCode.INVALID_BUCKET_STATE, e);
            case ObjectStoreException.TooManyContainers _ -> toS3Exception(S3ErrorCode.TOO_MANY_BUCKETS, e);
            case ObjectStoreException.QuotaExceeded _ -> toS3Exception(S3ErrorCode.QUOTA_EXCEEDED, e);
            case ObjectStoreException.ChecksumMismatch _ -> toS3Exception(S3ErrorCode.BAD_DIGEST, e);
            case ObjectStoreException.WrongLength _ -> toS3Exception(S3ErrorCode.INCOMPLETE_BODY, e);
            case ObjectStoreException.InvalidPart _ -> toS3Exception(S3ErrorCode.INVALID_PART, e);
            case ObjectStoreException.RangeOutsideObject _ -> toS3Exception(S3ErrorCode.INVALID_ARGUMENT, e);
            case ObjectStoreException.InvalidPartOrder _ -> toS3Exception(S3ErrorCode.INVALID_PART_ORDER, e);
            case ObjectStoreException.PartTooSmall _ -> toS3Exception(S3ErrorCode.ENTITY_TOO_SMALL, e);
            case ObjectStoreException.WrongClaim _ -> toS3Exception(S3ErrorCode.INVALID_REQUEST, e);
            case ObjectStoreException.TooLarge _ -> toS3Exception(S3ErrorCode.ENTITY_TOO_LARGE, e);
            case ObjectStoreException.NoSuchWebhook _ -> toS3Exception(S3ErrorCode.INVALID_ARGUMENT, e);
            case ObjectStoreException.UnknownStoragePolicy _ -> toS3Exception(S3ErrorCode.INVALID_ARGUMENT, e);
            case ObjectStoreException.InsufficientStorage _ -> toS3Exception(S3ErrorCode.INSUFFICIENT_STORAGE, e);
            case ObjectStoreException.Archived _,ObjectStoreException.NotArchived _ ->
                toS3Exception(S3ErrorCode.INVALID_OBJECT_STATE, e);
            case ObjectStoreException.OutcomeUnknown _ -> toS3Exception(S3ErrorCode.INTERNAL_ERROR, e);
            case ObjectStoreException.Damaged _ -> toS3Exception(S3ErrorCode.SERVICE_UNAVAILABLE, e);
        };
    }

    private static S3Exception withDeleteMarkerHeaders(S3Exception error, DeleteMarker marker) {
        return error.withHeader("x-amz-delete-marker", "true").withHeader("x-amz-version-id", marker.id().toString());
    }

    /** Returns a 503 with Retry-After in whole seconds, at least one. */
    public static S3Exception retryLater(S3ErrorCode code, String message, Duration after) {
        long seconds = Math.max(1, after.plusMillis(999).toSeconds());
        return new S3Exception(code, message).withHeader("retry-after", Long.toString(seconds));
    }

    private static S3Exception toS3Exception(S3ErrorCode code, ObjectStoreException e) {
        return standardMessage(code)
                .map(message -> new S3Exception(code, message).withDetail("Detail", clientMessageOf(e)))
                .orElseGet(() -> new S3Exception(code, clientMessageOf(e)));
    }

    /** Programs recognise these errors by S3's wording. */
    private static Optional<String> standardMessage(S3ErrorCode code) {
        return Optional.ofNullable(switch (code) {
            case NO_SUCH_BUCKET -> "The specified bucket does not exist";
            case NO_SUCH_KEY -> "The specified key does not exist.";
            case NO_SUCH_VERSION -> "The specified version does not exist.";
            case NO_SUCH_UPLOAD ->
                "The specified upload does not exist. The upload ID may be invalid, or the upload may have been"
                        + " aborted or completed.";
            case BUCKET_ALREADY_OWNED_BY_YOU ->
                "Your previous request to create the named bucket succeeded and you already own it.";
            case PRECONDITION_FAILED -> "At least one of the pre-conditions you specified did not hold";
            default -> null;
        });
    }

    private static String clientMessageOf(ObjectStoreException e) {
        String text = e.clientMessage();
        long minute = TimeUnit.NANOSECONDS.toMinutes(System.nanoTime());
        if (!text.equals(e.getMessage()) && LAST_LOGGED_MINUTE.getAndSet(minute) != minute) {
            LOG.warn("A client's request failed: {}", e.getMessage());
        }
        return text;
    }
}
