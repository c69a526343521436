package io.spillway.cloud.api.owner;

import java.io.IOException;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudSource.BytesSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;

/** The owner marker on a target with conditional writes. The first put wins, and a takeover is a compare-and-swap. */
record ConditionalMarker(CloudStore store) implements OwnerMarker {
    private static final CloudRef NEWEST = CloudRef.newest(TargetOwnership.MARKER);

    /**
     * Falls back to a locked marker that is hidden by a delete marker or foreign data, which anyone with the
     * credentials can write.
     */
    @Override
    public Optional<Owner> read() throws CloudException {
        try {
            Optional<Owner> newest = readNewest();
            return newest.isPresent() ? newest : OwnerMarker.readLockedOwner(store);
        } catch (CloudException.Refused e) {
            return Optional.of(OwnerMarker.readLockedOwner(store).orElseThrow(() -> e));
        }
    }

    /** Reads only the newest version, so that the owner notices tampering. */
    @Override
    public Optional<Owner> read(Owner expected) throws CloudException {
        return readNewest();
    }

    private Optional<Owner> readNewest() throws CloudException {
        try {
            return Optional.of(OwnerMarker.decode(store, NEWEST));
        } catch (CloudException.NotFound _) {
            return Optional.empty();
        }
    }

    @Override
    public Owner write(Owner wanted, Optional<Owner> found) throws CloudException, IOException {
        try {
            PutCondition condition = found.isPresent() ? ifOwnerUnchanged(found.get()) : PutCondition.IF_ABSENT;
            store.put(TargetOwnership.MARKER, new BytesSource(wanted.encode()), condition, new InMemoryUploadJournal());
            return wanted;
        } catch (CloudException.PreconditionFailed | CloudException.OutcomeUnknown e) {
            // Another cluster won or the response was lost, so the stored marker decides.
            return readNewest().orElseThrow(() -> e);
        }
    }

    private PutCondition ifOwnerUnchanged(Owner found) throws CloudException {
        StoredObject stored;
        try {
            stored = store.stat(NEWEST);
        } catch (CloudException.NotFound e) {
            if (OwnerMarker.readLockedOwner(store).equals(Optional.of(found))) {
                return PutCondition.IF_ABSENT;
            }
            throw e;
        }
        Owner now;
        try {
            now = OwnerMarker.decode(store, stored.ref().ref());
        } catch (CloudException.Refused e) {
            now = OwnerMarker.readLockedOwner(store).orElseThrow(() -> e);
        }
        if (!now.equals(found)) {
            throw new CloudException.PreconditionFailed("the target has just been claimed by another cluster");
        }
        return new PutCondition.IfVersion(stored);
    }
}
