package io.spillway.membership;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.conscience.Mark;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.port.MemberDirectory;
import io.spillway.cluster.directory.raft.ReplicatedLog.Peer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes decommissioned nodes once they are drained, and moves leadership off locked nodes. */
final class Decommissioner {
    private static final Logger LOG = LoggerFactory.getLogger(Decommissioner.class);

    /**
     * Removes a drained node or transfers leadership, if either is due. Only the leader acts, and it never removes
     * itself.
     */
    void runIfDue(ClusterNode own, NodeId self) {
        MemberDirectory directory = own.member();
        if (!directory.isLeader()) {
            return;
        }
        Conscience conscience = own.conscience();
        if (conscience.findMark(self).filter(new Mark.Locked(0)::equals).isPresent()) {
            // Otherwise two locked nodes could pass the leadership back and forth for ever.
            directory.handOver(other -> mayLead(conscience, other));
            return;
        }
        List<Peer> members = directory.members();
        for (Peer member : members) {
            NodeId node = GroupMember.nodeOf(member.name());
            if (conscience.findMark(node).filter(new Mark.Draining(true)::equals).isPresent()) {
                if (node.equals(self)) {
                    directory.handOver();
                } else if (own.repair().isEmpty(node) && !directory.groups().holdsReplicas(node)) {
                    removeNode(own, node);
                }
                return;
            }
        }
    }

    private static boolean mayLead(Conscience conscience, NodeId node) {
        return conscience.isReachable(node) && conscience.findMark(node)
                .filter(mark -> mark.equals(new Mark.Locked(0)) || mark.equals(new Mark.Draining(true))).isEmpty();
    }

    private static void removeNode(ClusterNode own, NodeId node) {
        try {
            own.member().groups().remove(node);
            own.setMark(node.toString(), Optional.empty());
            LOG.info("node {} is empty, and has left", node);
        } catch (IOException | ObjectStoreException e) {
            LOG.warn("node {} is empty, and cannot leave now: {}", node, e.getMessage());
        }
    }
}
