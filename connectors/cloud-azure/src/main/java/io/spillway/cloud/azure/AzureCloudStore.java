package io.spillway.cloud.azure;

import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import com.azure.core.http.HttpClient;
import com.azure.core.http.policy.HttpPipelinePolicy;
import com.azure.storage.blob.models.BlobContainerProperties;
import com.azure.storage.blob.models.BlobImmutabilityPolicy;
import com.azure.storage.blob.models.BlobImmutabilityPolicyMode;
import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.TargetCapabilities;
import io.spillway.cloud.api.TargetIdentity;
import io.spillway.cloud.api.UploadJournal;
import io.spillway.cloud.api.UploadJournal.UploadId;
import io.spillway.cloud.api.network.Network;
import io.spillway.cloud.azure.AzureExceptions.Effect;
import io.spillway.line.Line;

/** A container of Azure Blob Storage as a target. */
final class AzureCloudStore implements CloudStore {
    /** Azure's limit of 50,000 blocks of 4,000 MiB, rounded down. */
    private static final long MAX_BLOB_BYTES = 190L << 40;

    private final AzureTarget target;
    private final Function<CloudKey, AzureTier> tiers;
    private final Line line = new Line();
    private final AzureHttp http;
    private final AzureContainer container;
    private final AzureReads reads;
    private final AzureRemovals removals;
    private final AzurePuts puts;
    private final AzureRestores restores;

    private AzureCloudStore(AzureTarget target, Function<CloudKey, AzureTier> tiers, AzureHttp http,
            HttpPipelinePolicy authentication) {
        this.target = target;
        this.tiers = tiers;
        this.http = http;
        container = new AzureContainer(target, http, authentication);
        reads = new AzureReads(container, new AzureListings(container));
        removals = new AzureRemovals(container, reads);
        puts = new AzurePuts(container, reads, removals, line.uploads());
        restores = new AzureRestores(container, reads, removals);
    }

    /**
     * Opens the target without a request.
     *
     * @param network asked for each request, the login's too
     * @param authentication gives the policy that signs each attempt
     */
    static CloudStore open(AzureTarget target, AzureTier tier, Predicate<CloudKey> holdsObjectData,
            Function<URI, Network> network,
            Function<HttpClient, HttpPipelinePolicy> authentication) {
        var http = new AzureHttp(target.endpoint(), network);
        return new AzureCloudStore(target, key -> holdsObjectData.test(key) ? tier : AzureTier.HOT, http,
                authentication.apply(http));
    }

    @Override
    public TargetIdentity identity() {
        return target.identity();
    }

    @Override
    public Optional<Line> line() {
        return Optional.of(line);
    }

    @Override
    public TargetCapabilities capabilities() {
        return new TargetCapabilities(TargetCapabilities.Versions.NONE, EnumSet.allOf(PutCondition.Kind.class),
                new TargetCapabilities.Evidence(Checksum.Algorithm.CRC32C, Checksum.Algorithm.CRC32C,
                        TargetCapabilities.StatEvidence.STORED),
                new TargetCapabilities.Parts(MULTIPART_THRESHOLD, PART_SIZE, 1, AzurePuts.MAX_BLOCKS,
                        TargetCapabilities.Unfinished.EXPIRING),
                MAX_BLOB_BYTES, TargetCapabilities.Archives.RESTORED_FIRST,
                TargetCapabilities.Locks.OUTLIVE_THEIR_KEY);
    }

    @Override
    public List<TargetFinding> inspect() throws CloudException {
        List<TargetFinding> findings = new ArrayList<>();
        Optional<AzureContainer.Account> account = callIfPermitted(container::account);
        if (account.isEmpty()) {
            findings.add(new TargetFinding(TargetFinding.Severity.NOTE,
                    "the credentials may not check the account's redundancy, or that it has no hierarchical namespace",
                    "grant Microsoft.Storage/storageAccounts/blobServices/getInfo/action, and add the target again"));
        } else if (account.get().hierarchical()) {
            findings.add(new TargetFinding(TargetFinding.Severity.DANGER,
                    "the account has a hierarchical namespace (Data Lake Storage), which lists in another order",
                    "use an account without one"));
        }
        if (callIfPermitted(container.client()::getProperties)
                .filter(found -> !locksVersions(found) && (found.hasImmutabilityPolicy() || found.hasLegalHold()))
                .isPresent()) {
            findings.add(new TargetFinding(TargetFinding.Severity.DANGER,
                    "the container has a container-level immutability policy or legal hold, so a restore could not"
                            + " take the target over",
                    "use a container with version-level immutability and no default policy"));
        }
        findings.add(new TargetFinding(TargetFinding.Severity.NOTE,
                "the blob service does not show the account's lifecycle rules",
                "make sure that no rule deletes or archives the target's blobs; soft delete delays erasure"
                        + " and shredding"));
        return findings;
    }

    /** Returns the account's SKU; empty if the credentials may not read it. */
    Optional<String> sku() throws CloudException {
        return callIfPermitted(container::account).flatMap(AzureContainer.Account::sku);
    }

