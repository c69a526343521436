package io.spillway.cloud.s3;

import java.io.IOException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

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
import io.spillway.cloud.api.UploadJournal;
import io.spillway.cloud.api.UploadJournal.UploadId;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cloud.s3.S3Dialect.Deviation;
import io.spillway.cloud.s3.S3Dialect.Verification;
import io.spillway.line.Lane;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;

/** Storing objects: small ones in one request, with a checksum that the service verifies. */
final class S3Puts {
    /** The remedy where a service does less than its target's dialect says. */
    static final String DETECT_REMEDY = "find out what it can do with: spillway target add NAME --type s3 --detect";

    private static final int MIN_BYTES_FOR_TRAILER = 1 << 20;

    private final S3Bucket bucket;
    private final S3Reads reads;
    private final S3LargePuts large;

    S3Puts(S3Bucket bucket, S3Reads reads) {
        this.bucket = bucket;
        this.reads = reads;
        this.large = new S3LargePuts(bucket, reads);
    }

    StoredObject put(CloudKey key, CloudSource source, PutCondition condition, UploadJournal journal)
            throws CloudException, IOException {
        requireSupported(key, condition);
        if (source.length() > S3CloudStore.MAX_OBJECT_BYTES) {
            throw new CloudException.Refused(bucket.describeOperation("storing", key),
                    "it has " + source.length() + " bytes, and S3 takes " + S3CloudStore.MAX_OBJECT_BYTES);
        }
        try {
            return source.length() < bucket.settings().parts().resumableFrom()
                    ? putSmall(key, source, condition)
                    : large.put(key, source, condition, journal);
        } catch (CloudException.NotFound e) {
            if (condition instanceof PutCondition.IfVersion) {
                throw new CloudException.PreconditionFailed(
                        bucket.describeOperation("storing", key) + ": the key holds nothing", e);
            }
            throw new CloudException.OutcomeUnknown(e.getMessage() + " while it was stored", e);
        }
    }

    void cancel(UploadId upload) throws CloudException {
        large.cancel(upload);
    }

    private void requireSupported(CloudKey key, PutCondition condition) throws CloudException {
        if (!bucket.settings().conditionalWrites().conditions().contains(condition.kind())) {
            throw new CloudException.Refused(bucket.describeOperation("storing", key),
                    "the target's settings say that it does not support conditional writes");
        }
    }

    private StoredObject putSmall(CloudKey key, CloudSource source, PutCondition condition)
            throws CloudException, IOException {
        boolean readsBack = bucket.dialect().singlePart() == Verification.READ_BACK;
        Map<String, String> own = new HashMap<>(readsBack ? Map.of(S3Metadata.CRC32C, source.crc32c()) : Map.of());
        if (key.equals(TargetOwnership.MARKER) && !bucket.dialect().equals(S3Dialect.AWS)) {
            own.put(S3Metadata.DIALECT, bucket.dialect().toString());
        }
        CloudLabel label = S3Metadata.fitToLimits(bucket.key(key), source.label(), own);
        PutObjectRequest.Builder put = PutObjectRequest.builder().bucket(bucket.name()).key(bucket.key(key))
                .storageClass(bucket.settings().classOf(key))
                .overrideConfiguration(bucket.uploadOverrides(source, condition))
                .metadata(label.pairs());
        applyHeaders(label, Map.of(CloudLabel.CONTENT_TYPE, put::contentType, "cache-control", put::cacheControl,
                "content-disposition", put::contentDisposition, "content-encoding", put::contentEncoding,
                "content-language", put::contentLanguage));
        switch (condition) {
            case PutCondition.Always _ -> {
            }
            case PutCondition.IfAbsent _ -> put.ifNoneMatch("*");
            case PutCondition.IfVersion version -> put.ifMatch(S3Bucket.quoted(version.expected().etag()));
        }
        SourceStretch sent = new SourceStretch(key, source, 0, source.length());
        if (readsBack) {
            put.contentMD5(S3Bucket.base64(md5(key, source, sent)));
        } else if (usesTrailingChecksum(source)) {
            put.checksumAlgorithm(ChecksumAlgorithm.CRC32_C);
        } else {
            requireDigest(key, source, sent);
            put.checksumCRC32C(S3Bucket.base64(HexFormat.of().parseHex(source.crc32c())));
        }
        PutObjectResponse answer;
        try (Lane.Slot slot = bucket.line().uploads().takeIfLarge(source.length())) {
            answer = slot.send(() -> S3Exceptions.call(bucket.describeOperation("storing", key),
                    S3Exceptions.Effect.VISIBLE,
                    () -> bucket.client().putObject(put.build(), S3UploadBody.body(sent))));
        } catch (CloudException e) {
            sent.rethrow();
            throw e;
        }
        return readsBack
                ? reads.confirmUpload(key, answer.versionId(), answer.eTag(), source.length(),
                        Checksum.crc32c(source.crc32c()), false)
                : verifyResponse(key, source, answer);
    }

    /**
     * A checksum before the bytes would have a pack encrypted twice. Trailers are known to work where parts use them.
     */
    private boolean usesTrailingChecksum(CloudSource source) {
        return source.length() >= MIN_BYTES_FOR_TRAILER && source.isAuthentic()
                && source.knownCrc32c(0, source.length()).isEmpty()
                && bucket.dialect().multipart() != Verification.READ_BACK
                && !bucket.dialect().has(Deviation.NO_TRAILERS);
    }

    private static byte[] md5(CloudKey key, CloudSource source, SourceStretch bytes) throws IOException {
        RunningChecksum md5 = RunningChecksum.md5();
        RunningChecksum crc32c = RunningChecksum.of(Checksum.Algorithm.CRC32C);
        bytes.feed(md5, crc32c);
        CorruptSourceException.requireCrc32c(key, source, crc32c);
        return md5.digest();
    }

    /** Passes each of the label's headers to its setter. */
    static void applyHeaders(CloudLabel label, Map<String, Consumer<String>> setters) {
        setters.forEach((name, setter) -> Optional.ofNullable(label.headers().get(name)).ifPresent(setter));
    }

    /**
     * Reads the source once before it is sent, unless it knows its checksum by its own bytes. S3 would find a wrong
     * digest too, but not who is at fault, and LocalStack finds it only after it has overwritten what stood there.
     */
    private static void requireDigest(CloudKey key, CloudSource source, SourceStretch bytes) throws IOException {
        String _ = source.crc32c();
        if (source.knownCrc32c(0, source.length()).isPresent()) {
            return;
        }
        RunningChecksum crc32c = RunningChecksum.of(Checksum.Algorithm.CRC32C);
        bytes.feed(crc32c);
        CorruptSourceException.requireCrc32c(key, source, crc32c);
    }

    private StoredObject verifyResponse(CloudKey key, CloudSource source, PutObjectResponse answer)
            throws CloudException, IOException {
        Checksum sent = Checksum.crc32c(source.crc32c());
        Optional<Checksum> evidence = S3Metadata.hex(answer.checksumCRC32C()).map(Checksum::crc32c);
        if (!evidence.equals(Optional.of(sent))) {
            throw new CloudException.Corrupt(bucket.describeOperation("storing", key)
                    + ": the service answered CRC-32C "
                    + evidence.map(Checksum::hex).orElse("nothing") + " and not " + sent.hex()
                    + "; " + DETECT_REMEDY);
        }
        return new StoredObject(key, bucket.version(answer.versionId()), S3Bucket.unquoted(answer.eTag()),
                source.length(), evidence, S3Bucket.date(answer.sdkHttpResponse()), source.label().mark(),
                Optional.empty());
    }
}
