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

/** A marker on a target that decides conditions: the first put wins, and a take-over names what it replaces. */
record ConditionalMarker(CloudStore store) implements OwnerMarker {
    private static final CloudRef NEWEST = CloudRef.newest(TargetOwnership.MARKER);

    /** A locked marker counts even under a delete marker or foreign bytes, which whoever has the credentials can put over it. */
    @Override
    public Optional<Owner> read() throws CloudException {
        try {
            Optional<Owner> newest = newest();
            return newest.isPresent() ? newest : OwnerMarker.locked(store);
        } catch (CloudException.Refused e) {
            return Optional.of(OwnerMarker.locked(store).orElseThrow(() -> e));
        }
    }

    /** The owner itself has to notice that its marker was tampered with. */
    @Override
    public Optional<Owner> read(Owner expected) throws CloudException {
        return newest();
    }

    private Optional<Owner> newest() throws CloudException {
        try {
            return Optional.of(OwnerMarker.decode(store, NEWEST));
        } catch (CloudException.NotFound _) {
            return Optional.empty();
        }
    }

    @Override
    public Owner write(Owner wanted, Optional<Owner> found) throws CloudException, IOException {
        try {
            PutCondition condition = found.isPresent() ? ifStill(found.get()) : PutCondition.IF_ABSENT;
            store.put(TargetOwnership.MARKER, new BytesSource(wanted.encode()), condition, new InMemoryUploadJournal());
            return wanted;
        } catch (CloudException.PreconditionFailed | CloudException.OutcomeUnknown e) {
            // A rival was faster, or no answer came: what stands there tells.
            return newest().orElseThrow(() -> e);
        }
    }

    private PutCondition ifStill(Owner found) throws CloudException {
        StoredObject stored;
        try {
            stored = store.stat(NEWEST);
        } catch (CloudException.NotFound e) {
            if (OwnerMarker.locked(store).equals(Optional.of(found))) {
                return PutCondition.IF_ABSENT;
            }
            throw e;
        }
        Owner now;
        try {
            now = OwnerMarker.decode(store, stored.ref().ref());
        } catch (CloudException.Refused e) {
            now = OwnerMarker.locked(store).orElseThrow(() -> e);
        }
        if (!now.equals(found)) {
            throw new CloudException.PreconditionFailed("the target has just been claimed by another cluster");
        }
        return new PutCondition.IfVersion(stored);
    }
}
