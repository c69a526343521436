package io.spillway.cloud.s3;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudReader.UploadListing;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.CloudStore.TargetFinding;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.TargetCapabilities;
import io.spillway.cloud.api.TargetCapabilities.Versions;
import io.spillway.cloud.api.TargetIdentity;
import io.spillway.cloud.api.UploadJournal;
import io.spillway.cloud.api.UploadJournal.UploadId;
import io.spillway.line.Line;
import org.jspecify.annotations.Nullable;

/**
 * A bucket of S3 as a target. With versions, an exact generation is a version id; without, it is the entity tag, which
 * S3 makes of the content, so that equal bytes written twice are one generation. Calls are tried again by the SDK, as
 * often as {@link S3Settings.Limits} says.
 */
public final class S3CloudStore implements CloudStore {
    /** S3's traditional limit of 5 TiB, which not every service has raised. */
    static final long MAX_OBJECT_BYTES = 5L << 40;

    private final S3Bucket bucket;
    private final S3Reads reads;
    private final S3Puts puts;
    private final S3Listings listings;
    private final S3Removals removals;
    private final S3Inspection inspection;
    private final S3Restores restores;
    private final AtomicReference<@Nullable Versions> versions = new AtomicReference<>();

    /** Opens the store without a request. Credentials are fetched for each request, so they can be rotated. */
    public S3CloudStore(S3Target target, S3Settings settings, Supplier<S3Credentials> credentials) {
        this(target, settings, S3Access.withKeys(credentials));
    }

    /** Opens without a call, and without looking for credentials. */
    public S3CloudStore(S3Target target, S3Settings settings, S3Access access) {
        this(new S3Bucket(S3Clients.open(target, settings, access), target, settings));
    }

    S3CloudStore(S3Bucket bucket) {
        this.bucket = bucket;
        this.reads = new S3Reads(bucket);
        this.puts = new S3Puts(bucket, reads);
        this.listings = new S3Listings(bucket);
        this.removals = new S3Removals(bucket, reads);
        this.inspection = new S3Inspection(bucket);
        this.restores = new S3Restores(bucket);
    }

    @Override
    public Optional<Line> line() {
        return Optional.of(bucket.line());
    }

    @Override
    public TargetIdentity identity() {
        return bucket.target().identity();
    }

    @Override
    public TargetCapabilities capabilities() throws CloudException {
        S3Settings settings = bucket.settings();
        return new TargetCapabilities(versions(), settings.conditionalWrites().conditions(),
                new TargetCapabilities.Evidence(Checksum.Algorithm.CRC32C, Checksum.Algorithm.CRC32C,
                        settings.dialect().multipart() == S3Dialect.Verification.READ_BACK
                                ? TargetCapabilities.StatEvidence.READ_BACK
                                : TargetCapabilities.StatEvidence.STORED),
                new TargetCapabilities.Parts(settings.parts().resumableFrom(), settings.parts().partBytes(),
                        S3Settings.Parts.MIN_PART_BYTES, S3LargePuts.MAX_PARTS),
                MAX_OBJECT_BYTES, TargetCapabilities.Archives.RESTORED_FIRST,
                TargetCapabilities.Locks.REMOVED_LATER);
    }

    /** Cached, because versioning cannot be undone, and the next put reveals when it has been enabled. */
    private Versions versions() throws CloudException {
        Versions known = versions.get();
        if (known == null) {
            known = inspection.versions();
            versions.set(known);
        }
        return known;
    }

    @Override
    public List<TargetFinding> inspect() throws CloudException {
        return inspection.findings();
    }

    @Override
    public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
        return reads.open(ref, range);
    }

    @Override
    public StoredObject stat(CloudRef ref) throws CloudException {
        return reads.stat(ref);
    }

    @Override
    public StoredObject recorded(CloudRef ref) throws CloudException {
        return reads.recorded(ref);
    }

    @Override
    public Listing list(String prefix, ListCursor after, int limit) throws CloudException {
        return listings.list(prefix, after, limit, versions());
    }

    @Override
    public UploadListing uploads(String prefix, ListCursor after, int limit) throws CloudException {
        return listings.uploads(prefix, after, limit);
    }

    @Override
    public StoredObject put(CloudKey key, CloudSource source, PutCondition condition, UploadJournal journal)
            throws CloudException, IOException {
        StoredObject stored = puts.put(key, source, condition, journal);
        if (stored.version().filter(id -> !id.equals(S3Removals.UNVERSIONED)).isPresent()) {
            versions.set(Versions.KEPT);
        }
        return stored;
    }

    @Override
    public List<Removal> delete(List<ExactRef> refs) throws CloudException {
        if (refs.size() > MAX_DELETES) {
            throw new IllegalArgumentException(refs.size() + " removals in one call; " + MAX_DELETES + " at most");
        }
        return removals.delete(refs, versions());
    }

    @Override
    public void cancel(UploadId upload) throws CloudException {
        puts.cancel(upload);
    }

    @Override
    public Readable readable(ExactRef ref) throws CloudException {
        return restores.readable(ref);
    }

    @Override
    public void restore(ExactRef ref, int days, Speed speed) throws CloudException {
        restores.restore(ref, days, speed);
    }

    @Override
    public ObjectLockSupport objectLock() throws CloudException {
        return new S3Retention(bucket, reads).support();
    }

    @Override
    public Optional<Duration> longestLock() {
        // B2 has its limit behind its S3 API too.
        return identity().endpoint().contains(".backblazeb2.com")
                ? Optional.of(Duration.ofDays(3000))
                : Optional.empty();
    }

    @Override
    public boolean retain(ExactRef ref, Instant until) throws CloudException {
        return new S3Retention(bucket, reads).retain(ref, until);
    }

    @Override
    public void close() {
        bucket.client().close();
    }

    /** Keys of an AWS user or role; shown nowhere but to the SDK's signer. */
    public static final class S3Credentials {
        private final String accessKey;
        private final String secretKey;
        private final Optional<String> sessionToken;

        public S3Credentials(String accessKey, String secretKey, Optional<String> sessionToken) {
            if (accessKey.isBlank() || secretKey.isBlank()) {
                throw new IllegalArgumentException("S3 credentials need an access key and a secret key");
            }
            this.accessKey = accessKey;
            this.secretKey = secretKey;
            this.sessionToken = sessionToken;
        }

        String accessKey() {
            return accessKey;
        }

        String secretKey() {
            return secretKey;
        }

        Optional<String> sessionToken() {
            return sessionToken;
        }

        @Override
        public String toString() {
            return "S3Credentials[redacted]";
        }
    }
}
