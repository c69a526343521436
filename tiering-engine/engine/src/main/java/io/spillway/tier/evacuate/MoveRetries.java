package io.spillway.tier.evacuate;

import java.time.Duration;
import java.time.Instant;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.TransitionState.Abandoned;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.line.pace.Backoff;

/**
 * Decides which scans of one evacuation retry abandoned moves. A damaged or shredded version fails every time, and each
 * attempt may download it from the source target at a price, so the retries back off. The backoff applies to every
 * version whose last move was abandoned recently, whatever the reason.
 */
final class MoveRetries {
    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(5), Duration.ofHours(6));

    private final Transitions transitions;
    private Instant nextRetry = Instant.MIN;
    private int retryingScans;
    private boolean scanMayRetry = true;
    private boolean scanHasRetried;

    MoveRetries(Transitions transitions) {
        this.transitions = transitions;
    }

    /** Returns whether the current scan may plan a move of the version. */
    boolean admit(ContainerRef container, Candidate candidate, Instant now) throws ObjectStoreException {
        if (!wasRecentlyAbandoned(container, candidate, now)) {
            return true;
        }
        scanHasRetried |= scanMayRetry;
        return scanMayRetry;
    }

    /** Ends the current scan, and decides whether the next one retries. */
    void endScan(Instant now, Instant nextScan) {
        if (scanHasRetried) {
            nextRetry = now.plus(BACKOFF.after(++retryingScans));
        }
        scanHasRetried = false;
        scanMayRetry = !nextRetry.isAfter(nextScan);
    }

    private boolean wasRecentlyAbandoned(ContainerRef container, Candidate candidate, Instant now)
            throws ObjectStoreException {
        // Abandoning a move touches its version, so most versions need no lookup.
        return !candidate.intended() && candidate.touched().filter(now.minus(BACKOFF.longest())::isBefore).isPresent()
                && transitions.latest(container, candidate.generation())
                        .filter(intent -> intent.state() instanceof Abandoned).isPresent();
    }
}