    /** A container's SAS may not read the container's properties. */
    private <T> Optional<T> callIfPermitted(Supplier<T> request) throws CloudException {
        try {
            return Optional
                    .of(AzureExceptions.call("inspecting container " + target.container(), Effect.NONE, request));
        } catch (CloudException.AccessDenied _) {
            // Credentials that allow nothing are an error, not a missing permission.
            var _ = list("", ListCursor.START, 1);
            return Optional.empty();
        }
    }

    private static boolean locksVersions(BlobContainerProperties container) {
        return Boolean.TRUE.equals(container.isImmutableStorageWithVersioningEnabled());
    }

    @Override
    public ObjectLockSupport objectLock() throws CloudException {
        return callIfPermitted(container.client()::getProperties)
                .map(found -> locksVersions(found) ? ObjectLockSupport.AVAILABLE : ObjectLockSupport.NOT_ENABLED)
                .orElse(ObjectLockSupport.NOT_PERMITTED);
    }

    @Override
    public boolean retain(ExactRef ref, Instant until) throws CloudException {
        String doing = container.describeOperation("locking", ref.key());
        AzureBlob blob;
        try {
            blob = reads.find(ref.ref());
        } catch (CloudException.PreconditionFailed e) {
            throw new CloudException.NotFound(e.getMessage(), e);
        }
        Optional<Instant> longer = blob.retainedUntil().filter(end -> !end.isBefore(until));
        if (longer.isPresent()
                && blob.properties().getImmutabilityPolicy().getPolicyMode() == BlobImmutabilityPolicyMode.LOCKED) {
            return false;
        }
        if (blob.properties().getVersionId() == null) {
            throw new CloudException.Refused(doing, "the container has no version-level immutability");
        }
        // Azure counts whole seconds.
        var policy = new BlobImmutabilityPolicy().setPolicyMode(BlobImmutabilityPolicyMode.LOCKED).setExpiryTime(
                longer.orElse(until).plusSeconds(1).minusNanos(1).truncatedTo(ChronoUnit.SECONDS)
                        .atOffset(ZoneOffset.UTC));
        var _ = AzureExceptions.call(doing, Effect.NONE,
                () -> blob.client().getVersionClient(blob.properties().getVersionId()).setImmutabilityPolicy(policy));
        return true;
    }

    @Override
    public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
        if (tiers.apply(ref.key()) == AzureTier.ARCHIVE) {
            // Trying the restored copy first saves two round trips for each range.
            Optional<CloudContent> copy = restores.open(ref, range);
            return copy.isPresent() ? copy.get() : reads.openIfOnline(ref, range);
        }
        try {
            return reads.open(ref, range);
        } catch (CloudException.Archived e) {
            return restores.open(ref, range).orElseThrow(() -> e);
        }
    }

    @Override
    public StoredObject stat(CloudRef ref) throws CloudException {
        return reads.describe(reads.find(ref));
    }

    @Override
    public Listing list(String prefix, ListCursor after, int limit) throws CloudException {
        return reads.listings().list(prefix, after, limit);
    }

    @Override
    public StoredObject put(CloudKey key, CloudSource source, PutCondition condition, UploadJournal journal)
            throws CloudException, IOException {
        return puts.put(key, source, tiers.apply(key), condition, journal);
    }

    @Override
    public Optional<String> undeleteAdvice(CloudKey key) throws CloudException {
        return reads.listings().softDeletedUntil(key).map(deadline -> "it is soft-deleted until at least " + deadline
                + "; recover it with: az storage blob undelete --account-name "
                + new AzureAddress(target.endpoint(), Optional.empty()).account().orElse("ACCOUNT")
                + " --container-name " + target.container() + " --name '"
                + (target.prefix() + key).replace("'", "'\\''") + "'");
    }

    @Override
    public UploadListing uploads(String prefix, ListCursor after, int limit) {
        Listing.requireLimit(limit);
        return new UploadListing(List.of(), Optional.empty());
    }

    @Override
    public void cancel(UploadId upload) {
        // Azure deletes uncommitted blocks after a week. Only a commit does so sooner, and that could replace a
        // finished blob.
    }

    @Override
    public List<Removal> delete(List<ExactRef> refs) throws CloudException {
        if (refs.size() > MAX_DELETES) {
            throw new IllegalArgumentException(refs.size() + " removals in one call; " + MAX_DELETES + " at most");
        }
        List<Optional<CloudException>> failures = AzureRemovals.forEachConcurrently(refs, ref -> {
            removals.delete(ref);
            if (tiers.apply(ref.key()) == AzureTier.ARCHIVE) {
                restores.discard(ref);
            }
        });
        return IntStream.range(0, refs.size())
                .mapToObj(i -> failures.get(i).<Removal>map(e -> new Removal.Failed(refs.get(i), e))
                        .orElseGet(() -> new Removal.Gone(refs.get(i))))
                .toList();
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
    public void expireRestores() throws CloudException {
        restores.expire();
    }

    @Override
    public void close() {
        http.close();
    }
}
