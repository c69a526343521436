package io.spillway.cloud.s3;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.cloud.api.CloudArchive.Readable;
import io.spillway.cloud.api.CloudArchive.Speed;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.Generation;
import software.amazon.awssdk.services.s3.model.HeadObjectRequest;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.RestoreObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.Tier;

/** Restoring objects of the archive classes. */
final class S3Restores {
    private static final Pattern RESTORED = Pattern.compile("ongoing-request=\"false\",\\s*expiry-date=\"([^\"]*)\"");

    private final S3Bucket bucket;

    S3Restores(S3Bucket bucket) {
        this.bucket = bucket;
    }

    Readable readable(ExactRef ref) throws CloudException {
        HeadObjectRequest.Builder head = HeadObjectRequest.builder().bucket(bucket.name()).key(bucket.key(ref.key()));
        switch (ref.generation()) {
            case Generation.Version version -> head.versionId(version.id());
            case Generation.Tagged tagged -> head.ifMatch(S3Bucket.quoted(tagged.etag()));
        }
        String doing = bucket.describeOperation("asking for the restore of", ref.key());
        HeadObjectResponse answer = S3Exceptions.call(doing, S3Exceptions.Effect.NONE,
                () -> bucket.client().headObject(head.build()));
        if (answer.restore() != null) {
            return parseRestoreHeader(doing, answer.restore());
        }
        // Intelligent-Tiering reports archival in the archive status, not in the storage class.
        boolean archived = answer.archiveStatus() != null || (answer.storageClassAsString() != null
                && S3StorageClass.isArchive(answer.storageClassAsString()));
        return archived ? new Readable.Archived() : new Readable.Always();
    }

    private static Readable parseRestoreHeader(String doing, String header) throws CloudException {
        Matcher over = RESTORED.matcher(header);
        if (!over.find()) {
            return new Readable.Soon();
        }
        try {
            return new Readable.Until(Instant.from(DateTimeFormatter.RFC_1123_DATE_TIME.parse(over.group(1))));
        } catch (DateTimeParseException e) {
            throw new CloudException.Corrupt(doing + ": the service answered x-amz-restore: " + header, e);
        }
    }

    void restore(ExactRef ref, int days, Speed speed) throws CloudException {
        // Such an object moves back to the frequent tier and has no copy that expires, so S3 refuses a number of days.
        boolean tiering = bucket.settings().classOf(ref.key()).equals(S3StorageClass.INTELLIGENT_TIERING);
        RestoreObjectRequest.Builder restore = RestoreObjectRequest.builder().bucket(bucket.name())
                .key(bucket.key(ref.key())).restoreRequest(request -> request.days(tiering ? null : days)
                        .glacierJobParameters(job -> job.tier(switch (speed) {
                            case BULK -> Tier.BULK;
                            case STANDARD -> Tier.STANDARD;
                            // Deep archive tiers have no expedited retrieval.
                            case EXPEDITED ->
                                tiering || bucket.settings().classOf(ref.key()).equals(S3StorageClass.DEEP_ARCHIVE)
                                        ? Tier.STANDARD
                                        : Tier.EXPEDITED;
                        })));
        if (ref.generation() instanceof Generation.Version version) {
            restore.versionId(version.id());
        }
        // A restore request is idempotent, so a lost response is harmless.
        S3Exceptions.call(bucket.describeOperation("restoring", ref.key()), S3Exceptions.Effect.NONE, () -> {
            try {
                return bucket.client().restoreObject(restore.build());
            } catch (S3Exception e) {
                if (S3Exceptions.code(e).equals("RestoreAlreadyInProgress")) {
                    return e;
                }
                throw e;
            }
        });
    }
}
