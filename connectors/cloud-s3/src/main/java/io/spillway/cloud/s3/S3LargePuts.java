package io.spillway.cloud.s3;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudLabel;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudSource.CorruptSourceException;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.RunningChecksum;
import io.spillway.cloud.api.SourceStretch;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.StretchedCrc32c;
import io.spillway.cloud.api.UploadJournal;
import io.spillway.cloud.api.UploadJournal.UploadId;
import io.spillway.cloud.s3.S3Dialect.Deviation;
import io.spillway.cloud.s3.S3Dialect.Verification;
import io.spillway.line.Lane;
import io.spillway.line.Parts;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkPlugin;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.ChecksumType;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.Part;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;
import software.amazon.awssdk.services.s3.model.UploadPartResponse;

/**
 * Uploads objects in concurrent parts. Each part is read once, with a trailing CRC-32C that S3 verifies. If an earlier
 * attempt left a part, ours is checksummed first to see whether that can be reused. Before completion, the combined
 * part checksums are compared with the source's. Some {@link S3Dialect}s need the checksum before the body.
 */
final class S3LargePuts {
    /** S3's limit. */
    static final int MAX_PARTS = 10_000;
    private static final Duration RESTART_DELAY = Duration.ofSeconds(1);

    /** A completion may take minutes, in which S3 sends white space. */
    private static final Duration COMPLETION_TIMEOUT = Duration.ofHours(1);
    private static final SdkPlugin NO_RETRIES = client -> client
            .overrideConfiguration(override -> override.retryStrategy(AwsRetryStrategy.doNotRetry()));

    private final S3Bucket bucket;
    private final Verification verification;
    private final S3Reads reads;

    S3LargePuts(S3Bucket bucket, S3Reads reads) {
        this.bucket = bucket;
        this.verification = bucket.dialect().multipart();
        this.reads = reads;
    }

    StoredObject put(CloudKey key, CloudSource source, PutCondition condition, UploadJournal journal)
            throws CloudException, IOException {
        Map<Integer, Part> uploadedParts = new HashMap<>();
        Optional<UploadId> earlier = journal.find().filter(upload -> upload.key().equals(key));
        boolean resumed = earlier.isPresent() && listParts(earlier.get(), uploadedParts);
        if (resumed && completesOnce(key) && uploadedParts.values().stream().mapToLong(Part::size)
                .sum() >= source.length()) {
            throw new CloudException.Corrupt(bucket.describeOperation("storing", key)
                    + ": the service may still be completing the upload, and a second request could empty the object");
        }
        UploadId upload = resumed ? earlier.get() : createAndJournalUpload(key, source, journal);
        try {
            StoredObject stored = new UploadAttempt(upload, source, condition, uploadedParts).send();
            journal.clear();
            return stored;
        } catch (CorruptSourceException | CloudException.PreconditionFailed e) {
            // Resuming this upload could never succeed.
            cancel(upload);
            journal.clear();
            throw e;
        } catch (CloudException.Unavailable e) {
            if (!resumed || !(e.getCause() instanceof CloudException.NotFound)) {
                throw e;
            }
            // SeaweedFS lists the parts of an upload that is gone, so only the next part tells.
            journal.clear();
            return put(key, source, condition, journal);
        } catch (CloudException.Corrupt | CloudException.Refused e) {
            if (!resumed || verification == Verification.CRC32C) {
                throw e;
            }
            // The upload was begun with the metadata of other bytes, or in another dialect, and no call tells that
            // beforehand.
            cancel(upload);
            journal.clear();
            return put(key, source, condition, journal);
        }
    }

    private boolean isArchived(CloudKey key) {
        return S3StorageClass.isArchive(bucket.settings().classOf(key));
    }

    /**
     * Whether the completion must not be retried. An archived object cannot be read to detect damage from a retry, so
     * only AWS, whose reference asks for retries, is trusted.
     */
    private boolean completesOnce(CloudKey key) {
        return isArchived(key) && !bucket.target().isAws();
    }

