package io.spillway.membership;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.chunk.VolumeOwner.VolumeIdentity;
import io.spillway.cluster.datadirectory.DataDirectory;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.NodeCertificates;
import io.spillway.cluster.link.NodeClient;
import io.spillway.cluster.link.RefusedCall;
import io.spillway.keys.MasterKeySource;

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
     * Asks the inviting node for admission.
     *
     * @param address the new node's cluster address
     * @param volumes its existing volumes; it reuses the first one's node ID, unless that node was removed
     */
    public static ClusterJoin requestAdmission(String token, NodeAddress address, List<VolumeIdentity> volumes,
            Clock clock)
            throws IOException {
        Invitation invitation = Invitation.parse(token);
        try {
            return requestAdmission(invitation, address, volumes.stream().findFirst().map(VolumeIdentity::node),
                    volumes, clock);
        } catch (RefusedCall e) {
            if (e.status() != RefusedCall.GONE) {
                throw e;
            }
            return requestAdmission(invitation, address, Optional.empty(), volumes, clock);
        }
    }

    /**
     * Whether the cluster that issued the token has admitted this data directory already, so that a start resumes the
     * join.
     */
    public static boolean isAdmitted(Path data, String token) throws IOException {
        try {
            return DataDirectory.isComplete(data) && MemberFile.read(data).isPresent()
                    && Arrays.equals(Invitation.parse(token).authority(),
                            NodeCertificates.open(MemberFile.certificateFile(data)).fingerprint());
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private static ClusterJoin requestAdmission(Invitation invitation, NodeAddress address, Optional<NodeId> former,
            List<VolumeIdentity> volumes, Clock clock) throws IOException {
        NodeId node = former.orElseGet(() -> new NodeId(UUID.randomUUID()));
        var request = new JoinRequest(invitation.secret(), node, address, FormatLevel.NEWEST.number(),
                !volumes.isEmpty(), volumes);
        try (NodeClient client = NodeClient.forJoining(invitation.node(), invitation.authority())) {
            DataInputStream granted = new DataInputStream(
                    new ByteArrayInputStream(
                            client.call("POST", ClusterMembership.JOIN_PATH, request.encode(), TIMEOUT)));
            ClusterId cluster = new ClusterId(UUID.fromString(granted.readUTF()));
            return new ClusterJoin(new NodeIdentity(FormatLevel.OLDEST_RUNNING.number(), cluster, node,
                    clock.instant().truncatedTo(ChronoUnit.SECONDS)), former.map(GroupMember::newMemberName).orElse(""),
                    address,
                    granted);
        }
    }

    /** Returns the new node's identity in the cluster. */
    public NodeIdentity identity() {
        return identity;
    }

    /**
     * Saves the certificates, shared secrets and member file in the still incomplete data directory. The next start
     * continues the join.
     */
    public void saveTo(Path data) throws IOException {
        MemberFile membership = new MemberFile(name, address, MemberFile.parseAddresses(granted.readUTF()),
                granted.readUTF());
        NodeCertificates _ = NodeCertificates.install(MemberFile.certificateFile(data),
                granted.readNBytes(granted.readInt()));
        boolean _ = new SecretReplication(data, MasterKeySource.LOCAL).merge(granted.readNBytes(granted.readInt()));
        membership.write(data);
    }
}
