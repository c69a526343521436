package io.spillway.membership;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UTFDataFormatException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.chunk.VolumeOwner.VolumeIdentity;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.raft.ReplicatedLog.Peer;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.RefusedCall;

/**
 * What a node tells the inviting node.
 *
 * @param newest the highest format level that it supports
 * @param hasVolumes whether it brings used volumes
 * @param volumes those volumes
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record JoinRequest(byte[] secret, NodeId node, NodeAddress address, int newest, boolean hasVolumes,
        List<VolumeIdentity> volumes) {
    /** Over 500 volumes fit. */
    private static final int MAX_BYTES = 64 << 10;

    byte[] encode() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.write(secret);
        out.writeUTF(node.toString());
        out.writeUTF(address.toString());
        // Only format 23 reads this number, and then refuses the join. Later releases skip it.
        out.writeInt(FormatLevel.OLDEST_RUNNING.number());
        out.writeBoolean(hasVolumes);
        out.writeInt(newest);
        for (VolumeIdentity volume : volumes) {
            out.writeUTF(volume.cluster().toString());
            out.writeUTF(volume.node().toString());
            out.writeUTF(volume.volume().toString());
        }
        return bytes.toByteArray();
    }

    static JoinRequest read(InputStream body) throws IOException {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(body.readNBytes(MAX_BYTES)))) {
            byte[] secret = in.readNBytes(16);
            NodeId node = new NodeId(id(in));
            NodeAddress address = NodeAddress.parse(in.readUTF());
            int oldest = in.readInt();
            boolean hasVolumes = in.readBoolean();
            int newest = in.available() > 0 ? in.readInt() : oldest;
            List<VolumeIdentity> volumes = new ArrayList<>();
            while (in.available() > 0) {
                volumes.add(new VolumeIdentity(new ClusterId(id(in)), new NodeId(id(in)), new VolumeId(id(in))));
            }
            return new JoinRequest(secret, node, address, newest, hasVolumes, volumes);
        } catch (EOFException | UTFDataFormatException | IllegalArgumentException e) {
            throw new RefusedCall(RefusedCall.BAD_REQUEST, "this is not a valid join request");
        }
    }

    private static UUID id(DataInputStream in) throws IOException {
        return UUID.fromString(in.readUTF());
    }

    /**
     * Admits volumes of the replaced member and of former members, unless another node serves them.
     *
     * @param replaced a member's name; empty for none
     */
    void requireFreeVolumes(ClusterId id, ClusterNode cluster, String replaced) throws RefusedCall {
        Set<NodeId> staying = cluster.member().members().stream().map(Peer::name)
                .filter(name -> !name.equals(replaced)).map(GroupMember::nodeOf).collect(Collectors.toSet());
        if (hasVolumes && volumes.isEmpty() && (replaced.isEmpty() || !GroupMember.nodeOf(replaced).equals(node))) {
            throw ownershipError(node);
        }
        for (VolumeIdentity volume : volumes) {
            if (!volume.cluster().equals(id)) {
                throw new RefusedCall(RefusedCall.CONFLICT, "its volume " + volume.volume() + " belongs to cluster "
                        + volume.cluster() + "; name volumes of this cluster, or empty folders");
            }
            Optional<NodeId> holder = cluster.conscience().volume(volume.volume()).map(ChunkVolume::node);
            if (staying.contains(volume.node()) && (holder.isEmpty() || volume.node().equals(node))) {
                throw ownershipError(volume.node());
            }
            if (holder.filter(staying::contains).isPresent()) {
                throw new RefusedCall(RefusedCall.CONFLICT, "its volume " + volume.volume() + " is in use on node "
                        + holder.get() + "; restart that node without it first");
            }
        }
    }

    private static RefusedCall ownershipError(NodeId owner) {
        return new RefusedCall(RefusedCall.CONFLICT,
                "its volumes belong to node " + owner
                        + ". If that node is a member, create the invitation with: spillway node replace " + owner
                        + ". Otherwise name empty folders as volumes");
    }
}
