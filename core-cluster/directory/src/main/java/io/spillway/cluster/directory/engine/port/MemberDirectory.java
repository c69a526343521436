package io.spillway.cluster.directory.engine.port;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.directory.SharedState;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.placement.Groups;
import io.spillway.cluster.directory.raft.ReplicatedLog;
import io.spillway.cluster.link.NodeAddress;

/** The directory for membership and failure detection: nodes, groups, and how current this node is. */
public interface MemberDirectory extends SharedState {
    /** Returns all nodes of the cluster, or an empty list on a standalone node. */
    List<ReplicatedLog.Peer> members();

    Groups groups();

    boolean leadsAny();

    /** Whether this node leads the bucket's group. */
    boolean leads(ContainerRef bucket);

    /** Transfers the root's leadership, if this node has it and another is eligible. */
    void handOver();

    /** Transfers the root's leadership to a node that matches the predicate. */
    void handOver(Predicate<NodeId> eligible);

    /** Gives up the leadership of every group. */
    void handOverAll();

    /**
     * Joins the group whose files this node has copied, and returns once it has caught up.
     *
     * @param replaced the name of the member that it replaces, or empty
     */
    void join(GroupMember joining, List<NodeAddress> members, String replaced) throws IOException;

    /** Waits until this node has reached a quorum. Returns at once on a single node. */
    void awaitQuorum() throws IOException;

    /** Returns whether this node has applied everything acknowledged anywhere, after a short wait if necessary. */
    boolean isCurrent();

    /** The last entry that was applied here. */
    long appliedIndex();

    /** Waits until an entry is applied on this node; returns false on timeout. */
    boolean awaitApplied(long index, Duration timeout);
}
