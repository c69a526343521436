package io.spillway.membership;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.spillway.cluster.api.name.NodeId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The client reads that nodes have only noted in memory. Every member serves reads, so this does not go through
 * {@code Peers}, which calls no other node in a cluster of one metadata group.
 */
public final class PendingReads {
    private static final String ROUTE = "/store-reads";
    /** A node stores its largest backlog in seconds, but may have to wait for elections. */
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(15);
    private static final Logger LOG = LoggerFactory.getLogger(PendingReads.class);

    private final ClusterMembership membership;

    public PendingReads(ClusterMembership membership) {
        this.membership = membership;
        membership.routes().register(ROUTE, _ -> {
            flushLocal();
            return new byte[0];
        });
    }

    /**
     * Waits until all reachable nodes have flushed their read statistics. A node that is down has lost them, and must
     * not block policies.
     */
    public void flushAllNodes() {
        flushLocal();
        if (!membership.isTogether()) {
            return;
        }
        NodeRoutes routes = membership.routes();
        List<NodeId> silent = new ArrayList<>(routes.otherNodes());
        silent.removeAll(routes.callPeers(silent, node -> {
            try {
                byte[] _ = routes.callWhileReachable(node, ROUTE, new byte[0], TIMEOUT);
            } catch (IOException _) {
                // An overloaded node misses its heartbeats, but still has its reads. A dead one refuses this at once.
                byte[] _ = routes.call(node, ROUTE, new byte[0], RETRY_TIMEOUT);
            }
            return node;
        }));
        if (!silent.isEmpty()) {
            LOG.warn("Nodes {} do not answer, so this policy run may miss the last minute of reads that they served;"
                    + " see: spillway cluster status", silent);
        }
    }

    private void flushLocal() {
        membership.cluster().readNotes().flush(membership.cluster().directory());
    }
}
