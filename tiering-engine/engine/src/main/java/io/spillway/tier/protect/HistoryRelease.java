package io.spillway.tier.protect;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.history.ProtectionQueue;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.policy.Protection;
import io.spillway.tier.targets.Target;

/**
 * Releases the local bytes of versions that only a bucket's history keeps. It plans moves to the target that already
 * has them, which upload nothing.
 */
final class HistoryRelease {
    /** Each release takes a backup of its own. */
    private static final Duration RELEASE_EVERY = Duration.ofMinutes(10);

    private final ProtectionPorts ports;
    private final ContainerRef bucket;
    private Instant lastReleaseAt = Instant.EPOCH;

    HistoryRelease(ProtectionPorts ports, ContainerRef bucket) {
        this.ports = ports;
        this.bucket = bucket;
    }

    void plan(Target target, Protection wanted) throws ObjectStoreException {
        Instant now = ports.clock().instant();
        // Clients' writes need the space more than a rollback needs the speed.
        boolean urgent = ports.pool().isNearlyFull();
        if (!wanted.history().isPositive()
                || (!urgent && Duration.between(lastReleaseAt, now).abs().compareTo(RELEASE_EVERY) < 0)) {
            return;
        }
        var cause = new Cause.ByRequest(Cause.ByRequest.HISTORY, now.truncatedTo(ChronoUnit.HOURS));
        // Wait at least a minute, because a batch collects versions for that long.
        Instant before = urgent ? now : now.minus(Collections.max(List.of(wanted.keepLocal(), Duration.ofMinutes(1))));
        for (int versions = 0; versions < ProtectedBucket.MAX_PLANNED;) {
            Optional<ProtectionQueue.Batch> batch = ports.queue().oldestUnreleasedBatch(bucket, before);
            if (batch.isEmpty()) {
                lastReleaseAt = now;
                return;
            }
            ports.journal().plan(bucket,
                    batch.get().versions().stream()
                            .filter(version -> version.hasProtectionCopy() && version.target()
                                    .equals(Optional.of(target.name())))
                            .map(Candidate::generation).toList(),
                    cause,
                    new Movement.Tier(target.name(), target.fingerprint(), target.storageClass(), Duration.ZERO));
            ports.queue().markReleased(bucket, batch.get().id());
            ports.wake().run();
            versions += batch.get().versions().size() + 1;
        }
    }
}
