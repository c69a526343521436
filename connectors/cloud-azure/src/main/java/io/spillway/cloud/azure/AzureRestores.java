package io.spillway.cloud.azure;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

import com.azure.core.http.HttpMethod;
import com.azure.core.util.Context;
import com.azure.storage.blob.BlobClient;
import com.azure.storage.blob.models.AccessTier;
import com.azure.storage.blob.models.BlobProperties;
import com.azure.storage.blob.models.CopyStatusType;
import com.azure.storage.blob.models.RehydratePriority;
import com.azure.storage.blob.specialized.BlobClientBase;
import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.CloudArchive.Readable;
import io.spillway.cloud.api.CloudArchive.Speed;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover;
import io.spillway.cloud.api.Generation;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.RunningChecksum;
import io.spillway.cloud.azure.AzureExceptions.Effect;

/**
 * Rehydrates an archived blob into a temporary Hot copy. Changing the blob's own tier would be billed as an early
 * deletion, and would start its 180 days again. The copy's metadata holds its days, so any node, or a restored one, can
 * expire it.
 */
record AzureRestores(AzureContainer container, AzureReads reads, AzureRemovals removals) {
    static final String FOLDER = ".rehydrated/";
    private static final String RESTORE_DAYS_METADATA = "spillwaydays";

    /** Derives the rehydrated copy's key from the exact generation, so that it never serves other bytes. */
    private static CloudRef rehydratedRef(CloudKey key, String etag) {
        byte[] name = (key + "\n" + etag).getBytes(StandardCharsets.UTF_8);
        RunningChecksum digest = RunningChecksum.of(Checksum.Algorithm.SHA256);
        digest.update(name, 0, name.length);
        return CloudRef.newest(new CloudKey(FOLDER + digest.hex()));
    }

    private Optional<AzureBlob> find(CloudRef copy) throws CloudException {
        try {
            return Optional.of(reads.find(copy));
        } catch (CloudException.NotFound _) {
            return Optional.empty();
        }
    }

    /** Opens a range of a blob's restored copy, or returns empty if no finished copy has the range. */
    Optional<CloudContent> open(CloudRef ref, ReadRange range) throws CloudException {
        String etag = ref.generation() instanceof Generation.Tagged tagged ? tagged.etag() : reads.find(ref).etag();
        try {
            CloudRef copy = rehydratedRef(ref.key(), etag);
            // Azure would bill the refused read of a pending copy.
            return reads.find(copy).isArchived() ? Optional.empty() : Optional.of(reads.open(copy, range));
        } catch (CloudException.NotFound | CloudException.Archived | CloudException.Corrupt _) {
            return Optional.empty();
        }
    }

    Readable readable(ExactRef ref) throws CloudException {
        AzureBlob blob = reads.find(ref.ref());
        if (!blob.isArchived()) {
            return new Readable.Always();
        }
        return find(rehydratedRef(ref.key(), blob.etag())).map(AzureRestores::state)
                .orElseGet(() -> blob.properties().getArchiveStatus() == null
                        ? new Readable.Archived()
                        : new Readable.Soon());
    }

    /** A copy that has failed or ended counts as none. */
    private static Readable state(AzureBlob copy) {
        BlobProperties properties = copy.properties();
        if (properties.getArchiveStatus() != null || properties.getCopyStatus() == CopyStatusType.PENDING) {
            return new Readable.Soon();
        }
        // A day more, since it is not documented which of these times the end of a rehydration sets.
        Instant end = Stream
                .of(properties.getLastModified(), properties.getAccessTierChangeTime(),
                        properties.getCopyCompletionTime())
                .filter(Objects::nonNull).map(OffsetDateTime::toInstant).max(Comparator.naturalOrder()).orElseThrow()
                .plus(Duration.ofDays(1 + copy.metadata(RESTORE_DAYS_METADATA)
                        .filter(days -> days.matches("[0-9]{1,10}"))
                        .map(Long::parseLong).orElse(0L)));
        return isUsable(copy) && end.isAfter(copy.serverTime()) ? new Readable.Until(end) : new Readable.Archived();
    }

    /** Only the service sets the copy status, and an upload to the name removes it. */
    private static boolean isUsable(AzureBlob copy) {
        return !copy.isArchived() && copy.properties().getCopyStatus() == CopyStatusType.SUCCESS;
    }

