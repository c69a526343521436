package io.spillway.cloud.b2;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import com.backblaze.b2.client.structures.B2AccountAuthorization;
import com.backblaze.b2.client.structures.B2FileVersion;
import com.backblaze.b2.client.structures.B2FinishLargeFileRequest;
import com.backblaze.b2.client.structures.B2Part;
import com.backblaze.b2.client.structures.B2StartLargeFileRequest;
import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudLabel;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudSource.CorruptSourceException;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.TargetCapabilities;
import io.spillway.cloud.api.UploadJournal;
import io.spillway.cloud.api.UploadJournal.UploadId;

/**
 * Uploads large files in parts. The source is read twice, because the part checksums are needed to start the file. Its
 * ID is known from the start, so the outcome of an unanswered finish can be looked up.
 */
final class B2LargePuts {
    /** B2's limit. */
    private static final int MAX_PARTS = 10_000;

    private final B2BucketContext context;
    private final B2Uploads uploads;
    private final B2Parts parts;

    B2LargePuts(B2BucketContext context) {
        this.context = context;
        this.uploads = new B2Uploads(context);
        this.parts = new B2Parts(context, uploads);
    }

    /** Parts are as small as for S3: with the 100 MB that B2 recommends, a pack has too few to fill a long line. */
    static TargetCapabilities.Parts partLimits(B2AccountAuthorization service) {
        long least = service.getAbsoluteMinimumPartSize();
        long part = Math.min(service.getRecommendedPartSize(), Math.max(least, CloudStore.PART_SIZE));
        return new TargetCapabilities.Parts(Math.min(service.getRecommendedPartSize() + 1, 2 * part), part, least,
                MAX_PARTS);
    }

    StoredObject put(CloudKey key, CloudSource source, UploadJournal journal) throws CloudException, IOException {
        Optional<EarlierUpload> begun = findEarlierUpload(key, journal);
        PartDigests digests = digests(key, source, partBytes(source, begun), journal);
        Optional<StoredObject> earlier = begun.isPresent()
                ? resume(key, source, digests, begun.get())
                : Optional.empty();
        StoredObject stored = earlier.isPresent()
                ? earlier.get()
                : finish(startUpload(key, source.label(), digests, journal), source, digests, Map.of());
        journal.clear();
        return stored;
    }

    /** The file that an earlier attempt has begun, or finished by a call whose answer was lost. */
    private record EarlierUpload(B2FileVersion file, boolean finished) {}

    private Optional<EarlierUpload> findEarlierUpload(CloudKey key, UploadJournal journal) throws CloudException,
            IOException {
        Optional<UploadId> recorded = journal.find().filter(upload -> upload.key().equals(key));
        if (recorded.isEmpty()) {
            return Optional.empty();
        }
        Optional<B2FileVersion> unfinished = uploads.find(recorded.get());
        return unfinished.isPresent()
                ? Optional.of(new EarlierUpload(unfinished.get(), false))
                : findFinishedFile(recorded.get()).map(file -> new EarlierUpload(file, true));
    }

    /** An upload keeps the part size that it began with, which earlier releases chose differently. */
    private long partBytes(CloudSource source, Optional<EarlierUpload> begun) throws CloudException {
        Optional<Checksum> declared = begun.flatMap(earlier -> PartDigests.parseChecksum(earlier.file.getFileInfo()));
        long wanted = declared.isPresent() && declared.get().coverage() instanceof Checksum.Coverage.Parts(long bytes)
                && bytes < source.length() ? bytes : partLimits(context.authorization()).bytes();
        return Math.max(wanted, Math.ceilDiv(source.length(), MAX_PARTS));
    }

    /** Resumes an earlier upload. Returns empty if that was started for different content. */
    private Optional<StoredObject> resume(CloudKey key, CloudSource source, PartDigests digests, EarlierUpload begun)
            throws CloudException, IOException {
        if (begun.finished) {
            return Optional.of(StoredFile.of(key, begun.file))
                    .filter(stored -> stored.evidence().equals(Optional.of(digests.compositeChecksum())));
        }
        UploadId upload = new UploadId(key, begun.file.getFileId());
        if (StoredFile.fileInfo(context.fileName(key), source.label(), digests.fileInfo())
                .equals(begun.file.getFileInfo())) {
            return Optional.of(finish(upload, source, digests, listParts(upload)));
        }
        // The upload was started for different content, and its file info is immutable.
        cancel(upload);
        return Optional.empty();
    }

