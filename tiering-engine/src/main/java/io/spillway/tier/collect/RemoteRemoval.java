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
import io.spillway.tier.target.Target;

/** Removes what notes stand for from their target, and nothing else. It is made for one pass and one thread. */
final class RemoteRemoval {
    /** Versions whose twins are remembered. */
    private static final int MOST_KNOWN = 20_000;

    private final Target target;
    private final Failpoints failpoints;
    private final Instant old;
    /**
     * Versions that have the same mark, by each of them. Whoever writes a key often leaves many notes of it, and each version is
     * asked for its mark once in a pass.
     */
    private final Map<ExactRef, List<ExactRef>> twins = new HashMap<>();

    /** @param old what was begun before this time is not on its way any more */
    RemoteRemoval(Target target, Failpoints failpoints, Instant old) {
        this.target = target;
        this.failpoints = failpoints;
        this.old = old;
    }

    /**
     * Removes what a note of an object names. The note of a backup of its own container is written when that goes, so that
     * nobody makes or prunes another, and a crash may have left others beside it: then all of that container go.
     */
    boolean object(ContainerRef container, RemoteObject remote) throws CloudException {
        Optional<String> backups = BackupKeys.folderOf(target.exact(remote).key(), container);
        return backups.isPresent() ? backups(backups.get()) : exactly(remote);
    }

    private boolean backups(String folder) throws CloudException {
        boolean found = cancelUploads(folder, open -> BackupName.of(open.upload().key()).isPresent());
        Optional<ListCursor> at = Optional.of(ListCursor.START);
        while (at.isPresent()) {
            Listing page = target.store().list(folder, at.get(), CloudRemover.MAX_DELETES);
            List<ExactRef> some = page.items().stream().filter(item -> BackupName.of(item.key()).isPresent())
                    .map(RemoteRemoval::exact).toList();
            if (!some.isEmpty()) {
                target.ownership().prove();
                delete(some);
                found = true;
            }
            at = page.next();
        }
        return found;
    }

    private static ExactRef exact(Listing.Item item) {
        return switch (item) {
            case Listing.Stored stored -> stored.ref();
            case Listing.Marker marker -> marker.ref();
        };
    }

    /** Removes exactly this object; another one that stands under its key is left alone, for it is not what we wrote. */
    private boolean exactly(RemoteObject remote) throws CloudException {
        ExactRef exact = target.exact(remote);
        try {
            delete(NativeName.is(exact.key()) ? withTwins(exact) : List.of(exact));
        } catch (CloudException.PreconditionFailed e) {
            throw new CloudException.Refused("object " + remote.key() + " is not removed",
                    "another program has written a different object under its key; move it away by hand", e);
        }
        return true;
    }

    /** A repeated request may have brought the object twice under its own name. Both have the same mark. */
    private List<ExactRef> withTwins(ExactRef exact) throws CloudException {
        List<ExactRef> known = twins.get(exact);
        if (known != null) {
            return known;
        }
        List<ExactRef> versions = target.versions(exact.key());
        if (versions.size() < 2) {
            return List.of(exact);
        }
        if (twins.size() > MOST_KNOWN) {
            twins.clear();
        }
        target.marked(versions).stream().collect(Collectors.groupingBy(StoredObject::mark)).values().stream()
                .map(RemoteRemoval::some)
                .forEach(same -> same.forEach(ref -> twins.put(ref, same)));
        return twins.getOrDefault(exact, List.of(exact));
    }

    private static List<ExactRef> some(List<StoredObject> marked) {
        return marked.stream().map(StoredObject::ref).limit(CloudRemover.MAX_DELETES).toList();
    }

    /**
     * Removes what an attempt has left: its unfinished uploads, and every version under its key. Where the key is an object's
     * own name, others write to it as well. Then only versions with the attempt's mark go, and uploads that are its own or
     * given up long ago.
     */
    boolean attempt(RemoteAttempt attempt) throws CloudException {
        CloudKey key = target.cloudKey(attempt.remoteKey());
        boolean isNative = NativeName.is(key);
        boolean found = cancelUploads(key.value(), open -> open.upload().key().equals(key) && (!isNative
                || attempt.uploadId().equals(Optional.of(open.upload().id())) || open.begun().isBefore(old)));
        List<ExactRef> versions = isNative ? some(target.marked(key, attempt.mark().orElseThrow())) : versions(key);
        if (!versions.isEmpty()) {
            delete(versions);
        }
        return found || !versions.isEmpty();
    }

    private List<ExactRef> versions(CloudKey key) throws CloudException {
        return target.store().list(key.value(), ListCursor.START, CloudRemover.MAX_DELETES).items().stream()
                .filter(item -> item.key().equals(key)).map(RemoteRemoval::exact).toList();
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
