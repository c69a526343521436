package io.spillway.tier.proof;

import java.time.InstantSource;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.Former;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.Targets;

/** Verifies that an object's previous location in a target is intact, before metadata points back to it. */
public record PreviousLocationCheck(RemoteObjects objects, Targets targets, InstantSource clock) {
    public boolean isIntact(ContainerRef container, Former former) throws ObjectStoreException {
        Optional<RemoteObjects.Held> held = objects.find(container, former.pack());
        // Use the pack's current target, because a mirror may have been evacuated since.
        Optional<Target> target = held.flatMap(found -> targets.find(found.object().target())
                .filter(there -> there.fingerprint().equals(found.object().fingerprint())));
        if (target.isEmpty()) {
            return false;
        }
        try {
            Evidence _ = RemoteVerifier.reverify(target.get(), held.get().object(), held.get().first(),
                    clock.instant());
            RemoteVerifier.requireLastByte(target.get(), target.get().exactRef(held.get().object()),
                    held.get().object().length());
            return true;
        } catch (CloudException _) {
            return false;
        }
    }
}