    private UploadId createAndJournalUpload(CloudKey key, CloudSource source, UploadJournal journal)
            throws CloudException, IOException {
        UploadId upload = createUpload(key, source);
        try {
            journal.record(upload);
        } catch (IOException e) {
            cancel(upload);
            throw e;
        }
        return upload;
    }

    UploadId createUpload(CloudKey key, CloudSource source) throws CloudException, IOException {
        CloudLabel label = S3Metadata.fitToLimits(bucket.key(key), source.label(), switch (verification) {
            case CRC32C -> Map.of();
            case CRC32C_OF_PARTS -> Map.of(S3Metadata.PART_BYTES, Long.toString(partBytes(source)));
            case READ_BACK -> Map.of(S3Metadata.CRC32C, source.crc32c());
        });
        CreateMultipartUploadRequest.Builder create = CreateMultipartUploadRequest.builder().bucket(bucket.name())
                .key(bucket.key(key)).storageClass(bucket.settings().classOf(key))
                .contentType("application/octet-stream").metadata(label.pairs());
        if (verification != Verification.READ_BACK) {
            // Without a type, a checksum is composite.
            create.checksumAlgorithm(ChecksumAlgorithm.CRC32_C)
                    .checksumType(verification == Verification.CRC32C ? ChecksumType.FULL_OBJECT : null);
        }
        S3Puts.applyHeaders(label, Map.of(CloudLabel.CONTENT_TYPE, create::contentType, "cache-control",
                create::cacheControl,
                "content-disposition", create::contentDisposition, "content-encoding", create::contentEncoding,
                "content-language", create::contentLanguage));
        String id = S3Exceptions.call(bucket.describeOperation("beginning to store", key), S3Exceptions.Effect.NONE,
                () -> bucket.client().createMultipartUpload(create.build())).uploadId();
        return new UploadId(key, id);
    }

    /** Adds the upload's parts to the map. Returns false if the upload no longer exists. */
    private boolean listParts(UploadId upload, Map<Integer, Part> uploadedParts) throws CloudException {
        try {
            S3Exceptions.call(bucket.describeOperation("resuming", upload.key()), S3Exceptions.Effect.NONE, () -> {
                bucket.client().listPartsPaginator(list -> list.bucket(bucket.name())
                        .key(bucket.key(upload.key())).uploadId(upload.id())).parts()
                        .forEach(part -> uploadedParts.put(part.partNumber(), part));
                return uploadedParts;
            });
            return true;
        } catch (CloudException.NotFound _) {
            return false;
        }
    }

    void cancel(UploadId upload) throws CloudException {
        try {
            S3Exceptions.call(bucket.describeOperation("cancelling the upload of", upload.key()),
                    S3Exceptions.Effect.NONE,
                    () -> bucket.client().abortMultipartUpload(abort -> abort.bucket(bucket.name())
                            .key(bucket.key(upload.key())).uploadId(upload.id())));
        } catch (CloudException.NotFound _) {
            // Finished or cancelled: there is nothing left of it.
        }
    }

    private long partBytes(CloudSource source) {
        return Math.max(bucket.settings().parts().partBytes(), (source.length() + MAX_PARTS - 1) / MAX_PARTS);
    }

    /** The last part takes in what encryption adds, which would cost a request of its own. */
    static long nextPartSize(long left, long partBytes) {
        return left < partBytes + partBytes / 64 ? left : partBytes;
    }

    private record SentPart(CompletedPart part, int crc32c, long length) {}

    private final class UploadAttempt {
        private final UploadId upload;
        private final CloudSource source;
        private final PutCondition condition;
        private final Map<Integer, Part> uploadedParts;
        private final Map<Integer, SentPart> parts = new ConcurrentSkipListMap<>();

