package io.spillway.tier.move;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cloud.api.CloudException;
import io.spillway.tier.target.Target;

/**
 * Reads the owner's marker of each target once in a pass over the open work. A node whose target is taken over goes on sending
 * there until its pass ends. That costs nothing but room: the marker is read again before any local bytes go.
 */
final class MarkerReads {
    /** Names and fingerprints: as many as there are targets. A read that is under way counts for the pass in which it began. */
    private volatile Set<String> ours = ConcurrentHashMap.newKeySet();

    void passBegins() {
        ours = ConcurrentHashMap.newKeySet();
    }

    /** As {@link io.spillway.tier.target.OwnershipProof#prove}, unless that has succeeded in this pass. */
    void prove(Target target) throws CloudException {
        Set<String> known = ours;
        if (!known.contains(subject(target))) {
            target.ownership().prove();
            known.add(subject(target));
        }
    }

    /** A target that has failed may be another one when it answers again. */
    void forget(Target target) {
        ours.remove(subject(target));
    }

    private static String subject(Target target) {
        return target.name() + " " + target.fingerprint();
    }
}
