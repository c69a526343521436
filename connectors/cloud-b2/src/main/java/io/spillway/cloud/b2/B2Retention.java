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
    private static final List<String> NEEDED = List.of(B2Capabilities.READ_FILE_RETENTIONS,
            B2Capabilities.WRITE_FILE_RETENTIONS);

    private final B2Place place;

    B2Retention(B2Place place) {
        this.place = place;
    }

    ObjectLockSupport support() throws CloudException {
        try {
            B2BucketFileLockConfiguration lock = place.described().orElseThrow(place::missing)
                    .getFileLockConfiguration();
            if (lock == null || !lock.isFileLockEnabled()) {
                return ObjectLockSupport.NOT_ENABLED;
            }
        } catch (B2ForbiddenException _) {
            return ObjectLockSupport.NOT_PERMITTED;
        }
        return place.authorization().getAllowed().getCapabilities().containsAll(NEEDED)
                ? ObjectLockSupport.AVAILABLE
                : ObjectLockSupport.NOT_PERMITTED;
    }

    boolean retain(ExactRef ref, Instant until) throws CloudException {
        String doing = place.doing("locking", ref.key());
        if (!(ref.generation() instanceof Generation.Version(String id))) {
            throw new CloudException.Refused(doing, "the bucket keeps versions; name one by its file id");
        }
        // B2 refuses to shorten a file's retention.
        B2FileRetention now = place.call(doing, B2Exceptions.Effect.NONE,
                () -> place.client().getFileInfo(id).getFileRetention());
        if (now != null && COMPLIANCE.equals(now.getMode()) && now.getRetainUntilTimestamp() != null
                && now.getRetainUntilTimestamp() >= until.toEpochMilli()) {
            return false;
        }
        place.call(doing, B2Exceptions.Effect.NONE,
                () -> place.client().updateFileRetention(B2UpdateFileRetentionRequest
                        .builder(place.file(ref.key()), id, new B2FileRetention(COMPLIANCE, until.toEpochMilli()))
                        .build()));
        return true;
    }
}
