package io.spillway.tiering.targets.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.owner.Owner;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.backup.BackupKeys;
import io.spillway.tier.encryption.EncryptionKeys;
import io.spillway.tier.targets.Compression;
import io.spillway.tier.targets.Target;
import io.spillway.tiering.TierException;
import io.spillway.tiering.targets.OpenTargets;
import io.spillway.tiering.targets.TargetProviders;
import io.spillway.tiering.targets.TargetRequest;

/**
 * Recognises a target by what it holds, since one bucket can have several addresses. All markers of a cluster read
 * alike, so the marker's own version and the stored objects tell two targets apart. It only reads.
 */
record TargetRecognizer(TargetRecords records, OpenTargets open, TargetReferences use, ClusterId cluster) {
    private static final int PAGE_SIZE = 1000;

    /**
     * Returns the fingerprint of the target that stands at a place.
     *
     * @param there opened by its address alone
     * @param moved the target's record, if that has another endpoint
     * @throws TierException if it is another target, or not the one that has moved
     */
    String identify(String name, Map<String, String> place, CloudStore there, Optional<TargetRecord> moved)
            throws TierException, CloudException, ObjectStoreException {
        Optional<Owner> owner = TargetOwnership.of(there).owner();
        if (moved.isPresent() && owner.filter(
                found -> TargetRequest.isReadOnly(moved.get().settings()) || found.cluster().equals(cluster.value()))
                .isEmpty()) {
            throw notThere(name, "its ownership marker is");
        }
        if (owner.isEmpty()) {
            return there.identity().fingerprint();
        }
        // Pointers may exist without a target record, after a restore without the master key.
        List<RemoteObject> sample = use.sample(name);
        for (RemoteObject object : sample) {
            String fingerprint = TargetRecords.members(object.fingerprint())
                    .get(TargetRecords.members(object.target()).indexOf(name));
            if (holds(new Target(name, name, TargetProviders.pinned(there, fingerprint), () -> {}, EncryptionKeys.NONE,
                    Compression.off()), object)) {
                if (!object.target().equals(name)) {
                    // The other mirror has the same object.
                    requireNoOtherName(name, place, there);
                }
                return fingerprint;
            }
        }
        if (moved.isPresent() && !sample.isEmpty()) {
            throw notThere(name, "its objects, with their version IDs and ETags, are");
        }
        requireNoOtherName(name, place, there);
        return moved.map(TargetRecord::fingerprint).orElse(there.identity().fingerprint());
    }

    private void requireNoOtherName(String name, Map<String, String> place, CloudStore there)
            throws TierException, CloudException {
        Optional<String> twin = findAlias(name, place, there);
        if (twin.isPresent()) {
            throw new TierException("this place is target " + twin.get()
                    + " already; to change its address, add it again under that name");
        }
    }

    private static TierException notThere(String name, String what) {
        return new TierException("target " + name + " was not changed: " + what
                + " not at the new endpoint, and a target's location cannot change;"
                + " correct --endpoint, or add a new target and evacuate this one").forOption("endpoint");
    }

    private static boolean holds(Target target, RemoteObject object) throws CloudException {
        Optional<RemoteObject> own = target.resolve(object).filter(found -> found.bucket().equals(target.bucket())
                && found.key().startsWith(target.store().identity().prefix()));
        // A listing, since a service may reject the version ID of another one as malformed.
        return own.isPresent() && target.versions(target.exactRef(own.get()).key())
                .contains(target.exactRef(own.get()));
    }

    /**
     * Finds another target at the same place.
     *
     * @throws TierException if one that may be there does not answer
     */
    Optional<String> findAlias(String name, Map<String, String> place, CloudStore there)
            throws TierException, CloudException {
        for (TargetRecord other : records.list()) {
            if (!other.name().equals(name) && TargetProviders.haveSameBucket(other.settings(), place)) {
                // Read the traits before and after, because a concurrent backup may change them.
                List<String> before = traits(there);
                List<String> theirs;
                try {
                    theirs = traits(open.forProbe(other.name()).orElseThrow());
                } catch (CloudException e) {
                    throw new TierException("target " + other.name()
                            + " has the same bucket and prefix, and may be the same place, but does not answer: "
                            + e.getMessage() + ". If its address has changed, add it again under its own name first",
                            e);
                }
                if (!theirs.isEmpty() && (theirs.equals(before) || theirs.equals(traits(there)))) {
                    return Optional.of(other.name());
                }
            }
        }
        return Optional.empty();
    }

    /** When the marker was written, and the names of the namespace's backups, which differ between any two targets. */
    private List<String> traits(CloudStore store) throws CloudException {
        List<String> traits = new ArrayList<>();
        for (String prefix : List.of(TargetOwnership.MARKER.value(), BackupKeys.namespaceFolder(cluster))) {
            for (Listing.Item item : store.list(prefix, ListCursor.START, PAGE_SIZE).items()) {
                if (item instanceof Listing.Stored stored) {
                    traits.add(stored.key() + " " + stored.modified());
                }
            }
        }
        return traits;
    }
}
