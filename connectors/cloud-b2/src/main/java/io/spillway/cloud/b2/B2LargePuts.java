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

    private final B2Place place;
    private final B2Uploads uploads;
    private final B2Parts parts;

    B2LargePuts(B2Place place) {
        this.place = place;
        this.uploads = new B2Uploads(place);
        this.parts = new B2Parts(place, uploads);
    }

    /** Parts are as small as for S3: with the 100 MB that B2 recommends, a pack has too few to fill a long line. */
    static TargetCapabilities.Parts sizes(B2AccountAuthorization service) {
        long least = service.getAbsoluteMinimumPartSize();
        long part = Math.min(service.getRecommendedPartSize(), Math.max(least, CloudStore.PART_SIZE));
        return new TargetCapabilities.Parts(Math.min(service.getRecommendedPartSize() + 1, 2 * part), part, least,
                MAX_PARTS);
    }

    StoredObject put(CloudKey key, CloudSource source, UploadJournal journal) throws CloudException, IOException {
        Optional<Begun> begun = begun(key, journal);
        PartDigests digests = digests(key, source, partBytes(source, begun), journal);
        Optional<StoredObject> earlier = begun.isPresent()
                ? resume(key, source, digests, begun.get())
                : Optional.empty();
        StoredObject stored = earlier.isPresent()
                ? earlier.get()
                : finish(begin(key, source.label(), digests, journal), source, digests, Map.of());
        journal.clear();
        return stored;
    }

    /** The file that an earlier attempt has begun, or finished by a call whose answer was lost. */
    private record Begun(B2FileVersion file, boolean finished) {}

    private Optional<Begun> begun(CloudKey key, UploadJournal journal) throws CloudException, IOException {
        Optional<UploadId> recorded = journal.find().filter(upload -> upload.key().equals(key));
        if (recorded.isEmpty()) {
            return Optional.empty();
        }
        Optional<B2FileVersion> unfinished = uploads.find(recorded.get());
        return unfinished.isPresent()
                ? Optional.of(new Begun(unfinished.get(), false))
                : finished(recorded.get()).map(file -> new Begun(file, true));
    }

    /** An upload keeps the part size that it began with, which earlier releases chose differently. */
    private long partBytes(CloudSource source, Optional<Begun> begun) throws CloudException {
        Optional<Checksum> declared = begun.flatMap(earlier -> PartDigests.declared(earlier.file.getFileInfo()));
        long wanted = declared.isPresent() && declared.get().coverage() instanceof Checksum.Coverage.Parts(long bytes)
                && bytes < source.length() ? bytes : sizes(place.authorization()).bytes();
        return Math.max(wanted, Math.ceilDiv(source.length(), MAX_PARTS));
    }

    /** Resumes an earlier upload. Returns empty if that was started for different content. */
    private Optional<StoredObject> resume(CloudKey key, CloudSource source, PartDigests digests, Begun begun)
            throws CloudException, IOException {
        if (begun.finished) {
            return Optional.of(StoredFile.of(key, begun.file))
                    .filter(stored -> stored.evidence().equals(Optional.of(digests.evidence())));
        }
        UploadId upload = new UploadId(key, begun.file.getFileId());
        if (StoredFile.info(place.file(key), source.label(), digests.info()).equals(begun.file.getFileInfo())) {
            return Optional.of(finish(upload, source, digests, partsOf(upload)));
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

    private UploadId begin(CloudKey key, CloudLabel label, PartDigests digests, UploadJournal journal)
            throws CloudException, IOException {
        B2StartLargeFileRequest start = B2StartLargeFileRequest
                .builder(place.id(), place.file(key), StoredFile.type(label))
                .setCustomFields(StoredFile.info(place.file(key), label, digests.info())).build();
        UploadId upload = new UploadId(key, place.call(place.doing("beginning to store", key),
                B2Exceptions.Effect.NONE, () -> place.client().startLargeFile(start)).getFileId());
        try {
            journal.record(upload);
        } catch (IOException e) {
            cancel(upload);
            throw e;
        }
        return upload;
    }

    private Map<Integer, B2Part> partsOf(UploadId upload) throws CloudException {
        return place.call(place.doing("resuming", upload.key()), B2Exceptions.Effect.NONE, () -> {
            Map<Integer, B2Part> there = new HashMap<>();
            place.client().parts(upload.id()).forEach(part -> there.put(part.getPartNumber(), part));
            return there;
        });
    }

    void cancel(UploadId upload) throws CloudException {
        try {
            place.call(place.doing("cancelling the upload of", upload.key()), B2Exceptions.Effect.NONE, () -> {
                place.client().cancelLargeFile(upload.id());
                return upload;
            });
        } catch (CloudException e) {
            if (!uploads.isOver(upload, e)) {
                throw e;
            }
        }
    }

    /** The service compares our digests of the parts with its own once more. */
    private StoredObject finish(UploadId upload, CloudSource source, PartDigests digests, Map<Integer, B2Part> there)
            throws CloudException, IOException {
        parts.send(upload, source, digests, there);
        String doing = place.doing("storing", upload.key());
        B2FinishLargeFileRequest finish = B2FinishLargeFileRequest.builder(upload.id(), digests.parts()).build();
        B2FileVersion file;
        try {
            file = place.call(doing, B2Exceptions.Effect.VISIBLE, () -> place.client().finishLargeFile(finish));
        } catch (CloudException.Refused | CloudException.OutcomeUnknown | CloudException.Unavailable e) {
            file = finishedAfter(upload, e);
        }
        return StoredFile.proven(doing, upload.key(), file, source.length(), digests.evidence());
    }

    /** Checks whether a failed finish actually succeeded in an attempt whose response was lost. */
    private B2FileVersion finishedAfter(UploadId upload, CloudException why) throws CloudException {
        Optional<B2FileVersion> file;
        try {
            file = finished(upload);
        } catch (CloudException e) {
            why.addSuppressed(e);
            throw new CloudException.OutcomeUnknown(why.getMessage(), why);
        }
        return file.orElseThrow(() -> why);
    }

    /** The file that an upload has become; empty if it has not, or is gone. */
    private Optional<B2FileVersion> finished(UploadId upload) throws CloudException {
        try {
            return Optional.of(place.call(place.doing("asking for", upload.key()), B2Exceptions.Effect.NONE,
                    () -> place.client().getFileInfo(upload.id()))).filter(B2Listings::isContent);
        } catch (CloudException e) {
            if (e instanceof CloudException.NotFound || B2Exceptions.isBadRequest(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
