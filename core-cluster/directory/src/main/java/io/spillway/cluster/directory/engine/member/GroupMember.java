package io.spillway.cluster.directory.engine.member;

import java.util.UUID;

import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.directory.raft.Membership.Member;
import io.spillway.cluster.directory.raft.ReplicatedLog.Peer;
import io.spillway.cluster.directory.topology.GroupMap;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.NodeCertificates;

/**
 * A node's identity as a member of a replicated directory.
 *
 * @param name the member's name
 * @param address where other nodes call it
 * @param storageOnly whether the node must hold no replica of any group
 */
public record GroupMember(String name, NodeAddress address, NodeCertificates certificates, boolean storageOnly) {
    public GroupMember(String name, NodeAddress address, NodeCertificates certificates) {
        this(name, address, certificates, false);
    }

    public GroupMember withReplicaName(String replica) {
        return new GroupMember(replica, address, certificates, storageOnly);
    }

    public GroupMap.Node node() {
        return new GroupMap.Node(name, address.toString(), storageOnly);
    }

    public static GroupMap.Replica toReplica(Peer member) {
        return new GroupMap.Replica(member.name(), addressOf(member).toString());
    }

    public static Peer toRaftPeer(String name, String address) {
        return new Peer(name, NodeAddress.parse(address).raftAddress().toString(), 0);
    }

    /** Returns a member named after its node's ID. */
    public static GroupMember of(NodeId node, NodeAddress address, NodeCertificates certificates) {
        return new GroupMember(node.toString(), address, certificates);
    }

    /**
     * Returns a new member name for a node that lost its metadata but kept its volumes. It has lost its Raft votes, so
     * it must join as a different member.
     */
    public static String newMemberName(NodeId node) {
        return node + "." + UUID.randomUUID().toString().substring(0, 8);
    }

    /** Returns the node ID within a member's name. */
    public static NodeId nodeOf(String name) {
        return new NodeId(UUID.fromString(name.split("[.]", 2)[0]));
    }

    /** Where another node calls a member. */
    public static NodeAddress addressOf(Peer member) {
        NodeAddress log = NodeAddress.parse(member.address());
        return new NodeAddress(log.host(), log.port() - 1);
    }

    public Member membership() {
        NodeAddress log = address.raftAddress();
        return new Member(name, log.host(), log.port(), certificates.keyManager(), certificates.trustManager(),
                certificates::isRevoked);
    }
}
