package io.spillway.membership;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;

import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.placement.NodeAdmission;
import io.spillway.cluster.directory.engine.port.MemberDirectory;
import io.spillway.cluster.directory.engine.protocol.DirectoryProtocol;
import io.spillway.cluster.directory.raft.ReplicatedLog.Peer;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.NodeCall;
import io.spillway.cluster.link.NodeCertificates;
import io.spillway.cluster.link.NodeClient;
import io.spillway.cluster.link.NodeServer;
import io.spillway.cluster.link.RefusedCall;
import io.spillway.keys.MasterKeySource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's membership: serves the cluster port, and admits and removes nodes. Idle on a single
 * node.
 */
public final class ClusterMembership implements AutoCloseable {
    static final String JOIN_PATH = "/join";
    private static final Logger LOG = LoggerFactory.getLogger(ClusterMembership.class);
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(2);
    /** The certificate's expiry is checked once an hour. */
    private static final long HEARTBEATS_PER_RENEWAL_CHECK = 1800;
    /** This fits the largest request from another site, plus its forwarding header. */
    private static final int MAX_REQUEST_BYTES = (16 << 20) + 1024;

    private final Path data;
    private final NodeIdentity identity;
    private final Optional<NodeAddress> configured;
    private final boolean storageOnly;
    private final SecureRandom random;
    private final Clock clock;
    private final Map<NodeAddress, NodeClient> clients = new ConcurrentHashMap<>();
    private final Invitations invitations;
    private final SharedSecrets secrets;
    private final LeaderForwarding forwarding = new LeaderForwarding(this);
    private final Decommissioner decommissioner = new Decommissioner();
    private final AtomicReference<NodeCall.Service> service = new AtomicReference<>(_ -> {
        throw new RefusedCall(RefusedCall.BUSY, "this node is starting");
    });
    private volatile Optional<MemberFile> membership;
    private volatile @Nullable NodeCertificates certificates;
    private volatile @Nullable NodeServer server;
    private volatile @Nullable ClusterNode cluster;
    private final NodeRoutes routes = new NodeRoutes(this);
    private volatile NodeCall.Service admission = _ -> {
        throw new RefusedCall(RefusedCall.BUSY, "it is a member that is starting, or that has no cluster.secret-file");
    };
    private final List<Runnable> heartbeats = new CopyOnWriteArrayList<>();
    private final Upgrade upgrade;
    private final PeriodicTask heartbeatTask;
    private long heartbeatCount;

    /** @param configured where others reach this node, if the configuration says so */
    public ClusterMembership(Path data, NodeIdentity identity, Optional<NodeAddress> configured, boolean storageOnly,
            MasterKeySource masterKeys, SecureRandom random,
            Clock clock) throws IOException {
        this.data = data;
        this.identity = identity;
        this.configured = configured;
        this.storageOnly = storageOnly;
        this.random = random;
        this.clock = clock;
        this.secrets = new SharedSecrets(this, new SecretReplication(data, masterKeys));
        this.upgrade = new Upgrade(this, data, identity);
        this.invitations = new Invitations(clock);
        this.membership = MemberFile.read(data);
        if (membership.isPresent()) {
            certificates = NodeCertificates.open(MemberFile.certificateFile(data));
            NodeAddress known = membership.get().address();
            configured.filter(other -> !other.equals(known)).ifPresent(other -> LOG.warn(
                    "cluster.address is {}, but the other nodes know this one as {}, so it listens there. To"
                            + " move it, stop it and let it join again with its volumes: spillway node replace",
                    other, known));
            listen(known);
        }
        this.heartbeatTask = PeriodicTask.of("membership", HEARTBEAT_INTERVAL, this::runHeartbeat);
    }

    private void listen(NodeAddress address) throws IOException {
        server = new NodeServer(address, certificates(), call -> {
            if (call.path().equals(QuorumRecovery.RETIRED_PATH)) {
                call.respond(200, QuorumRecovery.tokens(data).getBytes(StandardCharsets.US_ASCII));
            } else {
                service.get().serve(call);
            }
        });
    }

    private NodeCertificates certificates() {
        NodeCertificates known = certificates;
        if (known == null) {
            throw new IllegalStateException("this node is not in a cluster");
        }
        return known;
    }

