package io.spillway.tier.move;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cloud.api.CloudException;
import io.spillway.tier.targets.Target;

/**
 * Verifies each target's owner marker once per scan. After a takeover, this node may upload until its scan ends. That
 * only wastes space, because the marker is read again before any release.
 */
final class OwnershipCache {
    /** The names and fingerprints of the verified targets. A read counts for the scan in which it began. */
    private volatile Set<String> verifiedTargets = ConcurrentHashMap.newKeySet();

    void beginScan() {
        verifiedTargets = ConcurrentHashMap.newKeySet();
    }

    /** Verifies the target's ownership, unless that has succeeded in this scan. */
    void verify(Target target) throws CloudException {
        Set<String> known = verifiedTargets;
        if (!known.contains(cacheKey(target))) {
            target.ownership().verify();
            known.add(cacheKey(target));
        }
    }

    /** Drops the cached result, because a failed target may come back as different storage. */
    void invalidate(Target target) {
        verifiedTargets.remove(cacheKey(target));
    }

    private static String cacheKey(Target target) {
        return target.name() + " " + target.fingerprint();
    }
}
