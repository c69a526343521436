package io.spillway.cloud.b2;

import java.io.IOException;
import java.util.Map;

import com.backblaze.b2.client.exceptions.B2Exception;
import com.backblaze.b2.client.structures.B2FileVersion;
import com.backblaze.b2.client.structures.B2UploadFileRequest;
import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudSource.CorruptSourceException;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.RunningChecksum;
import io.spillway.cloud.api.SourceStretch;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.UploadJournal;
import io.spillway.cloud.api.UploadJournal.UploadId;
import io.spillway.line.Lane;

/**
 * Storing objects: small ones in one request, with the SHA-1 that B2 compares and keeps. The SDK owns the upload URLs,
 * each of them used by one upload at a time and thrown away at its first failure.
 */
final class B2Puts {
    private final B2BucketContext context;
    private final B2LargePuts large;

    B2Puts(B2BucketContext context) {
        this.context = context;
        this.large = new B2LargePuts(context);
    }

    StoredObject put(CloudKey key, CloudSource source, PutCondition condition, UploadJournal journal)
            throws CloudException, IOException {
        if (!(condition instanceof PutCondition.Always)) {
            throw new CloudException.Refused(context.describeOperation("storing", key),
                    "B2 does not support conditional writes");
        }
        if (source.length() > B2CloudStore.MAX_OBJECT_BYTES) {
            throw new CloudException.Refused(context.describeOperation("storing", key),
                    "it has " + source.length() + " bytes, and B2 takes " + B2CloudStore.MAX_OBJECT_BYTES);
        }
        return source.length() < B2LargePuts.partLimits(context.authorization()).resumableFrom()
                ? putSmall(key, source)
                : large.put(key, source, journal);
    }

    void cancel(UploadId upload) throws CloudException {
        large.cancel(upload);
    }

    private StoredObject putSmall(CloudKey key, CloudSource source) throws CloudException, IOException {
        SourceStretch stretch = new SourceStretch(key, source, 0, source.length());
        String sha1 = requireDigest(key, source, stretch);
        B2UploadBody sent = new B2UploadBody(stretch, sha1);
        var upload = B2UploadFileRequest
                .builder(context.bucketId(), context.fileName(key), StoredFile.contentType(source.label()), sent)
                .setCustomFields(StoredFile.fileInfo(context.fileName(key), source.label(), Map.of())).build();
        try (Lane.Slot slot = context.line().uploads().takeIfLarge(source.length())) {
            String doing = context.describeOperation("storing", key);
            return StoredFile.verifyUpload(doing, key, slot.send(() -> send(doing, upload, sent)), source.length(),
                    new Checksum(Checksum.Algorithm.SHA1, Checksum.Coverage.WHOLE, sha1));
        } catch (CloudException e) {
            sent.rethrow();
            throw e;
        }
    }

    /** The upload can have taken effect only if the SDK has opened its body. */
    private B2FileVersion send(String doing, B2UploadFileRequest upload, B2UploadBody sent) throws CloudException {
        try {
            return context.client().uploadSmallFile(upload);
        } catch (B2Exception e) {
            throw context.translate(doing, sent.wasOpened() ? B2Exceptions.Effect.VISIBLE : B2Exceptions.Effect.NONE,
                    e);
        }
    }

    /**
     * Computes the source's SHA-1 and verifies its CRC-32C first, so that local corruption is not blamed on the
     * service.
     */
    private static String requireDigest(CloudKey key, CloudSource source, SourceStretch stretch) throws IOException {
        RunningChecksum sha1 = RunningChecksum.of(Checksum.Algorithm.SHA1);
        RunningChecksum crc32c = RunningChecksum.of(Checksum.Algorithm.CRC32C);
        stretch.feed(sha1, crc32c);
        CorruptSourceException.requireCrc32c(key, source, crc32c);
        return sha1.hex();
    }
}
