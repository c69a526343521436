package io.spillway.cloud.s3;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudLabel;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.Generation;
import io.spillway.cloud.api.LastByte;
import io.spillway.cloud.api.RunningChecksum;
import io.spillway.cloud.api.StoredObject;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.services.s3.model.ChecksumMode;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectRequest;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ObjectLockLegalHoldStatus;

/** Opening and describing objects. */
final class S3Reads {
    /** A move checks its object again within minutes. This many entries take about a megabyte. */
    private static final int VERIFIED_CACHE_SIZE = 4096;
    private static final int BUFFER_BYTES = 64 << 10;

    private final S3Bucket bucket;
    /** Objects that were read back and found right, the oldest first. */
    private final Set<ExactRef> verifiedRefs = Collections.synchronizedSet(new LinkedHashSet<>());

    S3Reads(S3Bucket bucket) {
        this.bucket = bucket;
    }

    CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
        GetObjectRequest.Builder get = GetObjectRequest.builder().bucket(bucket.name()).key(bucket.key(ref.key()));
        switch (ref.generation()) {
            case Generation.Newest _ -> {
            }
            case Generation.Version version -> get.versionId(version.id());
            case Generation.Tagged tagged -> get.ifMatch(S3Bucket.quoted(tagged.etag()));
        }
        if (range instanceof ReadRange.Part part) {
            get.range("bytes=" + part.offset() + "-" + (part.end() - 1));
        }
        String doing = bucket.describeOperation("reading", ref.key());
        rejectStrayVersion(doing, ref);
        ResponseInputStream<GetObjectResponse> body;
        try {
            body = S3Exceptions.call(doing, S3Exceptions.Effect.NONE, () -> bucket.client().getObject(get.build()));
        } catch (CloudException.PreconditionFailed e) {
            requireKey(ref);
            throw e;
        }
        try {
            requireGeneration(doing, ref, body.response().eTag(), body.response().versionId());
            requireRange(doing, range, body.response());
            return new S3Content(doing, body, body.response().contentLength());
        } catch (CloudException e) {
            body.abort();
            throw e;
        }
    }

    /**
     * Checks the returned range, because S3 truncates one that passes the end, and a service without range support
     * returns the whole object.
     */
    private static void requireRange(String doing, ReadRange range, GetObjectResponse answer) throws CloudException {
        if (range instanceof ReadRange.Part part) {
            String expected = "bytes " + part.offset() + "-" + (part.end() - 1) + "/";
            String answered = answer.contentRange();
            boolean begins = answered == null ? part.offset() == 0 : answered.startsWith(expected);
            if (!begins || answer.contentLength() != part.length()) {
                throw new CloudException.Corrupt(doing + ": asked for " + expected + ", answered " + answered);
            }
        }
    }

    /** Describes an object by its headers alone. */
    StoredObject recorded(CloudRef ref) throws CloudException {
        return toStoredObject(ref, head(ref));
    }

    /**
     * Describes an object, and reads it back if its checksum is only declared and this store has not verified it
     * lately.
     */
    StoredObject stat(CloudRef ref) throws CloudException {
        HeadObjectResponse head = head(ref);
        StoredObject stored = toStoredObject(ref, head);
        Optional<Checksum> declared = S3Metadata.declaredChecksum(head);
        if (declared.isPresent() && !verifiedRefs.contains(stored.ref())) {
            verifyByReadBack(stored, declared.get());
            remember(stored.ref());
        }
        return stored;
    }

    private void remember(ExactRef ref) {
        synchronized (verifiedRefs) {
            verifiedRefs.add(ref);
            if (verifiedRefs.size() > VERIFIED_CACHE_SIZE) {
                verifiedRefs.remove(verifiedRefs.iterator().next());
            }
        }
    }

    /** Reads the whole object, and compares its CRC-32C. */
    void verifyByReadBack(StoredObject stored, Checksum expected) throws CloudException {
        RunningChecksum crc = RunningChecksum.of(Checksum.Algorithm.CRC32C);
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        try (CloudContent content = open(stored.ref().ref(), ReadRange.WHOLE)) {
            for (int read = content.read(buffer); read >= 0; read = content.read(buffer.clear())) {
                crc.update(buffer.array(), 0, read);
            }
        }
        String found = crc.hex();
        if (!found.equals(expected.hex())) {
            throw new CloudException.Corrupt(
                    bucket.describeOperation("reading back", stored.key()) + ": its bytes have the CRC-32C "
                            + found + ", not " + expected.hex());
        }
    }

    /**
     * Asks for an object that was just written, and makes sure that it is what was sent.
     *
     * @param lastByte whether to apply {@link LastByte} too
     */
    StoredObject confirmUpload(CloudKey key, @Nullable String version, @Nullable String etag, long length,
            Checksum sent,
            boolean lastByte)
            throws CloudException {
        StoredObject stored;
        try {
            if (etag == null) {
                throw new CloudException.Corrupt(bucket.describeOperation("storing", key)
                        + ": the service answered no entity tag");
            }
            ExactRef ref = new ExactRef(key, Generation.Exact.of(bucket.version(version), S3Bucket.unquoted(etag)));
            // In an unversioned bucket, an earlier write of the same bytes had the same ETag.
            verifiedRefs.remove(ref);
            if (lastByte) {
                LastByte.require(this::open, ref.ref(), length);
            }
            stored = stat(ref.ref());
        } catch (CloudException.Corrupt e) {
            throw e;
        } catch (CloudException e) {
            throw new CloudException.OutcomeUnknown(
                    bucket.describeOperation("storing", key) + ": stored, but not confirmed: " + e.getMessage(), e);
        }
        if (stored.length() != length || !stored.evidence().equals(Optional.of(sent))) {
            throw new CloudException.Corrupt(bucket.describeOperation("storing", key) + ": the service keeps "
                    + stored.length()
                    + " bytes of " + stored.evidence().map(Checksum::toString).orElse("no checksum") + ", not " + length
                    + " of " + sent + "; " + S3Puts.DETECT_REMEDY);
        }
        return stored;
    }

    HeadObjectResponse head(CloudRef ref) throws CloudException {
        String doing = bucket.describeOperation("asking for", ref.key());
        rejectStrayVersion(doing, ref);
        HeadObjectRequest.Builder head = HeadObjectRequest.builder().bucket(bucket.name()).key(bucket.key(ref.key()));
        if (!bucket.dialect().has(S3Dialect.Deviation.NO_CHECKSUMS)) {
            head.checksumMode(ChecksumMode.ENABLED);
        }
        switch (ref.generation()) {
            case Generation.Newest _ -> {
            }
            case Generation.Version version -> head.versionId(version.id());
            case Generation.Tagged tagged -> head.ifMatch(S3Bucket.quoted(tagged.etag()));
        }
        try {
            HeadObjectResponse answer = S3Exceptions.call(doing, S3Exceptions.Effect.NONE,
                    () -> bucket.client().headObject(head.build()));
            requireGeneration(doing, ref, answer.eTag(), answer.versionId());
            return answer;
        } catch (CloudException.NotFound e) {
            bucket.requireBucketExists();
            throw e;
        } catch (CloudException.PreconditionFailed e) {
            requireKey(ref);
            throw e;
        } catch (CloudException.Refused e) {
            diagnoseWithGet(ref);
            throw e;
        }
    }

    /** An answer to HEAD has no body, so a 400 does not say why. The same request as a GET does. */
    private void diagnoseWithGet(CloudRef ref) throws CloudException {
        try {
            open(ref, ReadRange.WHOLE).close();
        } catch (CloudException.Archived _) {
            // That explains nothing: HEAD is answered for archived objects too.
        }
    }

    /** A service with stray version ids ignores the one that it is asked for. */
    private void rejectStrayVersion(String doing, CloudRef ref) throws CloudException {
        if (ref.generation() instanceof Generation.Version
                && bucket.dialect().has(S3Dialect.Deviation.STRAY_VERSION_IDS)) {
            throw new CloudException.NotFound(doing + ": the bucket has no versions");
        }
    }

    /** SeaweedFS fails If-Match also where the key holds nothing, which S3 answers with 404. */
    private void requireKey(CloudRef ref) throws CloudException {
        if (ref.generation() instanceof Generation.Tagged && !bucket.dialect().equals(S3Dialect.AWS)) {
            HeadObjectResponse _ = head(CloudRef.newest(ref.key()));
        }
    }

    /** Not every service enforces If-Match, or looks at a version id in a bucket without versions. */
    private void requireGeneration(String doing, CloudRef ref, @Nullable String answered, @Nullable String version)
            throws CloudException {
        if (ref.generation() instanceof Generation.Version(String id) && !bucket.dialect().equals(S3Dialect.AWS)
                && !id.equals(Objects.toString(version, S3Removals.UNVERSIONED))) {
            throw new CloudException.NotFound(doing + ": there is no such version");
        }
        if (ref.generation() instanceof Generation.Tagged(String etag) && answered != null
                && !S3Bucket.unquoted(answered).equals(etag)) {
            throw new CloudException.PreconditionFailed(doing + ": a different object has that key");
        }
    }

    private StoredObject toStoredObject(CloudRef ref, HeadObjectResponse head) throws CloudException {
        if (head.contentLength() == null || head.eTag() == null) {
            throw new CloudException.Corrupt(
                    "the service describes \"" + ref.key() + "\" without its length or its entity tag");
        }
        return new StoredObject(ref.key(), bucket.version(head.versionId()), S3Bucket.unquoted(head.eTag()),
                head.contentLength(), S3Metadata.checksumOf(head),
                head.lastModified() == null ? Instant.EPOCH : head.lastModified(),
                S3Metadata.get(head, CloudLabel.MARK),
                head.objectLockLegalHoldStatus() == ObjectLockLegalHoldStatus.ON
                        ? Optional.of(Instant.MAX)
                        : Optional.ofNullable(head.objectLockRetainUntilDate()));
    }
}
