package io.spillway.tier.collect;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.UploadListing;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.transition.GarbageNote.RemoteAttempt;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.backup.BackupKeys;
import io.spillway.tier.backup.BackupName;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.fault.Step;
import io.spillway.tier.pack.NativeName;
import io.spillway.tier.targets.Target;

/** Deletes exactly the objects that garbage notes name from one target. An instance serves one pass on one thread. */
final class RemoteRemoval {
    private static final int MAX_CACHED_VERSIONS = 20_000;

    private final Target target;
    private final Failpoints failpoints;
    private final Instant staleUploadCutoff;
    /**
     * Maps each version to those with the same mark. A frequently written key has many notes, and this reads each mark
     * only once per pass.
     */
    private final Map<ExactRef, List<ExactRef>> duplicates = new HashMap<>();

    /** @param staleUploadCutoff uploads begun before this time are abandoned */
    RemoteRemoval(Target target, Failpoints failpoints, Instant staleUploadCutoff) {
        this.target = target;
        this.failpoints = failpoints;
        this.staleUploadCutoff = staleUploadCutoff;
    }

    /**
     * Deletes a note's object. A note of the container's own backup means that the container was deleted, so all its
     * backups are deleted, including any left by a crash.
     */
    boolean removeObject(ContainerRef container, RemoteObject remote) throws CloudException {
        Optional<String> backups = BackupKeys.folderOf(target.exactRef(remote).key(), container);
        return backups.isPresent() ? removeBackups(backups.get()) : removeExactVersion(remote);
    }

    private boolean removeBackups(String folder) throws CloudException {
        boolean found = cancelUploads(folder, open -> BackupName.of(open.upload().key()).isPresent());
        Optional<ListCursor> at = Optional.of(ListCursor.START);
        while (at.isPresent()) {
            Listing page = target.store().list(folder, at.get(), CloudRemover.MAX_DELETES);
            List<ExactRef> some = page.items().stream().filter(item -> BackupName.of(item.key()).isPresent())
                    .map(RemoteRemoval::toExactRef).toList();
            if (!some.isEmpty()) {
                target.ownership().verify();
                delete(some);
                found = true;
            }
            at = page.next();
        }
        return found;
    }

    private static ExactRef toExactRef(Listing.Item item) {
        return switch (item) {
            case Listing.Stored stored -> stored.ref();
            case Listing.Marker marker -> marker.ref();
        };
    }

    /**
     * Deletes exactly this object. A different object under its key is left alone, because Spillway did not write it.
     */
    private boolean removeExactVersion(RemoteObject remote) throws CloudException {
        ExactRef exact = target.exactRef(remote);
        try {
            delete(NativeName.isNative(exact.key()) ? withDuplicates(exact) : List.of(exact));
        } catch (CloudException.PreconditionFailed e) {
            throw new CloudException.Refused("object " + remote.key() + " is not removed",
                    "another program has written a different object under its key; move it away by hand", e);
        }
        return true;
    }

    /** Returns the version and its duplicates with the same mark, which a retried native upload can create. */
    private List<ExactRef> withDuplicates(ExactRef exact) throws CloudException {
        List<ExactRef> known = duplicates.get(exact);
        if (known != null) {
            return known;
        }
        List<ExactRef> versions = target.versions(exact.key());
        if (versions.size() < 2) {
            return List.of(exact);
        }
        if (duplicates.size() > MAX_CACHED_VERSIONS) {
            duplicates.clear();
        }
        target.markedVersions(versions).stream().collect(Collectors.groupingBy(StoredObject::mark)).values().stream()
                .map(RemoteRemoval::toDeleteBatch)
                .forEach(same -> same.forEach(ref -> duplicates.put(ref, same)));
        return duplicates.getOrDefault(exact, List.of(exact));
    }

    private static List<ExactRef> toDeleteBatch(List<StoredObject> marked) {
        return marked.stream().map(StoredObject::ref).limit(CloudRemover.MAX_DELETES).toList();
    }

    /**
     * Deletes an attempt's unfinished uploads and all versions of its key. Other writers share native keys, so there it
     * deletes only versions with the attempt's mark, and its own or long-abandoned uploads.
     */
    boolean removeAttempt(RemoteAttempt attempt) throws CloudException {
        CloudKey key = target.cloudKey(attempt.remoteKey());
        boolean isNative = NativeName.isNative(key);
        boolean found = cancelUploads(key.value(), open -> open.upload().key().equals(key) && (!isNative
                || attempt.uploadId().equals(Optional.of(open.upload().id())) || open.begun()
                        .isBefore(staleUploadCutoff)));
        List<ExactRef> versions = isNative
                ? toDeleteBatch(target.markedVersions(key, attempt.mark().orElseThrow()))
                : listVersions(key);
        if (!versions.isEmpty()) {
            delete(versions);
        }
        return found || !versions.isEmpty();
    }

    private List<ExactRef> listVersions(CloudKey key) throws CloudException {
        return target.store().list(key.value(), ListCursor.START, CloudRemover.MAX_DELETES).items().stream()
                .filter(item -> item.key().equals(key)).map(RemoteRemoval::toExactRef).toList();
    }

    private boolean cancelUploads(String prefix, Predicate<UploadListing.Open> wanted) throws CloudException {
        boolean found = false;
        for (UploadListing.Open open : target.openUploads(prefix)) {
            if (wanted.test(open)) {
                failpoints.before(Step.REMOVE);
                target.store().cancel(open.upload());
                failpoints.after(Step.REMOVE);
                found = true;
            }
        }
        return found;
    }

    private void delete(List<ExactRef> refs) throws CloudException {
        failpoints.before(Step.REMOVE);
        for (Removal removal : target.store().delete(refs)) {
            if (removal instanceof Removal.Failed(ExactRef _, CloudException reason)) {
                throw reason;
            }
        }
        failpoints.after(Step.REMOVE);
    }
}
