package io.spillway.cloud.s3;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRetention.ObjectLockSupport;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ObjectLockConfiguration;
import software.amazon.awssdk.services.s3.model.ObjectLockEnabled;
import software.amazon.awssdk.services.s3.model.ObjectLockMode;
import software.amazon.awssdk.services.s3.model.ObjectLockRetentionMode;

/** Object Lock of S3. */
record S3Retention(S3Bucket bucket, S3Reads reads) {
    ObjectLockSupport support() throws CloudException {
        try {
            ObjectLockConfiguration lock = S3Exceptions.call("asking for the object lock of bucket " + bucket.name(),
                    S3Exceptions.Effect.NONE,
                    () -> bucket.client().getObjectLockConfiguration(get -> get.bucket(bucket.name())))
                    .objectLockConfiguration();
            return lock != null && lock.objectLockEnabled() == ObjectLockEnabled.ENABLED
                    ? ObjectLockSupport.AVAILABLE
                    : ObjectLockSupport.NOT_ENABLED;
        } catch (CloudException.NotFound | CloudException.Refused _) {
            // The bucket has no such configuration, or the service no such call; unless the bucket itself is in
            // trouble.
            bucket.requireBucketExists();
            return ObjectLockSupport.NOT_ENABLED;
        } catch (CloudException.AccessDenied _) {
            bucket.requireBucketExists();
            return ObjectLockSupport.NOT_PERMITTED;
        }
    }

    boolean retain(ExactRef ref, Instant until) throws CloudException {
        HeadObjectResponse now = reads.head(ref.ref());
        if (now.objectLockMode() == ObjectLockMode.COMPLIANCE && now.objectLockRetainUntilDate() != null
                && !now.objectLockRetainUntilDate().isBefore(until)) {
            return false;
        }
        // Some services keep whole seconds only.
        Instant end = until.plusNanos(999_999_999).truncatedTo(ChronoUnit.SECONDS);
        S3Exceptions.call(bucket.describeOperation("locking", ref.key()), S3Exceptions.Effect.NONE,
                () -> bucket.client().putObjectRetention(put -> put.bucket(bucket.name()).key(bucket.key(ref.key()))
                        .versionId(bucket.version(now.versionId()).orElse(null))
                        .retention(lock -> lock.mode(ObjectLockRetentionMode.COMPLIANCE).retainUntilDate(end))));
        return true;
    }
}