        private UploadAttempt(UploadId upload, CloudSource source, PutCondition condition,
                Map<Integer, Part> uploadedParts) {
            this.upload = upload;
            this.source = source;
            this.condition = condition;
            this.uploadedParts = uploadedParts;
        }

        private StoredObject send() throws CloudException, IOException {
            long partBytes = partBytes(source);
            try (var sending = new Parts<>(bucket.line().uploads(), CloudException.class)) {
                long at = 0;
                for (int next = 1; at < source.length(); next++) {
                    // R2 refuses a last part that is larger than the others, and a composite checksum needs parts of
                    // one size.
                    long length = verification == Verification.CRC32C
                            ? nextPartSize(source.length() - at, partBytes)
                            : Math.min(source.length() - at, partBytes);
                    int number = next;
                    long from = at;
                    sending.start(length, slot -> sendPart(slot, number, from, length));
                    at += length;
                }
                sending.finish();
            }
            RunningChecksum crcOfCrcs = RunningChecksum.of(Checksum.Algorithm.CRC32C);
            int crcOfAll = 0;
            for (SentPart part : parts.values()) {
                crcOfAll = StretchedCrc32c.join(crcOfAll, part.crc32c(), part.length());
                crcOfCrcs.update(ByteBuffer.allocate(Integer.BYTES).putInt(part.crc32c()).array(), 0, Integer.BYTES);
            }
            CorruptSourceException.requireCrc32c(upload.key(), source, HexFormat.of().toHexDigits(crcOfAll));
            return complete(verification == Verification.CRC32C_OF_PARTS
                    ? new Checksum(Checksum.Algorithm.CRC32C, new Checksum.Coverage.Parts(partBytes), crcOfCrcs.hex())
                    : Checksum.crc32c(source.crc32c()));
        }

        private void sendPart(Lane.Slot slot, int number, long from, long length) throws CloudException, IOException {
            SourceStretch bytes = new SourceStretch(upload.key(), source, from, length);
            Optional<Part> earlier = Optional.ofNullable(uploadedParts.get(number))
                    .filter(part -> part.size() == length);
            UploadPartRequest.Builder request = UploadPartRequest.builder().bucket(bucket.name())
                    .key(bucket.key(upload.key())).uploadId(upload.id()).partNumber(number)
                    .overrideConfiguration(bucket.uploadOverrides(source, condition));
            parts.put(number, verification == Verification.READ_BACK
                    ? sendWithMd5(slot, number, request, bytes, earlier)
                    : sendWithCrc(slot, number, request, bytes, from, earlier));
        }

        /** Uploads or reuses a part, whose CRC-32C the service verifies. */
        private SentPart sendWithCrc(Lane.Slot slot, int number, UploadPartRequest.Builder request, SourceStretch bytes,
                long from,
                Optional<Part> earlier) throws CloudException, IOException {
            boolean trails = !bucket.dialect().has(Deviation.NO_TRAILERS);
            Optional<String> ours = earlier.isPresent() || !trails ? Optional.of(crc(bytes, from)) : Optional.empty();
            CompletedPart.Builder part = CompletedPart.builder().partNumber(number);
            if (earlier.isPresent() && ours.get().equals(earlier.get().checksumCRC32C())) {
                part.eTag(earlier.get().eTag()).checksumCRC32C(ours.get());
            } else {
                UploadPartResponse answer = upload(slot, number,
                        trails
                                ? request.checksumAlgorithm(ChecksumAlgorithm.CRC32_C)
                                : request.checksumCRC32C(ours.get()),
                        bytes);
                String crc = trails ? answer.checksumCRC32C() : ours.get();
                if (S3Metadata.hex(crc).isEmpty()) {
                    throw new CloudException.Corrupt(describeOperation(number)
                            + ": the service answered no CRC-32C; " + S3Puts.DETECT_REMEDY);
                }
                part.eTag(answer.eTag()).checksumCRC32C(crc);
            }
            CompletedPart completed = part.build();
            return new SentPart(completed,
                    ByteBuffer.wrap(Base64.getDecoder().decode(completed.checksumCRC32C())).getInt(),
                    bytes.length());
        }