    void restore(ExactRef ref, int days, Speed speed) throws CloudException {
        AzureBlob blob = reads.find(ref.ref());
        String doing = container.describeOperation("rehydrating", ref.key());
        if (!blob.isArchived()) {
            // An administrator may have changed its tier.
            return;
        }
        CloudRef name = rehydratedRef(ref.key(), blob.etag());
        BlobClient client = container.blob(name.key());
        RehydratePriority priority = speed == Speed.EXPEDITED ? RehydratePriority.HIGH : RehydratePriority.STANDARD;
        Optional<AzureBlob> copy = find(name);
        if (copy.isPresent() && state(copy.get()) instanceof Readable.Soon) {
            if (speed == Speed.EXPEDITED) {
                var _ = AzureExceptions.call(doing, Effect.NONE,
                        () -> client.setAccessTierWithResponse(AccessTier.HOT, priority, null, null, Context.NONE));
            }
        } else if (copy.isPresent() && isUsable(copy.get())) {
            extend(doing, copy.get(), days);
        } else if (blob.properties().getArchiveStatus() == null) {
            if (copy.isPresent()) {
                removals.delete(copy.get());
            }
            try {
                startCopy(doing, blob, client, days,
                        Map.of("If-None-Match", "*", "x-ms-rehydrate-priority", priority.toString()));
            } catch (CloudException.PreconditionFailed | CloudException.Refused e) {
                // Another node, or an attempt whose answer was lost, may have begun it.
                var _ = find(name).orElseThrow(() -> e);
            }
        }
    }

    private void extend(String doing, AzureBlob copy, int days) throws CloudException {
        if (copy.lockedUntil().isEmpty()) {
            var _ = AzureExceptions.call(doing, Effect.NONE, () -> copy.client()
                    .setMetadataWithResponse(Map.of(RESTORE_DAYS_METADATA, Integer.toString(days)), null, null,
                            Context.NONE));
            removals.deleteReplaced(reads.find(CloudRef.newest(copy.key())));
        } else if (!(state(copy) instanceof Readable.Until(Instant end)
                && end.isAfter(copy.serverTime().plus(Duration.ofDays(days))))) {
            // A container's default policy freezes the metadata for good, but allows a new version.
            startCopy(doing, copy, copy.client(), days, Map.of());
        }
    }

    private void startCopy(String doing, AzureBlob source, BlobClientBase to, int days, Map<String, String> more)
            throws CloudException {
        Map<String, String> headers = new HashMap<>(more);
        headers.putAll(Map.of("x-ms-copy-source", source.client().getBlobUrl(), "x-ms-source-if-match",
                AzureContainer.quoted(source.etag()),
                "x-ms-access-tier", AzureTier.HOT.toString(), "x-ms-meta-" + RESTORE_DAYS_METADATA,
                Integer.toString(days)));
        AzureExceptions
                .call(doing, Effect.NONE, () -> container.send(HttpMethod.PUT, to.getBlobUrl(), headers, Context.NONE))
                .close();
    }

    /** Deletes the copy of a blob that is deleted. */
    void discard(ExactRef ref) throws CloudException {
        Optional<AzureBlob> copy = ref.generation() instanceof Generation.Tagged(String etag)
                ? find(rehydratedRef(ref.key(), etag))
                : Optional.empty();
        if (copy.isPresent() && !copy.get().isLocked()) {
            removals.delete(copy.get());
        }
    }

    void expire() throws CloudException {
        Optional<CloudException> first = Optional.empty();
        Optional<ListCursor> at = Optional.of(ListCursor.START);
        while (at.isPresent()) {
            Listing page = reads.listings().list(FOLDER, at.get(), CloudRemover.MAX_DELETES);
            for (Optional<CloudException> failure : AzureRemovals.forEachConcurrently(page.items(), this::expire)) {
                // A copy that has just been extended has another entity tag.
                if (failure.isPresent() && !(failure.get() instanceof CloudException.PreconditionFailed)) {
                    first = first.or(() -> failure);
                }
            }
            at = page.next();
        }
        if (first.isPresent()) {
            throw first.get();
        }
    }

    private void expire(Listing.Item item) throws CloudException {
        Optional<AzureBlob> copy = item instanceof Listing.Stored stored ? find(stored.ref().ref()) : Optional.empty();
        if (copy.isPresent() && state(copy.get()) instanceof Readable.Archived && !copy.get().isLocked()) {
            removals.deleteReplaced(copy.get());
            removals.delete(copy.get());
        }
    }
}
