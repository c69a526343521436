package io.spillway.cluster.upkeep;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

import io.spillway.cluster.account.ClientActivity;
import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.chunk.BlockBuffers;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.chunk.ChunkVolume.VolumeStatus;
import io.spillway.cluster.chunk.PeerVolume;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.conscience.Conscience.NodeHealth;
import io.spillway.cluster.conscience.NodeFacts;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.port.MemberDirectory;
import io.spillway.cluster.directory.raft.ReplicatedLog.Peer;
import io.spillway.cluster.directory.topology.GroupMap;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.NodeCall;
import io.spillway.cluster.link.NodeClient;
import io.spillway.cluster.link.RefusedCall;
import io.spillway.cluster.store.OpenReads;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes the other nodes for their volume status, and updates the conscience. An unresponsive node gets no new chunks.
 *
 * <p>As in SWIM, a node probes two peers each second, whatever the cluster's size. Responses name the nodes that
 * recently changed or became unreachable, and this node then probes those itself.
 */
public final class PeerMonitor implements AutoCloseable {
    /** Lists a node's open reads, once it has applied the log index given in the request. */
    public static final String READS_PATH = "/reads";
    public static final String STATUS_PATH = "/facts";
    /** Reports whether a node can reach the caller and has active clients, plus its gossip. */
    public static final String LEADER_PROBE_PATH = "/for-leader";
    private static final String UNREACHED = "unreached";
    private static final String IN_USE = "in-use";
    /** Precedes the status of a node that is copying the root's metadata, if the request has {@link #ASKS_COPYING}. */
    private static final String COPYING_LINE = "copying\n";
    private static final String ASKS_COPYING = "copying";
    /** Begins the first line of the status if it is asked for, and names the groups in which the node is stalled. */
    private static final String STALLED = "stalled";
    private static final Logger LOG = LoggerFactory.getLogger(PeerMonitor.class);
    /** Connections to a node are aborted once it has been silent for this long. */
    private static final long DISCONNECT_AFTER_NANOS = Duration.ofSeconds(5).toNanos();
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);
    private static final Duration FIRST_PROBE_WAIT = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    /** A node counts as unreachable after this long without a response. */
    private static final long UNREACHABLE_AFTER_NANOS = Duration.ofSeconds(3).toNanos();
    /** This allows for a restart or a cable change before the node's replicas are rebuilt elsewhere. */
    private static final long REBUILD_AFTER_NANOS = Duration.ofMinutes(10).toNanos();
    /**
     * Garbage collection waits so long for a node's open reads. After that, its readers of deleted objects may fail.
     */
    private static final long READ_GRACE_NANOS = Duration.ofSeconds(20).toNanos();
    private static final int PROBES_PER_ROUND = 2;
    /** Gossip lasts enough rounds to reach a thousand nodes. */
    private static final long GOSSIP_TTL_NANOS = Duration.ofSeconds(10).toNanos();

    private final GroupMember self;
    private final MemberDirectory directory;
    private final Conscience conscience;
    private final BlockBuffers buffers;
    private final ClientActivity clients;
    private final Map<NodeId, MonitoredPeer> peers = new ConcurrentHashMap<>();
    private final PeriodicTask heartbeat;
    private volatile boolean hasProbed;
    private final Deque<NodeId> probeQueue = new ArrayDeque<>();

    public PeerMonitor(GroupMember self, MemberDirectory directory, Conscience conscience, BlockBuffers buffers,
            ClientActivity clients) {
        this.self = self;
        this.directory = directory;
        this.conscience = conscience;
        this.buffers = buffers;
        this.clients = clients;
        this.heartbeat = PeriodicTask.of("node-heartbeat", PROBE_INTERVAL, this::probePeers).startNow();
    }

    private void probePeers() throws InterruptedException {
        List<Peer> members = directory.members();
        Set<NodeId> due = nextProbes();
        List<ChunkVolume> volumes = new ArrayList<>();
        Map<NodeId, NodeHealth> present = new HashMap<>();
        long newest = members.stream().mapToLong(Peer::commit).max().orElse(0);
        for (Peer member : members) {
            NodeId node = GroupMember.nodeOf(member.name());
            if (!node.equals(GroupMember.nodeOf(self.name()))) {
                NodeAddress address = GroupMember.addressOf(member);
                boolean hasJoined = hasProbed && !peers.containsKey(node);
                MonitoredPeer peer = peers.compute(node, (_, known) -> peerAt(address, node, known));
                if (due.contains(node) || peer.isSuspect) {
                    // A node that has just joined is asked at once, or writes would lack its volumes until the next
                    // round.
                    peer.probeAsync(hasJoined ? FIRST_PROBE_WAIT : Duration.ZERO);
                } else {
                    peer.lastHeardNanos = System.nanoTime();
                }
                peer.disconnectIfSilent();
                volumes.addAll(peer.volumes.values());
                present.put(node, peer.health(Math.max(0, newest - member.commit())));
            } else {
                present.put(node, new NodeHealth(Optional.of(conscience.facts()), 0, true, false));
            }
        }
        if (!members.isEmpty()) {
            peers.values().removeIf(peer -> {
                boolean isGone = !present.containsKey(peer.node);
                if (isGone) {
                    peer.client.close();
                }
                return isGone;
            });
            conscience.updatePeers(volumes, present);
            directory.groups().setCopyingPeers(peers.values().stream()
                    .filter(peer -> peer.isCopying && conscience.isReachable(peer.node)).map(peer -> peer.node)
                    .collect(Collectors.toSet()));
            directory.groups().setStalledPeers(peers.values().stream()
                    .filter(peer -> conscience.isReachable(peer.node))
                    .map(peer -> Map.entry(peer.node, peer.stalledGroups))
                    .filter(peer -> !peer.getValue().isEmpty())
                    .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
            hasProbed = true;
            conscience.setMarks(Marks.load(directory));
            handOverIfUnreached(members.size());
        }
    }

    /** Whether a round probes only some nodes. */
    private boolean usesGossip() {
        return peers.size() > PROBES_PER_ROUND;
    }

    private Set<NodeId> nextProbes() {
        if (!usesGossip()) {
            return peers.keySet();
        }
        if (probeQueue.size() < PROBES_PER_ROUND) {
            List<NodeId> all = new ArrayList<>(peers.keySet());
            Collections.shuffle(all);
            probeQueue.addAll(all);
        }
        return Stream.generate(probeQueue::poll).limit(Math.min(PROBES_PER_ROUND, probeQueue.size()))
                .collect(Collectors.toSet());
    }

    /** The nodes whose state has lately changed, each with a digest of that state. */
    public String gossip() {
        return peers.values().stream().filter(peer -> System.nanoTime() - peer.lastChangeNanos < GOSSIP_TTL_NANOS)
                .map(peer -> peer.node + "=" + peer.digest + ";").collect(Collectors.joining());
    }

    /** A firewall may let this node lead, since it reaches the others, while they cannot bring it their writes. */
    private void handOverIfUnreached(int members) {
        long without = peers.values().stream().filter(peer -> peer.cannotReachThisNode
                && !peer.isSilent(UNREACHABLE_AFTER_NANOS))
                .count();
        if (directory.leadsAny() && 2 * without > members) {
            LOG.warn(
                    "the other nodes cannot reach this node, so it gives up leadership. Check the network"
                            + " and firewalls");
            directory.handOverAll();
        }
    }

    private MonitoredPeer peerAt(NodeAddress address, NodeId node, @Nullable MonitoredPeer known) {
        if (known != null && known.client.address().equals(address)) {
            return known;
        }
        if (known != null) {
            known.client.close();
        }
        return new MonitoredPeer(node, new NodeClient(address, node, self.certificates()));
    }

    /** The connection to one peer, and its last known status. */
    private final class MonitoredPeer {
        private final NodeId node;
        private final NodeClient client;
        private final AtomicBoolean isProbing = new AtomicBoolean();
        private final Map<VolumeId, PeerVolume> volumes = new ConcurrentHashMap<>();
        private volatile Optional<NodeFacts> lastReport = Optional.empty();
        private volatile long lastHeardNanos = System.nanoTime();
        /** A suspect peer is probed every second until it responds. */
        private volatile boolean isSuspect = true;
        private volatile int digest;
        private volatile long lastChangeNanos = System.nanoTime() - GOSSIP_TTL_NANOS;
        private volatile OptionalLong readsFailSince = OptionalLong.empty();
        private volatile boolean isDisconnected;
        private volatile boolean cannotReachThisNode;
        private volatile boolean isCopying;
        private volatile Set<Integer> stalledGroups = Set.of();

        MonitoredPeer(NodeId node, NodeClient client) {
            this.node = node;
            this.client = client;
        }

        void probeAsync(Duration wait) throws InterruptedException {
            if (isProbing.compareAndSet(false, true)) {
                isSuspect = true;
                boolean _ = Thread.ofVirtual().name("other-node").start(() -> {
                    try {
                        probe();
                    } catch (IOException e) {
                        recordStateDigest(0);
                        LOG.debug("node {} does not answer: {}", node, e.getMessage());
                    } finally {
                        isProbing.set(false);
                    }
                }).join(wait);
            }
        }

        private void recordStateDigest(int state) {
            if (state != digest) {
                digest = state;
                lastChangeNanos = System.nanoTime();
            }
        }

        /** Fetches the peer's open reads. Returns none once it has failed to report them for too long. */
        private String fetchOpenReads(long applied) {
            try {
                if (isSilent(UNREACHABLE_AFTER_NANOS)) {
                    throw new IOException("it does not answer");
                }
                byte[] lines = client.call("GET", READS_PATH + "?applied=" + applied, new byte[0], TIMEOUT);
                readsFailSince = OptionalLong.empty();
                return new String(lines, StandardCharsets.US_ASCII);
            } catch (IOException e) {
                long since = readsFailSince.orElse(lastHeardNanos);
                readsFailSince = OptionalLong.of(since);
                if (System.nanoTime() - since < READ_GRACE_NANOS) {
                    throw new UncheckedIOException("node " + node + " may still read them: " + e.getMessage(), e);
                }
                return "";
            }
        }

        private void probe() throws IOException {
            String status = new String(
                    client.call("GET", STATUS_PATH + "?" + ASKS_COPYING + "=true&" + STALLED + "=true", new byte[0],
                            TIMEOUT),
                    StandardCharsets.UTF_8);
            int end = status.startsWith(STALLED + " ") ? status.indexOf('\n') + 1 : 0;
            stalledGroups = Arrays.stream(status.substring(0, end).strip().split(" ", -1)).skip(1).map(Integer::valueOf)
                    .collect(Collectors.toSet());
            status = status.substring(end);
            isCopying = status.startsWith(COPYING_LINE);
            NodeFacts answer = NodeFacts.decode(isCopying ? status.substring(COPYING_LINE.length()) : status);
            lastReport = Optional.of(answer);
            lastHeardNanos = System.nanoTime();
            if (isDisconnected) {
                readsFailSince = OptionalLong.empty();
            }
            isDisconnected = false;
            isSuspect = false;
            recordStateDigest((isCopying ? 2 : 1) + 2 * stalledGroups.size() + answer.volumes().values().stream()
                    .mapToInt(volume -> (volume.volume() + " " + volume.state() + (volume.freeBytes() > 0)).hashCode())
                    .sum());
            answer.volumes().keySet().forEach(id -> volumes.computeIfAbsent(id,
                    _ -> new PeerVolume(id, node, client, () -> status(id), buffers)));
            if (answer.absent().isEmpty()) {
                // Drop volumes that were removed from the configuration, so that their replicas are rebuilt. An absent
                // volume may return.
                volumes.keySet().retainAll(answer.volumes().keySet());
            }
            String words = directory.leadsAny() || usesGossip()
                    ? new String(client.call("GET", LEADER_PROBE_PATH, new byte[0], TIMEOUT), StandardCharsets.US_ASCII)
                    : "";
            cannotReachThisNode = words.contains(UNREACHED);
            if (words.contains("=")) {
                peers.values().stream().filter(peer -> words.contains(peer.node + "=")
                        && !words.contains(peer.node + "=" + peer.digest + ";"))
                        .forEach(peer -> peer.isSuspect = true);
            }
            if (words.contains(IN_USE)) {
                clients.recordPeerActivity();
            }
        }

        NodeHealth health(long behind) {
            return new NodeHealth(lastReport, behind, !isSilent(UNREACHABLE_AFTER_NANOS),
                    isSilent(REBUILD_AFTER_NANOS));
        }

        private void disconnectIfSilent() {
            if (!isDisconnected && isSilent(DISCONNECT_AFTER_NANOS)) {
                isDisconnected = true;
                client.abortCalls();
            }
        }

        private boolean isSilent(long time) {
            return System.nanoTime() - lastHeardNanos > time;
        }

        private VolumeStatus status(VolumeId id) {
            VolumeStatus last = lastReport.map(facts -> facts.volumes().get(id)).orElse(null);
            if (last == null) {
                return new VolumeStatus(id, new VolumeStatus.State.Fenced("its node no longer has it"), 0, 0);
            }
            return isSilent(UNREACHABLE_AFTER_NANOS)
                    ? new VolumeStatus(id, Conscience.NODE_UNREACHABLE,
                            last.totalBytes(), last.freeBytes())
                    : last;
        }
    }

    /**
     * Returns the chunk files that readers on any node may still open.
     *
     * @throws IOException if a node recently stopped responding, in which case no file may be deleted yet
     */
    public Map<ChunkReplica, Long> pinnedFiles(OpenReads own) throws IOException {
        long applied = directory.appliedIndex();
        Map<ChunkReplica, Long> all = new HashMap<>(own.pinnedFiles());
        try {
            peers.values().stream().gather(Gatherers.mapConcurrent(GroupMap.MAX_NODES,
                    peer -> peer.fetchOpenReads(applied)))
                    .flatMap(String::lines).map(line -> line.split(" ", 4))
                    .forEach(words -> all.merge(
                            new ChunkReplica(new ChunkId(words[0]), new NodeId(UUID.fromString(words[1])),
                                    new VolumeId(UUID.fromString(words[2]))),
                            Long.parseLong(words[3]), Math::max));
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
        return all;
    }

    /** Responds with the status of this node and its volumes. */
    public static void serveStatus(NodeCall call, Conscience conscience, MemberDirectory directory)
            throws IOException {
        String copying = call.parameter(ASKS_COPYING).isPresent() && directory.groups().isCopyingRoot()
                ? COPYING_LINE
                : "";
        Set<Integer> groups = call.parameter(STALLED).isPresent() ? directory.groups().stalledGroups() : Set.of();
        String stalled = groups.isEmpty()
                ? ""
                : groups.stream().map(String::valueOf).collect(Collectors.joining(" ", STALLED + " ", "\n"));
        call.respond(200, (stalled + copying + conscience.facts().encode()).getBytes(StandardCharsets.UTF_8));
    }

    /** Answers {@link #LEADER_PROBE_PATH}. */
    public static void serveLeaderProbe(NodeCall call, Conscience conscience, ClientActivity clients, String news)
            throws IOException {
        String words = (call.caller().map(conscience::isReachable).orElse(true) ? "" : UNREACHED) + " "
                + (clients.isRecentHere() ? IN_USE : "") + " " + news;
        call.respond(200, words.getBytes(StandardCharsets.US_ASCII));
    }

    /** Responds with the chunk files that this node's readers may still open. */
    public static void serveOpenReads(NodeCall call, MemberDirectory directory, OpenReads own) throws IOException {
        long applied = Long.parseLong(call.parameter("applied").orElse("0"));
        if (!directory.awaitApplied(applied, TIMEOUT.dividedBy(2))) {
            throw new RefusedCall(RefusedCall.BUSY, "this node is behind");
        }
        StringBuilder lines = new StringBuilder();
        own.pinnedFiles().forEach((file, length) -> lines.append(file.chunk()).append(' ').append(file.node())
                .append(' ')
                .append(file.volume()).append(' ').append(length).append('\n'));
        call.respond(200, lines.toString().getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public void close() {
        heartbeat.close();
        peers.values().forEach(peer -> peer.client.close());
    }
}