    public NodeId self() {
        return identity.node();
    }

    public Upgrade upgrade() {
        return upgrade;
    }

    /** Returns the local storage node. */
    public ClusterNode cluster() {
        ClusterNode known = cluster;
        if (known == null) {
            throw new IllegalStateException("this node is starting");
        }
        return known;
    }

    /** Returns this node's metadata group identity; empty if it is standalone. */
    public Optional<GroupMember> member() {
        return membership
                .map(known -> new GroupMember(known.name().isEmpty() ? identity.node().toString() : known.name(),
                        known.address(), certificates(), storageOnly));
    }

    private GroupMember selfAsGroupMember(NodeAddress address) {
        return GroupMember.of(identity.node(), address, certificates());
    }

    /**
     * Called before the directory is opened: copies it for a join, and keeps a node out that a recovery has left
     * behind.
     */
    public void prepare(Path directory) throws IOException {
        if (membership.isPresent()) {
            QuorumRecovery.requireNotRetired(directory, membership.get().address(), certificates());
        }
        if (membership.isPresent() && !membership.get().joining().isEmpty() && !Files.exists(directory)) {
            LOG.info("copying the metadata of the cluster");
            NodeAdmission.prepareJoin(directory, member().orElseThrow(), membership.get().joining(),
                    membership.get().replaced());
        }
    }

    /** Starts serving peers, and joins or waits for them. Afterwards every acknowledged write is readable here. */
    public void joinAndServe(ClusterNode opened) throws IOException {
        cluster = opened;
        if (membership.isPresent()) {
            Revocations.update(opened.member(), certificates());
            serve(opened);
            MemberFile known = membership.get();
            if (known.joining().isEmpty()) {
                opened.member().awaitQuorum();
            } else {
                opened.member().join(member().orElseThrow(), known.joining(), known.replaced());
                membership = Optional.of(known.joined());
                known.joined().write(data);
                logJoined(opened.member().members().size());
            }
            upgrade.announceMigratedLevel();
            // Keys may have been created while this node was offline.
            routes.peerClients().forEach(secrets::mergeFrom);
        }
        upgrade.recordLevel();
        heartbeatTask.start();
    }

    /** Whether a node with this ID is or was a member of the cluster. */
    public boolean hasHadMember(String node) {
        return membership.isPresent() && Revocations.isRecorded(cluster().member(), certificates(), node);
    }

    private static void logJoined(int nodes) {
        LOG.info(nodes == 2
                ? "this node has joined: there are 2 nodes, and reads and writes stop while either is down; add"
                        + " a third node"
                : "this node has joined: there are {} nodes", nodes);
    }

    private void serve(ClusterNode opened) {
        NodeCall.Service ofNode = opened.service();
        service.set(call -> {
            if (call.caller().isEmpty() && !call.path().equals(JOIN_PATH) && !call.path().equals(PeerProtocol.PATH)) {
                throw new RefusedCall(RefusedCall.FORBIDDEN, "only nodes of this cluster may call this port");
            }
            // A removed node may still ask whether it is a member.
            if (call.caller().filter(certificates()::isRevoked).isPresent()
                    && !call.path().equals(DirectoryProtocol.MEMBER_PATH)) {
                throw new RefusedCall(RefusedCall.FORBIDDEN, "this node was removed from the cluster; shut it down");
            }
            call.caller().ifPresent(invitations::confirm);
            switch (call.path()) {
                case JOIN_PATH -> admitNode(call);
                case PeerProtocol.PATH -> admission.serve(call);
                case SharedSecrets.FILES_PATH -> call.respond(200, secrets.read());
                case Upgrade.SUPPORTED_LEVEL_PATH -> call.respond(200, Upgrade.supportedHere());
                case SharedSecrets.CHANGED_PATH -> secrets.merge(readBody(call));
                case LeaderForwarding.SITE_PATH -> call.respond(200, forwarding.handleSiteCall(readBody(call)));
                case LeaderForwarding.ADMIN_PATH -> call.respond(200, forwarding.handleAdminRequest(readBody(call)));
                default -> routes.serve(call, ofNode);
            }
        });
    }

