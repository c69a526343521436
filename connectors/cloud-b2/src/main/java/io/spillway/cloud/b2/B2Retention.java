package io.spillway.cloud.b2;

import java.time.Instant;
import java.util.List;

import com.backblaze.b2.client.exceptions.B2ForbiddenException;
import com.backblaze.b2.client.structures.B2BucketFileLockConfiguration;
import com.backblaze.b2.client.structures.B2Capabilities;
import com.backblaze.b2.client.structures.B2FileRetention;
import com.backblaze.b2.client.structures.B2UpdateFileRetentionRequest;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRetention.ObjectLockSupport;
import io.spillway.cloud.api.Generation;

/** Object Lock of B2. */
final class B2Retention {
    private static final String COMPLIANCE = "compliance";
    private static final List<String> REQUIRED_CAPABILITIES = List.of(B2Capabilities.READ_FILE_RETENTIONS,
            B2Capabilities.WRITE_FILE_RETENTIONS);

    private final B2BucketContext context;

    B2Retention(B2BucketContext context) {
        this.context = context;
    }

    ObjectLockSupport support() throws CloudException {
        try {
            B2BucketFileLockConfiguration lock = context.describeBucket().orElseThrow(context::bucketMissingError)
                    .getFileLockConfiguration();
            if (lock == null || !lock.isFileLockEnabled()) {
                return ObjectLockSupport.NOT_ENABLED;
            }
        } catch (B2ForbiddenException _) {
            return ObjectLockSupport.NOT_PERMITTED;
        }
        return context.authorization().getAllowed().getCapabilities().containsAll(REQUIRED_CAPABILITIES)
                ? ObjectLockSupport.AVAILABLE
                : ObjectLockSupport.NOT_PERMITTED;
    }

    boolean retain(ExactRef ref, Instant until) throws CloudException {
        String doing = context.describeOperation("locking", ref.key());
        if (!(ref.generation() instanceof Generation.Version(String id))) {
            throw new CloudException.Refused(doing, "the bucket keeps versions; name one by its file id");
        }
        // B2 refuses to shorten a file's retention.
        B2FileRetention now = context.call(doing, B2Exceptions.Effect.NONE,
                () -> context.client().getFileInfo(id).getFileRetention());
        if (now != null && COMPLIANCE.equals(now.getMode()) && now.getRetainUntilTimestamp() != null
                && now.getRetainUntilTimestamp() >= until.toEpochMilli()) {
            return false;
        }
        context.call(doing, B2Exceptions.Effect.NONE,
                () -> context.client().updateFileRetention(B2UpdateFileRetentionRequest
                        .builder(context.fileName(ref.key()), id, new B2FileRetention(COMPLIANCE, until.toEpochMilli()))
                        .build()));
        return true;
    }
}
