package io.spillway.membership;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.UUID;

import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.directory.engine.GroupMember;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.NodeCertificates;
import io.spillway.cluster.link.NodeClient;

/** The joining node's side of an invitation. */
public final class ClusterJoin {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final NodeIdentity identity;
    private final String name;
    private final NodeAddress address;
    private final DataInputStream granted;

    private ClusterJoin(NodeIdentity identity, String name, NodeAddress address, DataInputStream granted) {
        this.identity = identity;
        this.name = name;
        this.address = address;
        this.granted = granted;
    }

    /**
     * Asks the node that has made the invitation.
     *
     * @param address where others will reach the new node
     * @param former the node whose volumes it has; it is that node again
     */
    public static ClusterJoin ask(String token, NodeAddress address, Optional<NodeId> former, Clock clock)
            throws IOException {
        Invitation invitation = Invitation.parse(token);
        NodeId node = former.orElseGet(() -> new NodeId(UUID.randomUUID()));
        ByteArrayOutputStream asked = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(asked);
        out.write(invitation.secret());
        out.writeUTF(node.toString());
        out.writeUTF(address.toString());
        // A node of format 23 admits that number alone, and reads no further than the flag.
        out.writeInt(FormatLevel.BASE.number());
        out.writeBoolean(former.isPresent());
        out.writeInt(FormatLevel.NEWEST.number());
        try (NodeClient client = NodeClient.unknown(invitation.node(), invitation.authority())) {
            DataInputStream granted = new DataInputStream(
                    new ByteArrayInputStream(
                            client.call("POST", ClusterMembership.JOIN, asked.toByteArray(), TIMEOUT)));
            ClusterId cluster = new ClusterId(UUID.fromString(granted.readUTF()));
            return new ClusterJoin(new NodeIdentity(FormatLevel.BASE.number(), cluster, node,
                    clock.instant().truncatedTo(ChronoUnit.SECONDS)), former.map(GroupMember::anew).orElse(""), address,
                    granted);
        }
    }

    /** Of the new node, in the cluster that it joins. */
    public NodeIdentity identity() {
        return identity;
    }

    /** Keeps what all nodes have in the data directory, before it is complete. The next start goes on from there. */
    public void keep(Path data) throws IOException {
        MemberFile membership = new MemberFile(name, address, MemberFile.addresses(granted.readUTF()),
                granted.readUTF());
        NodeCertificates _ = NodeCertificates.accept(MemberFile.certificates(data),
                granted.readNBytes(granted.readInt()));
        boolean _ = new SecretReplication(data).merge(granted.readNBytes(granted.readInt()));
        membership.write(data);
    }
}