    static byte[] readBody(NodeCall call) throws IOException {
        byte[] body = call.body().readNBytes(MAX_REQUEST_BYTES + 1);
        if (body.length > MAX_REQUEST_BYTES) {
            throw new RefusedCall(RefusedCall.BAD_REQUEST, "a request between nodes may have " + MAX_REQUEST_BYTES
                    + " bytes at most");
        }
        return body;
    }

    /**
     * Invites one node.
     *
     * @param address this node's cluster address, used if it is still standalone
     * @param replaced the node to replace, if any
     * @return a single-use token that is valid for an hour
     */
    public synchronized String invite(Optional<NodeAddress> address, Optional<NodeId> replaced) throws IOException {
        if (membership.isEmpty()) {
            bootstrapCluster(address.or(() -> configured).orElseGet(NodeAddress::ofThisMachine));
        }
        requireQuorum();
        String name = "";
        if (replaced.isPresent()) {
            name = memberOf(replaced.get()).name();
        }
        Invitation invitation = Invitation.generate(membership.orElseThrow().address(), certificates().fingerprint(),
                random);
        invitations.add(invitation, name);
        return invitation.toString();
    }

    /** Founds a cluster if this node is alone, and from now on invites the nodes that know the secret. */
    public synchronized void admitPeers(NodeAddress self, ClusterSecret secret) throws IOException {
        if (membership.isEmpty()) {
            bootstrapCluster(self);
        }
        admission = new PeerAdmission(this, invitations, secret, clock);
    }

    private void requireQuorum() {
        try {
            cluster().registry().awaitCurrent();
        } catch (ObjectStoreException.Unavailable e) {
            throw new IllegalArgumentException(
                    "too few nodes answer to change the cluster's membership; start another one, and try again. If"
                            + " most nodes are permanently lost, stop this one and run: spillway cluster recover",
                    e);
        }
    }

