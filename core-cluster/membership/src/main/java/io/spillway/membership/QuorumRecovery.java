package io.spillway.membership;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Set;

import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.datadirectory.PrivateFile;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.offline.ForcedQuorum;
import io.spillway.cluster.directory.raft.ReplicatedLog;
import io.spillway.cluster.directory.raft.ReplicatedLog.Peer;
import io.spillway.cluster.directory.rebuild.RestoredMark;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.NodeCertificates;
import io.spillway.cluster.link.NodeClient;
import io.spillway.cluster.link.RefusedCall;

/**
 * Continues a cluster from one stopped survivor. The survivor gets a new certificate authority, so no former member can
 * reach it. It also publishes the old authority's retirement token, so former members refuse to start and cannot form a
 * quorum of their own.
 */
public final class QuorumRecovery {
    /** This path serves the retirement tokens without authentication, one per line. */
    static final String RETIRED_PATH = "/retired";

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int MAX_RESPONSE_BYTES = 64 << 10;

    private final Path data;
    private final Path directory;
    private final NodeIdentity identity;
    private final Clock clock;
    private final MemberFile member;
    private final ForcedQuorum quorum;

    /** The caller holds the lock of the data directory. */
    public QuorumRecovery(Path data, Path directory, NodeIdentity identity, Clock clock) throws IOException {
        if (identity.format() < FormatLevel.OLDEST_RUNNING.number()) {
            // Even the survey would migrate the files, which cannot be undone.
            throw new IOException("the data directory has format " + identity.format() + ", and nothing was changed."
                    + " Recover with the release that wrote it, or let spillway serve migrate it first");
        }
        this.data = data;
        this.directory = directory;
        this.identity = identity;
        this.clock = clock;
        this.member = MemberFile.read(data).filter(known -> known.joining().isEmpty())
                .orElseThrow(() -> new IOException("the node in " + data
                        + " is not a member of a cluster; start it with spillway serve, or name a member's"
                        + " data directory"));
        this.quorum = new ForcedQuorum(directory, clock);
        if (quorum.keepsNodes() && !Files.exists(directory)) {
            throw new IOException(
                    "this node is not a member of the root group; run the command on a node that has the folder \""
                            + directory.getFileName() + "\". If none is left, run: spillway backup restore");
        }
    }

    /** Whether only the root group is recovered, and all nodes stay in the cluster with their certificates. */
    public boolean keepsNodes() throws IOException {
        return quorum.keepsNodes();
    }

    /** The members that a recovery removes. */
    public List<Peer> otherMembers() throws IOException {
        return quorum.members().stream().filter(peer -> !GroupMember.nodeOf(peer.name()).equals(identity.node()))
                .toList();
    }

    /** @throws IOException if the cluster needs no recovery, or has had one elsewhere */
    public ForcedQuorum.Survey survey(Set<VolumeId> volumes) throws IOException {
        requireOthersDown();
        return quorum.survey(volumes);
    }

    private void requireOthersDown() throws IOException {
        NodeCertificates certificates = NodeCertificates.open(MemberFile.certificateFile(data));
        requireNotRetired(directory, member.address(), certificates);
        List<NodeAddress> running = otherMembers().stream().map(GroupMember::addressOf)
                .filter(address -> isRunning(address, certificates)).toList();
        if (!running.isEmpty()) {
            throw new IOException("other members are running (" + MemberFile.formatAddresses(running) + "). "
                    + (2 * (running.size() + 1) > quorum.members().size()
                            ? "With this node they have a quorum: start it, and use \"spillway node replace\""
                                    + " for lost nodes"
                            : "Stop them first"));
        }
    }

    private static boolean isRunning(NodeAddress address, NodeCertificates certificates) {
        try (NodeClient client = new NodeClient(address, certificates)) {
            byte[] _ = client.call("GET", Upgrade.SUPPORTED_LEVEL_PATH, new byte[0], TIMEOUT);
            return true;
        } catch (IOException e) {
            return e instanceof RefusedCall;
        }
    }

    /** Changes the authority first: once its log is forced, this node must never meet the former members again. */
    public void run(SecureRandom random) throws IOException {
        requireOthersDown();
        Path file = MemberFile.certificateFile(data);
        NodeCertificates certificates = NodeCertificates.open(file);
        if (!keepsNodes()) {
            PrivateFile.write(tokenFile(data), tokens(data) + certificates.retirementToken() + "\n");
            certificates = NodeCertificates.createForNewCluster(file, identity.cluster(), identity.node(),
                    member.address().host());
        }
        // Chunks of writes that this node never heard of must not be swept as orphans.
        new RestoredMark(clock.instant(), RestoredMark.of(directory).map(RestoredMark::lost).orElse(Set.of()))
                .write(directory);
        quorum.force(new GroupMember(member.name().isEmpty() ? identity.node().toString() : member.name(),
                member.address(), certificates), random);
    }

    private static Path tokenFile(Path data) {
        return data.resolve(MemberFile.FOLDER).resolve("retired");
    }

    static String tokens(Path data) throws IOException {
        return Files.exists(tokenFile(data)) ? Files.readString(tokenFile(data)) : "";
    }

    /** Asks the members that a closed directory knows whether one of them has been recovered without this node. */
    static void requireNotRetired(Path directory, NodeAddress self, NodeCertificates certificates) throws IOException {
        Path raft = directory.resolve("raft");
        if (ReplicatedLog.isSingleNode(raft)) {
            return;
        }
        for (Peer peer : ReplicatedLog.members(raft)) {
            NodeAddress address = GroupMember.addressOf(peer);
            List<String> tokens = address.equals(self) ? List.of() : tokensAt(address);
            if (!tokens.isEmpty() && tokens.contains(certificates.retirementToken())) {
                throw new IOException("the cluster was recovered at " + address
                        + " without this node. Run \"spillway node invite\" there, and join with a new data directory"
                        + " and this node's volumes");
            }
        }
    }

    private static List<String> tokensAt(NodeAddress address) {
        try (NodeClient client = NodeClient.unverified(address);
                NodeClient.StreamedResponse answer = client.open("GET", RETIRED_PATH, new byte[0], TIMEOUT)) {
            return new String(answer.body().readNBytes(MAX_RESPONSE_BYTES), StandardCharsets.US_ASCII).lines().toList();
        } catch (IOException _) {
            return List.of();
        }
    }
}
