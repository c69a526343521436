package io.spillway.cluster.directory.raft;

import java.util.function.Predicate;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/** Whether the log belongs to a single node or to a group. */
public sealed interface Membership {
    RaftPeerId id();

    /** This node, without others. No port is opened. */
    record Alone() implements Membership {
        private static final RaftPeerId SELF = RaftPeerId.valueOf("self");

        @Override
        public RaftPeerId id() {
            return SELF;
        }
    }

    /**
     * This node as a member of a group.
     *
     * @param name this node's name in the group
     * @param host with {@code port}, the address on which its log listens
     * @param own authenticates this node to the others
     * @param trusted verifies the other nodes
     * @param revoked matches the connections of removed nodes
     */
    record Member(String name, String host, int port, X509ExtendedKeyManager own, X509ExtendedTrustManager trusted,
            Predicate<SSLSession> revoked)
            implements
                Membership {
        @Override
        public RaftPeerId id() {
            return RaftPeerId.valueOf(name);
        }

        RaftPeer peer() {
            return peer(name, host, port);
        }

        static RaftPeer peer(String name, String host, int port) {
            return RaftPeer.newBuilder().setId(name)
                    .setAddress((host.contains(":") ? "[" + host + "]" : host) + ":" + port).build();
        }
    }
}
