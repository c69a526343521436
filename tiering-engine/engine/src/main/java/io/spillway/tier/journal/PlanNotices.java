package io.spillway.tier.journal;

import java.util.HashMap;
import java.util.Map;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.schedule.Peers;

/**
 * The buckets of other nodes in which this node has planned moves. A leader that is not told finds them within ten
 * minutes.
 */
public final class PlanNotices {
    private static final int MAX_PENDING = 10_000;

    private final Peers peers;
    @GuardedBy("this")
    private Map<ContainerRef, Boolean> pending = new HashMap<>();

    public PlanNotices(Peers peers) {
        this.peers = peers;
    }

    void recordPlan(ContainerRef bucket, boolean urgent) {
        if (peers.isLedElsewhere(bucket)) {
            synchronized (this) {
                if (pending.size() < MAX_PENDING) {
                    pending.merge(bucket, urgent, Boolean::logicalOr);
                }
            }
        }
    }

    /** Returns and clears the pending buckets, each with whether its moves are urgent. */
    public synchronized Map<ContainerRef, Boolean> drain() {
        Map<ContainerRef, Boolean> drained = pending;
        pending = new HashMap<>();
        return drained;
    }
}
