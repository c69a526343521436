package io.spillway.cloud.s3;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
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
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;

/** Storing objects: small ones in one request, with the checksum that S3 checks and keeps. */
final class S3Puts {
    /** Of the object's name and its label. */
    private static final int MOST_HEADER_BYTES = 5000;
    /** "x-amz-meta-" twice, and what separates headers. */
    private static final int HEADER_FRAME = 27;

    private final S3Bucket bucket;
    private final S3LargePuts large;

    S3Puts(S3Bucket bucket, S3Reads reads) {
        this.bucket = bucket;
        this.large = new S3LargePuts(bucket, reads);
    }

    StoredObject put(CloudKey key, CloudSource source, PutCondition condition, UploadJournal journal)
            throws CloudException, IOException {
        requireSupported(key, condition);
        if (source.length() > S3CloudStore.MAX_OBJECT_BYTES) {
            throw new CloudException.Refused(bucket.doing("storing", key),
                    "it has " + source.length() + " bytes, and S3 takes " + S3CloudStore.MAX_OBJECT_BYTES);
        }
        try {
            return source.length() < bucket.settings().parts().resumableFrom()
                    ? putSmall(key, source, condition)
                    : large.put(key, source, condition, journal);
        } catch (CloudException.NotFound e) {
            if (condition instanceof PutCondition.IfVersion) {
                throw new CloudException.PreconditionFailed(
                        bucket.doing("storing", key) + ": the key holds nothing", e);
            }
            throw new CloudException.OutcomeUnknown(e.getMessage() + " while it was stored", e);
        }
    }

    void cancel(UploadId upload) throws CloudException {
        large.cancel(upload);
    }

    private void requireSupported(CloudKey key, PutCondition condition) throws CloudException {
        if (!bucket.settings().conditionalWrites().conditions().contains(condition.kind())) {
            throw new CloudException.Refused(bucket.doing("storing", key),
                    "the target decides no conditions, as its settings say");
        }
    }

    private StoredObject putSmall(CloudKey key, CloudSource source, PutCondition condition)
            throws CloudException, IOException {
        CloudLabel label = fitting(bucket.key(key), source.label());
        PutObjectRequest.Builder put = PutObjectRequest.builder().bucket(bucket.name()).key(bucket.key(key))
                .storageClass(bucket.settings().classOf(key))
                .checksumCRC32C(S3Bucket.base64(HexFormat.of().parseHex(source.crc32c())))
                .metadata(label.pairs());
        hand(label, Map.of(CloudLabel.CONTENT_TYPE, put::contentType, "cache-control", put::cacheControl,
                "content-disposition", put::contentDisposition, "content-encoding", put::contentEncoding,
                "content-language", put::contentLanguage));
        switch (condition) {
            case PutCondition.Always _ -> {
            }
            case PutCondition.IfAbsent _ -> put.ifNoneMatch("*");
            case PutCondition.IfVersion version -> put.ifMatch(S3Bucket.quoted(version.expected().etag()));
        }
        if (bucket.needsNoSignature(source, condition)) {
            put.overrideConfiguration(UnsignedBodies::ask);
        }
        SourceStretch sent = new SourceStretch(key, source, 0, source.length());
        requireDigest(key, source, sent);
        PutObjectResponse answer;
        try {
            answer = S3Exceptions.call(bucket.doing("storing", key), S3Exceptions.Effect.VISIBLE,
                    () -> bucket.client().putObject(put.build(), SentBytes.body(sent)));
        } catch (CloudException e) {
            sent.rethrow();
            throw e;
        }
        return stored(key, source, answer);
    }

    /** What S3 takes of a label: its limits are 2 KB of metadata, and 8 KB of all headers, signature and session token included. */
    static CloudLabel fitting(String inBucket, CloudLabel label) {
        int name = URLEncoder.encode(inBucket, StandardCharsets.UTF_8).length();
        // The signature repeats the names.
        return label.within(new CloudLabel.Room(100, 2000, MOST_HEADER_BYTES - name,
                (header, value) -> 2 * header.length() + value.length() + HEADER_FRAME));
    }

    /** Hands each header that the label has to what takes it. */
    static void hand(CloudLabel label, Map<String, Consumer<String>> takes) {
        takes.forEach((name, taking) -> Optional.ofNullable(label.headers().get(name)).ifPresent(taking));
    }

    /**
     * Reads the source once before it is sent, unless it knows its checksum by its own bytes. S3 would find a wrong digest too, but not who is at fault, and
     * LocalStack finds it only after it has overwritten what stood there.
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

    private StoredObject stored(CloudKey key, CloudSource source, PutObjectResponse answer)
            throws CloudException, IOException {
        Checksum sent = Checksum.crc32c(source.crc32c());
        Optional<Checksum> evidence = S3Bucket.hex(answer.checksumCRC32C()).map(Checksum::crc32c);
        if (!evidence.equals(Optional.of(sent))) {
            throw new CloudException.Corrupt(bucket.doing("storing", key) + ": the service answered CRC-32C "
                    + evidence.map(Checksum::hex).orElse("nothing") + " and not " + sent.hex()
                    + "; it has to keep the checksum that it is sent");
        }
        return new StoredObject(key, Optional.ofNullable(answer.versionId()), S3Bucket.unquoted(answer.eTag()),
                source.length(), evidence, S3Bucket.date(answer.sdkHttpResponse()), source.label().mark(),
                Optional.empty());
    }
}
