package io.spillway.cloud.azure;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Gatherers;

import com.azure.core.util.Context;
import com.azure.storage.blob.models.BlobItem;
import com.azure.storage.blob.models.BlobRequestConditions;
import com.azure.storage.blob.specialized.BlobClientBase;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.Generation;
import io.spillway.cloud.api.probe.TargetProbe;
import io.spillway.cloud.azure.AzureExceptions.Effect;

/** Deletes blobs, and the versions that an account with versioning would keep on the bill. */
record AzureRemovals(AzureContainer container, AzureReads reads) {
    /** The connection pool reserves this many connections besides its transfer lanes. */
    private static final int MAX_CONCURRENT_REQUESTS = 32;

    /** Succeeds if the blob is absent. */
    void delete(ExactRef ref) throws CloudException {
        String doing = container.describeOperation("deleting", ref.key());
        if (!(ref.generation() instanceof Generation.Tagged)) {
            throw new CloudException.Refused(doing, "blobs are named by entity tag");
        }
        try {
            // An earlier attempt may have got no further than to make it a previous version.
            delete(reads.find(ref.ref()));
        } catch (CloudException.NotFound _) {
            // The blob is already deleted.
        }
    }

    void delete(AzureBlob blob) throws CloudException {
        // The probe must see the service itself refuse.
        if (blob.isLocked() && !TargetProbe.isInClassOfPacks(blob.key())) {
            throw new CloudException.AccessDenied(container.describeOperation("deleting", blob.key()) + ": the blob is "
                    + blob.retainedUntil().filter(blob.serverTime()::isBefore).map(until -> "locked until " + until)
                            .orElse("under a legal hold"));
        }
        if (blob.client().getVersionId() == null) {
            sendDelete(blob.key(), blob.client(), new BlobRequestConditions()
                    .setIfMatch(AzureContainer.quoted(blob.etag())));
        }
        if (blob.properties().getVersionId() != null) {
            deleteVersion(blob.key(), blob.properties().getVersionId());
            return;
        }
        // A blob from before versioning was enabled gets a version by its deletion, and only a listing shows that.
        for (BlobItem version : reads.listings().previousVersions(blob.key())) {
            if (AzureListings.etag(version).equals(blob.etag())) {
                deleteVersion(blob.key(), version.getVersionId());
            }
        }
    }

    /** Deletes the older versions of a blob, except those that were locked. */
    void deleteReplaced(AzureBlob blob) throws CloudException {
        String newest = blob.properties().getVersionId();
        if (newest != null) {
            for (BlobItem version : reads.listings().previousVersions(blob.key())) {
                if (version.getVersionId().compareTo(newest) < 0 && !AzureListings.wasLocked(version)) {
                    deleteVersion(blob.key(), version.getVersionId());
                }
            }
        }
    }

    private void deleteVersion(CloudKey key, String version) throws CloudException {
        sendDelete(key, container.blob(key).getVersionClient(version), new BlobRequestConditions());
    }

    private void sendDelete(CloudKey key, BlobClientBase blob, BlobRequestConditions conditions) throws CloudException {
        try {
            var _ = AzureExceptions.call(container.describeOperation("deleting", key), Effect.VISIBLE,
                    () -> blob.deleteWithResponse(null, conditions, null, Context.NONE));
        } catch (CloudException.NotFound _) {
            // The answer to the first attempt was lost.
        }
    }

    interface Step<T> {
        void process(T item) throws CloudException;
    }

    /**
     * Processes the items concurrently, and returns their failures in order. An outage fails all remaining items at
     * once.
     */
    static <T> List<Optional<CloudException>> forEachConcurrently(List<T> items, Step<T> step) {
        var outage = new AtomicReference<Optional<CloudException>>(Optional.empty());
        return items.stream()
                .gather(Gatherers.<T, Optional<CloudException>>mapConcurrent(MAX_CONCURRENT_REQUESTS,
                        item -> outage.get().or(() -> {
                            try {
                                step.process(item);
                                return Optional.empty();
                            } catch (CloudException e) {
                                if (e instanceof CloudException.Unavailable
                                        || e instanceof CloudException.OutcomeUnknown) {
                                    outage.set(Optional.of(e));
                                }
                                return Optional.of(e);
                            }
                        })))
                .toList();
    }
}
