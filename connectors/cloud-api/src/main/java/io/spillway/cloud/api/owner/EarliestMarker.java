package io.spillway.cloud.api.owner;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudSource.BytesSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;

/**
 * The owner marker on a versioned target without conditional writes. Each claimant writes and then lists all versions:
 * the highest epoch wins, and within it the earliest write. A later writer always sees the earlier one, so at most one
 * considers itself the owner.
 */
record EarliestMarker(CloudStore store) implements OwnerMarker {
    private static final int PAGE_SIZE = 1000;

    @Override
    public Optional<Owner> read() throws CloudException {
        Optional<Owner> best = Optional.empty();
        for (Listing.Item item : store.listAll(TargetOwnership.MARKER.value(), PAGE_SIZE)) {
            try {
                best = pickWinner(best, item);
            } catch (CloudException.Refused e) {
                // Foreign bytes, which whoever has the credentials can write, must not hide a locked marker.
                if (OwnerMarker.readLockedOwner(store).isEmpty()) {
                    throw e;
                }
            }
        }
        return best;
    }

    /**
     * Skips the listing while the known owner's marker is the newest version, because a takeover would be newer. This
     * assumes that no write of the original claim is delayed until after an operator's takeover.
     */
    @Override
    public Optional<Owner> read(Owner expected) throws CloudException {
        try {
            Owner newest = OwnerMarker.decode(store, CloudRef.newest(TargetOwnership.MARKER));
            return newest.equals(expected) ? Optional.of(newest) : read();
        } catch (CloudException.NotFound _) {
            // The marker was deleted or hidden, so check all versions.
            return read();
        }
    }

    /** Versions are listed newest first, so among equal epochs the last one seen wins. */
    private Optional<Owner> pickWinner(Optional<Owner> best, Listing.Item item) throws CloudException {
        return switch (item) {
            case Listing.Stored stored when stored.key().equals(TargetOwnership.MARKER) -> {
                Owner owner = OwnerMarker.decode(store, stored.ref().ref());
                yield best.isPresent() && best.get().epoch() > owner.epoch() ? best : Optional.of(owner);
            }
            case Listing.Stored _,Listing.Marker _ -> best;
        };
    }

    @Override
    public Owner write(Owner wanted, Optional<Owner> found) throws CloudException, IOException {
        try {
            store.put(TargetOwnership.MARKER, new BytesSource(wanted.encode()), PutCondition.ALWAYS,
                    new InMemoryUploadJournal());
        } catch (CloudException.OutcomeUnknown e) {
            return read().orElseThrow(() -> e);
        }
        return read().orElseThrow(() -> new CloudException.Unavailable(
                "the target does not show the marker that it has just taken in", Duration.ofMinutes(1)));
    }
}
