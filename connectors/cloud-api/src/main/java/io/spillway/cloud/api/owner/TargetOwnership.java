package io.spillway.cloud.api.owner;

import java.io.IOException;
import java.util.Optional;
import java.util.UUID;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.TargetCapabilities;

/**
 * Claims a target's prefix for one cluster. Exactly one concurrent claimant wins; the others get
 * {@link CloudException.Refused}, naming the owner. The protocol uses conditional writes if available, otherwise
 * version order, and otherwise claim objects as a lock.
 */
public final class TargetOwnership {
    /** The owner marker's key, which lies outside every cluster's own prefix. */
    public static final CloudKey MARKER = new CloudKey("spillway-owner");

    private final CloudStore store;
    private final OwnerMarker marker;

    private TargetOwnership(CloudStore store, OwnerMarker marker) {
        this.store = store;
        this.marker = marker;
    }

    /** Chooses the claim protocol from the target's capabilities. */
    public static TargetOwnership of(CloudStore store) throws CloudException {
        TargetCapabilities can = store.capabilities();
        if (can.supports(PutCondition.Kind.IF_ABSENT) && can.supports(PutCondition.Kind.IF_VERSION)) {
            return new TargetOwnership(store, new ConditionalMarker(store));
        }
        return switch (can.versions()) {
            case KEPT -> new TargetOwnership(store, new EarliestMarker(store));
            case NONE -> new TargetOwnership(store, new ExclusiveMarker(store));
        };
    }

    /** Returns the current owner; empty if the target is unclaimed. */
    public Optional<Owner> owner() throws CloudException {
        return marker.read();
    }

    /** Claims an unowned target, or confirms that the cluster owns it. Returns the owner with its current epoch. */
    public Owner claim(UUID cluster) throws CloudException, IOException {
        Optional<Owner> found = marker.read();
        Owner owner = found.isPresent() ? found.get() : marker.write(new Owner(cluster, 1), found);
        if (!owner.cluster().equals(cluster)) {
            throw ownedByOtherError(owner);
        }
        return owner;
    }

    /**
     * Makes the cluster the owner whoever was it before, with a higher epoch that fences the former owner. For an
     * operator who knows that the former owner is gone.
     */
    public Owner takeOver(UUID cluster) throws CloudException, IOException {
        Optional<Owner> found = marker.read();
        Owner wanted = new Owner(cluster, found.map(Owner::epoch).orElse(0L) + 1);
        Owner owner = marker.write(wanted, found);
        if (!owner.equals(wanted)) {
            throw ownedByOtherError(owner);
        }
        return owner;
    }

    /** Makes sure that the target still belongs to this owner, and was not taken over since. */
    public void confirm(Owner expected) throws CloudException {
        Owner owner = marker.read(expected).orElseThrow(() -> new CloudException.Refused("using " + store.identity(),
                "its marker \"" + MARKER + "\" is gone; see who removed it, then run: spillway target take-over"));
        if (owner.cluster().equals(expected.cluster()) && owner.epoch() > expected.epoch()) {
            throw new CloudException.Refused("using " + store.identity(), "it belongs to cluster " + owner.cluster()
                    + " (epoch " + owner.epoch()
                    + "), of which another node has taken it over, perhaps by a restore; if"
                    + " this node is the right one, take it back: spillway target take-over NAME");
        }
        if (owner.cluster().equals(expected.cluster()) && owner.epoch() < expected.epoch()) {
            throw new CloudException.Refused("using " + store.identity(), "its marker has the earlier epoch "
                    + owner.epoch()
                    + ", as after a restore that could not read it. It may hold newer backups than were restored;"
                    + " restore again to use"
                    + " them, or give them up: spillway target take-over NAME");
        }
        if (!owner.equals(expected)) {
            throw ownedByOtherError(owner);
        }
    }

    /**
     * Confirms the owner and writes its marker again in the same epoch, which updates the metadata that the store adds
     * to it.
     */
    public void rewrite(Owner expected) throws CloudException, IOException {
        confirm(expected);
        Owner owner = marker.write(expected, Optional.of(expected));
        if (!owner.equals(expected)) {
            if (marker instanceof EarliestMarker) {
                // A take-over came between. As the newest version, our marker would hide it from confirm().
                Owner _ = marker.write(owner, Optional.of(owner));
            }
            throw ownedByOtherError(owner);
        }
    }

    private CloudException.Refused ownedByOtherError(Owner owner) {
        return new CloudException.Refused("using " + store.identity(), "it belongs to cluster " + owner.cluster()
                + " (epoch " + owner.epoch() + "); take another prefix, or, if that cluster is lost, take it over");
    }
}
