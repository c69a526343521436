package io.spillway.tier.schedule;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Predicate;

import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.tier.archive.ArchiveRestores;

/**
 * Defers recalls and moves that wait hours for an archive restore. There may be millions, so they are retried only when
 * a restore completes, and periodically.
 */
public final class PendingRestores {
    private static final Duration MAX_DEFERRAL = Duration.ofMinutes(10);

    private final ArchiveRestores restores;
    private final Predicate<String> isArchiveTarget;
    private final InstantSource clock;
    private boolean restoring;
    private boolean deferring;
    private long completedRestores = -1;
    private Instant lastRetryAt = Instant.MIN;

    /** @param isArchiveTarget whether this target, or one of this pair, has an archive class */
    public PendingRestores(ArchiveRestores restores, Predicate<String> isArchiveTarget, InstantSource clock) {
        this.isArchiveTarget = isArchiveTarget;
        this.restores = restores;
        this.clock = clock;
    }

    /** Starts a round. Only one thread at a time may run rounds and scans. */
    void beginRound() {
        Instant now = clock.instant();
        long doneNow = restores.completedCount();
        restoring = restores.runningCount() > 0;
        deferring = restoring && doneNow == completedRestores && now.isBefore(lastRetryAt.plus(MAX_DEFERRAL));
        if (!deferring) {
            completedRestores = doneNow;
            lastRetryAt = now;
        }
    }

    /** Returns whether this round skips the intent. */
    boolean isDeferred(Intent intent) {
        return deferring && mayNeedRestore(intent)
                && intent.state() instanceof TransitionState.Planned && intent.planned().isBefore(lastRetryAt);
    }

    /** Returns whether the intent may wait days for a restore, so that callers should not wait for it. */
    boolean mayTakeLong(Intent intent) {
        return restoring && mayNeedRestore(intent);
    }

    private boolean mayNeedRestore(Intent intent) {
        return switch (intent.movement()) {
            case Movement.Recall _ -> true;
            case Movement.Tier tier -> tier.from().filter(isArchiveTarget).isPresent();
        };
    }
}