        /** Uploads a part with Content-MD5, or reuses an earlier one whose ETag equals that MD5. */
        private SentPart sendWithMd5(Lane.Slot slot, int number, UploadPartRequest.Builder request, SourceStretch bytes,
                Optional<Part> earlier) throws CloudException, IOException {
            RunningChecksum crc = RunningChecksum.of(Checksum.Algorithm.CRC32C);
            RunningChecksum running = RunningChecksum.md5();
            bytes.feed(crc, running);
            byte[] md5 = running.digest();
            Optional<String> same = earlier.map(Part::eTag)
                    .filter(etag -> S3Bucket.unquoted(etag).equals(HexFormat.of().formatHex(md5)));
            return new SentPart(CompletedPart.builder().partNumber(number).eTag(same.isPresent()
                    ? same.get()
                    : upload(slot, number, request.contentMD5(S3Bucket.base64(md5)), bytes).eTag()).build(),
                    ByteBuffer.wrap(crc.digest()).getInt(), bytes.length());
        }

        private String crc(SourceStretch bytes, long from) throws IOException {
            Optional<byte[]> known = source.knownCrc32c(from, bytes.length());
            RunningChecksum crc = RunningChecksum.of(Checksum.Algorithm.CRC32C);
            if (known.isEmpty()) {
                bytes.feed(crc);
            }
            return S3Bucket.base64(known.orElseGet(crc::digest));
        }

        private String describeOperation(int part) {
            return bucket.describeOperation("storing part " + part + " of", upload.key());
        }

        private UploadPartResponse upload(Lane.Slot slot, int number, UploadPartRequest.Builder request,
                SourceStretch bytes)
                throws CloudException, IOException {
            try {
                return slot.send(() -> S3Exceptions.call(describeOperation(number), S3Exceptions.Effect.NONE,
                        () -> bucket.client().uploadPart(request.build(), S3UploadBody.body(bytes))));
            } catch (CloudException.NotFound e) {
                throw new CloudException.Unavailable(
                        bucket.describeOperation("storing", upload.key()) + ": its upload was removed; it restarts",
                        RESTART_DELAY,
                        e);
            } catch (CloudException e) {
                bytes.rethrow();
                throw e;
            }
        }

        private StoredObject complete(Checksum sent) throws CloudException {
            CompleteMultipartUploadRequest.Builder complete = CompleteMultipartUploadRequest.builder()
                    .bucket(bucket.name()).key(bucket.key(upload.key())).uploadId(upload.id())
                    .multipartUpload(list -> list.parts(parts.values().stream().map(SentPart::part).toList()))
                    .overrideConfiguration(
                            request -> request.apiCallAttemptTimeout(COMPLETION_TIMEOUT)
                                    .apiCallTimeout(COMPLETION_TIMEOUT)
                                    .plugins(completesOnce(upload.key()) ? List.of(NO_RETRIES) : List.of()));
            if (verification == Verification.CRC32C) {
                complete.checksumCRC32C(S3Bucket.base64(sent.bytes())).checksumType(ChecksumType.FULL_OBJECT)
                        .mpuObjectSize(source.length());
            }
            switch (condition) {
                case PutCondition.Always _ -> {
                }
                case PutCondition.IfAbsent _ -> complete.ifNoneMatch("*");
                case PutCondition.IfVersion version -> complete.ifMatch(S3Bucket.quoted(version.expected().etag()));
            }
            var answer = S3Exceptions.call(bucket.describeOperation("completing", upload.key()),
                    S3Exceptions.Effect.VISIBLE,
                    () -> bucket.client().completeMultipartUpload(complete.build()));
            // The completion's response does not show what the service stored.
            return reads.confirmUpload(upload.key(), answer.versionId(), answer.eTag(), source.length(), sent,
                    !isArchived(upload.key()));
        }
    }
}
