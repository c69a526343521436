package io.spillway.cloud.b2;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

import com.backblaze.b2.client.structures.B2AccountAuthorization;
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
import io.spillway.cloud.api.TargetIdentity;
import io.spillway.cloud.api.UploadJournal;
import io.spillway.cloud.api.UploadJournal.UploadId;
import io.spillway.cloud.api.network.Network;
import io.spillway.line.Line;

/**
 * A bucket of Backblaze B2 as a target. Every write to a name is a version of its own, named by its file id; there are
 * no conditions. Calls are tried again by the SDK, as often as {@link B2Settings.Limits} says.
 */
public final class B2CloudStore implements CloudStore {
    /** B2's limit, 10 TB. */
    static final long MAX_OBJECT_BYTES = 10_000_000_000_000L;

    private final B2BucketContext context;
    private final B2Reads reads;
    private final B2Puts puts;
    private final B2Listings listings;
    private final B2Removals removals;
    private final B2Inspection inspection;
    private final B2Retention retention;

    /**
     * Opens the store without a request. Credentials are fetched for each new token, so a key can be rotated within the
     * same account.
     */
    public B2CloudStore(B2Target target, B2Settings settings, Supplier<B2Credentials> credentials) {
        this(target, settings, Network.DEFAULT, credentials);
    }

    /** Opens with a proxy or additional certificate authorities. */
    public B2CloudStore(B2Target target, B2Settings settings, Network network, Supplier<B2Credentials> credentials) {
        this.context = new B2BucketContext(B2Clients.open(target, settings.limits(), network, credentials), target,
                settings);
        this.retention = new B2Retention(context);
        this.reads = new B2Reads(context);
        this.puts = new B2Puts(context);
        this.listings = new B2Listings(context);
        this.removals = new B2Removals(context);
        this.inspection = new B2Inspection(context);
    }

    @Override
    public Optional<Line> line() {
        return Optional.of(context.line());
    }

    @Override
    public TargetIdentity identity() {
        return context.target().identity();
    }

    /** A large file has at least two parts, so that what fits into one is sent whole. */
    @Override
    public TargetCapabilities capabilities() throws CloudException {
        B2AccountAuthorization service = context.authorization();
        return new TargetCapabilities(TargetCapabilities.Versions.KEPT, Set.of(PutCondition.Kind.ALWAYS),
                new TargetCapabilities.Evidence(Checksum.Algorithm.SHA1, Checksum.Algorithm.SHA1,
                        TargetCapabilities.StatEvidence.STORED),
                B2LargePuts.partLimits(service),
                MAX_OBJECT_BYTES, TargetCapabilities.Archives.NONE, TargetCapabilities.Locks.REMOVED_LATER);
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
    public Listing list(String prefix, ListCursor after, int limit) throws CloudException {
        return listings.list(prefix, after, limit);
    }

    @Override
    public UploadListing uploads(String prefix, ListCursor after, int limit) throws CloudException {
        return listings.uploads(prefix, after, limit);
    }

    @Override
    public StoredObject put(CloudKey key, CloudSource source, PutCondition condition, UploadJournal journal)
            throws CloudException, IOException {
        return puts.put(key, source, condition, journal);
    }

    @Override
    public List<Removal> delete(List<ExactRef> refs) throws CloudException {
        if (refs.size() > MAX_DELETES) {
            throw new IllegalArgumentException(refs.size() + " removals in one call; " + MAX_DELETES + " at most");
        }
        return removals.delete(refs);
    }

    @Override
    public void cancel(UploadId upload) throws CloudException {
        puts.cancel(upload);
    }

    @Override
    public ObjectLockSupport objectLock() throws CloudException {
        return retention.support();
    }

    @Override
    public Optional<Duration> longestLock() {
        // The limit comes from Backblaze's guide to Object Lock.
        return Optional.of(Duration.ofDays(3000));
    }

    @Override
    public boolean retain(ExactRef ref, Instant until) throws CloudException {
        return retention.retain(ref, until);
    }

    @Override
    public void close() {
        context.client().close();
    }

    /** A B2 application key, which only the authorizer can read. */
    public static final class B2Credentials {
        private final String applicationKeyId;
        private final String applicationKey;

        public B2Credentials(String applicationKeyId, String applicationKey) {
            if (applicationKeyId.isBlank() || applicationKey.isBlank()) {
                throw new IllegalArgumentException("B2 credentials need an applicationKeyId and an applicationKey");
            }
            this.applicationKeyId = applicationKeyId;
            this.applicationKey = applicationKey;
        }

        String applicationKeyId() {
            return applicationKeyId;
        }

        String applicationKey() {
            return applicationKey;
        }

        @Override
        public String toString() {
            return "B2Credentials[redacted]";
        }
    }
}
