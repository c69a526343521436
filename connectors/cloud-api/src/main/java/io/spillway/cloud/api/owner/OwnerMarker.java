package io.spillway.cloud.api.owner;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRemover;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.TargetCapabilities;

/** Reads and writes a target's owner marker, so that only one of several concurrent claimants wins. */
sealed interface OwnerMarker permits ConditionalMarker, EarliestMarker, ExclusiveMarker {
    /** A valid marker has under 100 bytes, so longer objects need not be read in full. */
    int MAX_MARKER_BYTES = 4096;

    Optional<Owner> read() throws CloudException;

    /** Reads the owner, more cheaply if it is still the expected one. */
    default Optional<Owner> read(Owner expected) throws CloudException {
        return read();
    }

    /** Tries to replace the owner that was found, and returns the actual owner afterwards. */
    Owner write(Owner wanted, Optional<Owner> found) throws CloudException, IOException;

    static Owner decode(CloudReader store, CloudRef ref) throws CloudException {
        try (CloudContent content = store.open(ref, ReadRange.WHOLE)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(MAX_MARKER_BYTES, content.length()));
            int read = 0;
            while (bytes.hasRemaining() && read >= 0) {
                read = content.read(bytes);
            }
            return Owner.decode(Arrays.copyOf(bytes.array(), bytes.position()))
                    .orElseThrow(() -> new CloudException.Refused("reading the owner of the target",
                            "\"" + ref.key()
                                    + "\" is not a marker that this version of Spillway can read; a newer one may"
                                    + " have written it"));
        }
    }

    /** The newest version of the marker that is under object lock. */
    static Optional<Owner> readLockedOwner(CloudStore store) throws CloudException {
        TargetCapabilities can = store.capabilities();
        if (can.versions() == TargetCapabilities.Versions.KEPT
                || can.locks() == TargetCapabilities.Locks.OUTLIVE_THEIR_KEY) {
            for (Listing.Item item : store.listAll(TargetOwnership.MARKER.value(), CloudRemover.MAX_DELETES)) {
                if (item instanceof Listing.Stored stored && stored.key().equals(TargetOwnership.MARKER)
                        && store.recorded(stored.ref().ref()).lockedUntil().isPresent()) {
                    try {
                        return Optional.of(decode(store, stored.ref().ref()));
                    } catch (CloudException.Refused _) {
                        // Whoever has the credentials can lock foreign bytes too.
                    }
                }
            }
        }
        return Optional.empty();
    }
}