    private Peer memberOf(NodeId node) {
        return cluster().member().members().stream()
                .filter(member -> GroupMember.nodeOf(member.name()).equals(node)).findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "there is no node " + node + "; \"spillway cluster status\" lists them"));
    }

    private void bootstrapCluster(NodeAddress address) throws IOException {
        try (ServerSocket _ = new ServerSocket(address.raftAddress().port())) {
            // The port that the Raft log needs is free.
        } catch (IOException e) {
            throw new IllegalArgumentException("port " + address.raftAddress().port()
                    + " of this machine cannot be used ("
                    + e.getMessage() + "); name another address with --address HOST:PORT, whose next port is free too");
        }
        if (storageOnly) {
            throw new IllegalArgumentException(
                    "the first node of a cluster must hold metadata; restart it with cluster.role=auto");
        }
        certificates = NodeCertificates.createForNewCluster(MemberFile.certificateFile(data), identity.cluster(),
                identity.node(),
                address.host());
        listen(address);
        new MemberFile("", address, List.of(), "").write(data);
        membership = Optional.of(new MemberFile("", address, List.of(), ""));
        serve(cluster());
        cluster().bootstrapCluster(selfAsGroupMember(address));
        LOG.info("listening for cluster traffic at {} and {}", address, address.raftAddress());
    }

    /** Admits an invited node, and sends it the members, its certificate and the shared secrets. */
    private void admitNode(NodeCall call) throws IOException {
        JoinRequest request = JoinRequest.read(call.body());
        int level = cluster().member().levels().current().number();
        if (request.newest() < level) {
            throw new RefusedCall(RefusedCall.CONFLICT, "its release of Spillway reads up to format " + request.newest()
                    + ", and the cluster has format level " + level + "; install the cluster's release on it");
        }
        String replaced = invitations.replacedMember(request.secret(), request.address());
        Revocations.update(cluster().member(), certificates());
        if (certificates().isRevoked(request.node())) {
            throw new RefusedCall(RefusedCall.GONE,
                    "node " + request.node() + " was removed, and its id cannot be used again");
        }
        request.requireFreeVolumes(identity.cluster(), cluster(), replaced);
        invitations.claim(request.secret(), request.node(), request.address());
        ByteArrayOutputStream answer = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(answer);
        out.writeUTF(identity.cluster().toString());
        out.writeUTF(MemberFile.formatAddresses(cluster().member().members().stream().map(GroupMember::addressOf)
                .toList()));
        out.writeUTF(replaced);
        for (byte[] part : List.of(certificates().issueFor(request.node(), request.address().host()), secrets.read())) {
            out.writeInt(part.length);
            out.write(part);
        }
        call.respond(200, answer.toByteArray());
    }

    public record NodeState(NodeId node, NodeAddress address, boolean leads, boolean answers, long behind,
            int volumes) {}

    /** Returns whether this node has founded or joined a cluster. */
    public boolean isTogether() {
        return membership.isPresent();
    }

    /** Returns whether this node can read and write, because it is standalone or has a quorum. */
    public boolean isCurrent() {
        return cluster().member().isCurrent();
    }

    /** Returns the state of all nodes, or an empty list on a standalone node. */
    public List<NodeState> nodes() {
        ClusterNode own = cluster();
        List<Peer> members = own.member().members();
        long newest = members.stream().mapToLong(Peer::commit).max().orElse(0);
        Optional<String> leader = own.member().leader();
        List<NodeState> states = new ArrayList<>();
        for (Peer member : members) {
            NodeId node = GroupMember.nodeOf(member.name());
            List<ChunkVolume> volumes = own.conscience().volumes().stream()
                    .filter(volume -> volume.node().equals(node)).toList();
            boolean answers = own.conscience().isReachable(node);
            states.add(new NodeState(node, GroupMember.addressOf(member),
                    leader.filter(member.name()::equals).isPresent(), answers, newest - member.commit(),
                    volumes.size()));
        }
        return states;
    }

    /** Returns the Raft term, which changes with each new leader. */
    public long term() {
        return cluster().member().term();
    }

    /** Removes a node, which may be offline. Data stored only on that node is lost. */
    public void remove(NodeId node) throws IOException {
        Peer _ = memberOf(node);
        if (node.equals(identity.node())) {
            throw new IllegalArgumentException(
                    "this node is the leader; stop it, and ask another node to remove it");
        }
        requireQuorum();
        MemberDirectory directory = cluster().member();
        // It may have joined since the last update.
        Revocations.update(directory, certificates());
        directory.groups().remove(node);
        Revocations.update(directory, certificates());
    }

    /** Runs a brief check every two seconds, for a feature that has no task of its own while it is unused. */
    public void onHeartbeat(Runnable check) {
        heartbeats.add(check);
    }

    public SharedSecrets secrets() {
        return secrets;
    }

    public LeaderForwarding forwarding() {
        return forwarding;
    }

    public NodeRoutes routes() {
        return routes;
    }

    public Peers peers() {
        return new GroupPeers(this);
    }

    NodeClient client(NodeAddress address) {
        return clients.computeIfAbsent(address, there -> new NodeClient(there, certificates()));
    }

    private void runHeartbeat() {
        Optional<MemberFile> known = membership;
        if (known.isPresent()) {
            upgrade.announceMigratedLevel();
            recordLevel();
            secrets.pollPeers();
            Revocations.update(cluster().member(), certificates());
            decommissioner.runIfDue(cluster(), identity.node());
            if (heartbeatCount++ % HEARTBEATS_PER_RENEWAL_CHECK == 0) {
                renewCertificate(known.get());
            }
        }
        heartbeats.forEach(Runnable::run);
    }

    private void recordLevel() {
        try {
            upgrade.recordLevel();
        } catch (IOException e) {
            LOG.warn("The identity file cannot be updated to the new format level; retrying: {}", e.getMessage());
        }
    }

    private void renewCertificate(MemberFile known) {
        try {
            if (certificates().renewIfDue(clock.instant(), identity.node(), known.address().host())) {
                LOG.info("this node has a new certificate, until {}", certificates().expiresAt());
            }
        } catch (IOException e) {
            LOG.warn("this node's certificate expires at {}, and there is no new one yet: {}",
                    certificates().expiresAt(),
                    e.getMessage());
        }
    }

    @Override
    public void close() {
        heartbeatTask.close();
        NodeServer listening = server;
        if (listening != null) {
            listening.close();
        }
        clients.values().forEach(NodeClient::close);
    }
}
