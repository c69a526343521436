package io.spillway.tier.backup;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.tier.targets.Target;

/** Remembers old backups that a target has locked, so that their deletion is not retried before the lock expires. */
final class LockedBackups {
    /** This covers years of a few locked backups a day. Deletions beyond it are simply retried. */
    private static final int MAX_ENTRIES = 20_000;

    private final InstantSource time;
    private final Map<ExactRef, Instant> lockExpiries = new ConcurrentHashMap<>();

    LockedBackups(InstantSource time) {
        this.time = time;
    }

    List<ExactRef> filterUnlocked(List<ExactRef> copies) {
        Instant now = time.instant();
        lockExpiries.values().removeIf(now::isAfter);
        return copies.stream().filter(copy -> !lockExpiries.containsKey(copy)).toList();
    }

    /** Returns whether a retention lock caused this refusal, and remembers the lock. */
    boolean recordIfLocked(Target target, Removal.Failed refusal) throws CloudException {
        if (!(refusal.reason() instanceof CloudException.AccessDenied
                || refusal.reason() instanceof CloudException.Refused)) {
            return false;
        }
        Optional<Instant> until = target.store().recorded(refusal.ref().ref()).lockedUntil()
                .filter(end -> end.isAfter(time.instant()) && !end.equals(Instant.MAX));
        until.filter(_ -> lockExpiries.size() < MAX_ENTRIES).ifPresent(end -> lockExpiries.put(refusal.ref(), end));
        return until.isPresent();
    }
}
