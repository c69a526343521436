package io.spillway.tier.schedule;

import java.util.Optional;

import io.spillway.cluster.api.schedule.Peers;
import io.spillway.tier.journal.BucketEpochs;

/** Whether this node is the one that runs the engine, and under which epoch. */
public interface Leadership extends BucketEpochs {
    /** Returns whether this node is the leader. */
    boolean isLeader();

    /**
     * With several metadata groups, {@link #isLeader} is about the root, and each group's leader works on its buckets.
     */
    default Peers peers() {
        return Peers.NONE;
    }

    /** Returns this node's name for messages; empty on a single node. */
    default Optional<String> nodeLabel() {
        return Optional.empty();
    }
}