    /**
     * Computes the part checksums. If the source is corrupt, cancels any earlier upload, which could never complete.
     */
    private PartDigests digests(CloudKey key, CloudSource source, long partBytes, UploadJournal journal)
            throws CloudException, IOException {
        try {
            return PartDigests.of(key, source, partBytes);
        } catch (CorruptSourceException e) {
            Optional<UploadId> earlier = journal.find();
            if (earlier.isPresent()) {
                cancel(earlier.get());
                journal.clear();
            }
            throw e;
        }
    }

    private UploadId startUpload(CloudKey key, CloudLabel label, PartDigests digests, UploadJournal journal)
            throws CloudException, IOException {
        B2StartLargeFileRequest start = B2StartLargeFileRequest
                .builder(context.bucketId(), context.fileName(key), StoredFile.contentType(label))
                .setCustomFields(StoredFile.fileInfo(context.fileName(key), label, digests.fileInfo())).build();
        UploadId upload = new UploadId(key, context.call(context.describeOperation("beginning to store", key),
                B2Exceptions.Effect.NONE, () -> context.client().startLargeFile(start)).getFileId());
        try {
            journal.record(upload);
        } catch (IOException e) {
            cancel(upload);
            throw e;
        }
        return upload;
    }

    private Map<Integer, B2Part> listParts(UploadId upload) throws CloudException {
        return context.call(context.describeOperation("resuming", upload.key()), B2Exceptions.Effect.NONE, () -> {
            Map<Integer, B2Part> uploadedParts = new HashMap<>();
            context.client().parts(upload.id()).forEach(part -> uploadedParts.put(part.getPartNumber(), part));
            return uploadedParts;
        });
    }

    void cancel(UploadId upload) throws CloudException {
        try {
            context.call(context.describeOperation("cancelling the upload of", upload.key()), B2Exceptions.Effect.NONE,
                    () -> {
                        context.client().cancelLargeFile(upload.id());
                        return upload;
                    });
        } catch (CloudException e) {
            if (!uploads.isNoLongerOpen(upload, e)) {
                throw e;
            }
        }
    }

    /** The service compares our digests of the parts with its own once more. */
    private StoredObject finish(UploadId upload, CloudSource source, PartDigests digests,
            Map<Integer, B2Part> uploadedParts)
            throws CloudException, IOException {
        parts.send(upload, source, digests, uploadedParts);
        String doing = context.describeOperation("storing", upload.key());
        B2FinishLargeFileRequest finish = B2FinishLargeFileRequest.builder(upload.id(), digests.parts()).build();
        B2FileVersion file;
        try {
            file = context.call(doing, B2Exceptions.Effect.VISIBLE, () -> context.client().finishLargeFile(finish));
        } catch (CloudException.Refused | CloudException.OutcomeUnknown | CloudException.Unavailable e) {
            file = recoverFailedFinish(upload, e);
        }
        return StoredFile.verifyUpload(doing, upload.key(), file, source.length(), digests.compositeChecksum());
    }

    /** Checks whether a failed finish actually succeeded in an attempt whose response was lost. */
    private B2FileVersion recoverFailedFinish(UploadId upload, CloudException why) throws CloudException {
        Optional<B2FileVersion> file;
        try {
            file = findFinishedFile(upload);
        } catch (CloudException e) {
            why.addSuppressed(e);
            throw new CloudException.OutcomeUnknown(why.getMessage(), why);
        }
        return file.orElseThrow(() -> why);
    }

    /** The file that an upload has become; empty if it has not, or is gone. */
    private Optional<B2FileVersion> findFinishedFile(UploadId upload) throws CloudException {
        try {
            return Optional.of(context.call(context.describeOperation("asking for", upload.key()),
                    B2Exceptions.Effect.NONE,
                    () -> context.client().getFileInfo(upload.id()))).filter(B2Listings::isContent);
        } catch (CloudException e) {
            if (e instanceof CloudException.NotFound || B2Exceptions.isBadRequest(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
