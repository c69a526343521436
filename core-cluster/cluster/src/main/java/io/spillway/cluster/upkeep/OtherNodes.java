package io.spillway.cluster.upkeep;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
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

import io.spillway.cluster.account.ClientUse;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.chunk.BlockBuffers;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.chunk.ChunkVolume.VolumeStatus;
import io.spillway.cluster.chunk.OtherNodeVolume;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.conscience.Conscience.OtherNode;
import io.spillway.cluster.conscience.NodeFacts;
import io.spillway.cluster.directory.engine.GroupMember;
import io.spillway.cluster.directory.engine.MemberDirectory;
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
public final class OtherNodes implements AutoCloseable {
    /** Lists a node's open reads, once it has applied the log index given in the request. */
    public static final String READS = "/reads";
    public static final String FACTS = "/facts";
    /** Reports whether a node can reach the caller and has active clients, plus its gossip. */
    public static final String FOR_LEADER = "/for-leader";
    private static final String UNREACHED = "unreached";
    private static final String IN_USE = "in-use";
    private static final Logger LOG = LoggerFactory.getLogger(OtherNodes.class);
    /** Connections to a node are aborted once it has been silent for this long. */
    private static final long GONE = Duration.ofSeconds(5).toNanos();
    private static final Duration EVERY = Duration.ofSeconds(1);
    private static final Duration FIRST_ANSWER = Duration.ofSeconds(1);
    private static final Duration PATIENCE = Duration.ofSeconds(2);
    /** A node counts as unreachable after this long without a response. */
    private static final long SILENCE = Duration.ofSeconds(3).toNanos();
    /** This allows for a restart or a cable change before the node's replicas are rebuilt elsewhere. */
    private static final long AWAY = Duration.ofMinutes(10).toNanos();
    /** Garbage collection waits so long for a node's open reads. After that, its readers of deleted objects may fail. */
    private static final long LONGEST_READ = Duration.ofSeconds(20).toNanos();
    private static final int PROBES = 2;
    /** Gossip lasts enough rounds to reach a thousand nodes. */
    private static final long NEWS = Duration.ofSeconds(10).toNanos();

    private final GroupMember self;
    private final MemberDirectory directory;
    private final Conscience conscience;
    private final BlockBuffers buffers;
    private final ClientUse clients;
    private final Map<NodeId, Other> others = new ConcurrentHashMap<>();
    private final PeriodicTask heartbeat;
    private volatile boolean hasLooked;
    private final Deque<NodeId> turns = new ArrayDeque<>();

    public OtherNodes(GroupMember self, MemberDirectory directory, Conscience conscience, BlockBuffers buffers,
            ClientUse clients) {
        this.self = self;
        this.directory = directory;
        this.conscience = conscience;
        this.buffers = buffers;
        this.clients = clients;
        this.heartbeat = PeriodicTask.of("node-heartbeat", EVERY, this::look).startNow();
    }

    private void look() throws InterruptedException {
        List<Peer> members = directory.members();
        Set<NodeId> due = nextProbes();
        List<ChunkVolume> volumes = new ArrayList<>();
        Map<NodeId, OtherNode> present = new HashMap<>();
        long newest = members.stream().mapToLong(Peer::commit).max().orElse(0);
        for (Peer member : members) {
            NodeId node = GroupMember.nodeOf(member.name());
            if (!node.equals(GroupMember.nodeOf(self.name()))) {
                NodeAddress address = GroupMember.addressOf(member);
                boolean hasJoined = hasLooked && !others.containsKey(node);
                Other other = others.compute(node, (_, known) -> at(address, node, known));
                if (due.contains(node) || other.isSuspect) {
                    // A node that has just joined is asked at once, or writes would lack its volumes until the next round.
                    other.askAside(hasJoined ? FIRST_ANSWER : Duration.ZERO);
                } else {
                    other.heard = System.nanoTime();
                }
                other.hangUpIfGone();
                volumes.addAll(other.volumes.values());
                present.put(node, other.seen(Math.max(0, newest - member.commit())));
            } else {
                present.put(node, new OtherNode(Optional.of(conscience.facts()), 0, true, false));
            }
        }
        if (!members.isEmpty()) {
            others.values().removeIf(other -> {
                boolean isGone = !present.containsKey(other.node);
                if (isGone) {
                    other.client.close();
                }
                return isGone;
            });
            conscience.others(volumes, present);
            hasLooked = true;
            conscience.marked(Marks.of(directory));
            handOverIfUnreached(members.size());
        }
    }

    /** Whether a round probes only some nodes. Format 23 nodes pass no news on. */
    private boolean gossips() {
        return others.size() > PROBES && directory.levels().current().isAtLeast(FormatLevel.V24);
    }

    private Set<NodeId> nextProbes() {
        if (!gossips()) {
            return others.keySet();
        }
        if (turns.size() < PROBES) {
            List<NodeId> all = new ArrayList<>(others.keySet());
            Collections.shuffle(all);
            turns.addAll(all);
        }
        return Stream.generate(turns::poll).limit(Math.min(PROBES, turns.size())).collect(Collectors.toSet());
    }

    /** The nodes whose state has lately changed, each with a digest of that state. */
    public String news() {
        return others.values().stream().filter(other -> System.nanoTime() - other.changed < NEWS)
                .map(other -> other.node + "=" + other.digest + ";").collect(Collectors.joining());
    }

    /** A firewall may let this node lead, since it reaches the others, while they cannot bring it their writes. */
    private void handOverIfUnreached(int members) {
        long without = others.values().stream().filter(other -> other.isWithoutThis && !other.isSilent(SILENCE))
                .count();
        if (directory.leadsAny() && 2 * without > members) {
            LOG.warn(
                    "the other nodes cannot reach this node, so it gives up leadership. Check the network and firewalls");
            directory.handOverAll();
        }
    }

    private Other at(NodeAddress address, NodeId node, @Nullable Other known) {
        if (known != null && known.client.address().equals(address)) {
            return known;
        }
        if (known != null) {
            known.client.close();
        }
        return new Other(node, new NodeClient(address, node, self.certificates()));
    }

    /** The connection to one peer, and its last known status. */
    private final class Other {
        private final NodeId node;
        private final NodeClient client;
        private final AtomicBoolean isAsked = new AtomicBoolean();
        private final Map<VolumeId, OtherNodeVolume> volumes = new ConcurrentHashMap<>();
        private volatile Optional<NodeFacts> told = Optional.empty();
        private volatile long heard = System.nanoTime();
        /** A suspect peer is probed every second until it responds. */
        private volatile boolean isSuspect = true;
        private volatile int digest;
        private volatile long changed = System.nanoTime() - NEWS;
        private volatile OptionalLong readsFailSince = OptionalLong.empty();
        private volatile boolean isHungUp;
        private volatile boolean isWithoutThis;

        Other(NodeId node, NodeClient client) {
            this.node = node;
            this.client = client;
        }

        void askAside(Duration wait) throws InterruptedException {
            if (isAsked.compareAndSet(false, true)) {
                isSuspect = true;
                boolean _ = Thread.ofVirtual().name("other-node").start(() -> {
                    try {
                        ask();
                    } catch (IOException e) {
                        note(0);
                        LOG.debug("node {} does not answer: {}", node, e.getMessage());
                    } finally {
                        isAsked.set(false);
                    }
                }).join(wait);
            }
        }

        private void note(int state) {
            if (state != digest) {
                digest = state;
                changed = System.nanoTime();
            }
        }

        /** Fetches the peer's open reads. Returns none once it has failed to report them for too long. */
        private String reads(long applied) {
            try {
                if (isSilent(SILENCE)) {
                    throw new IOException("it does not answer");
                }
                byte[] lines = client.call("GET", READS + "?applied=" + applied, new byte[0], PATIENCE);
                readsFailSince = OptionalLong.empty();
                return new String(lines, StandardCharsets.US_ASCII);
            } catch (IOException e) {
                long since = readsFailSince.orElse(heard);
                readsFailSince = OptionalLong.of(since);
                if (System.nanoTime() - since < LONGEST_READ) {
                    throw new UncheckedIOException("node " + node + " may still read them: " + e.getMessage(), e);
                }
                return "";
            }
        }

        private void ask() throws IOException {
            NodeFacts answer = NodeFacts.decode(
                    new String(client.call("GET", FACTS, new byte[0], PATIENCE), StandardCharsets.UTF_8));
            told = Optional.of(answer);
            heard = System.nanoTime();
            if (isHungUp) {
                readsFailSince = OptionalLong.empty();
            }
            isHungUp = false;
            isSuspect = false;
            note(1 + answer.volumes().values().stream()
                    .mapToInt(volume -> (volume.volume() + " " + volume.state() + (volume.freeBytes() > 0)).hashCode())
                    .sum());
            answer.volumes().keySet().forEach(id -> volumes.computeIfAbsent(id,
                    _ -> new OtherNodeVolume(id, node, client, () -> status(id), buffers)));
            if (answer.absent().isEmpty()) {
                // Drop volumes that were removed from the configuration, so that their replicas are rebuilt. An absent
                // volume may return.
                volumes.keySet().retainAll(answer.volumes().keySet());
            }
            String words = directory.leadsAny() || gossips()
                    ? new String(client.call("GET", FOR_LEADER, new byte[0], PATIENCE), StandardCharsets.US_ASCII)
                    : "";
            isWithoutThis = words.contains(UNREACHED);
            if (words.contains("=")) {
                others.values().stream().filter(other -> words.contains(other.node + "=")
                        && !words.contains(other.node + "=" + other.digest + ";"))
                        .forEach(other -> other.isSuspect = true);
            }
            if (words.contains(IN_USE)) {
                clients.noteElsewhere();
            }
        }

        OtherNode seen(long behind) {
            return new OtherNode(told, behind, !isSilent(SILENCE), isSilent(AWAY));
        }

        private void hangUpIfGone() {
            if (!isHungUp && isSilent(GONE)) {
                isHungUp = true;
                client.hangUp();
            }
        }

        private boolean isSilent(long time) {
            return System.nanoTime() - heard > time;
        }

        private VolumeStatus status(VolumeId id) {
            VolumeStatus last = told.map(facts -> facts.volumes().get(id)).orElse(null);
            if (last == null) {
                return new VolumeStatus(id, new VolumeStatus.State.Fenced("its node no longer has it"), 0, 0);
            }
            return isSilent(SILENCE)
                    ? new VolumeStatus(id, Conscience.SILENT,
                            last.totalBytes(), last.freeBytes())
                    : last;
        }
    }

    /**
     * Returns the chunk files that readers on any node may still open.
     *
     * @throws IOException if a node recently stopped responding, in which case no file may be deleted yet
     */
    public Map<ChunkReplica, Long> reads(OpenReads own) throws IOException {
        long applied = directory.appliedIndex();
        Map<ChunkReplica, Long> all = new HashMap<>(own.files());
        try {
            others.values().stream().gather(Gatherers.mapConcurrent(GroupMap.MAX_NODES, other -> other.reads(applied)))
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
    public static void tellFacts(NodeCall call, Conscience conscience) throws IOException {
        call.answer(200, conscience.facts().encode().getBytes(StandardCharsets.UTF_8));
    }

    /** Answers {@link #FOR_LEADER}. */
    public static void tellLeader(NodeCall call, Conscience conscience, ClientUse clients, String news)
            throws IOException {
        String words = (call.caller().map(conscience::reaches).orElse(true) ? "" : UNREACHED) + " "
                + (clients.isRecentHere() ? IN_USE : "") + " " + news;
        call.answer(200, words.getBytes(StandardCharsets.US_ASCII));
    }

    /** Responds with the chunk files that this node's readers may still open. */
    public static void tellReads(NodeCall call, MemberDirectory directory, OpenReads own) throws IOException {
        long applied = Long.parseLong(call.parameter("applied").orElse("0"));
        if (!directory.awaitApplied(applied, PATIENCE.dividedBy(2))) {
            throw new RefusedCall(RefusedCall.BUSY, "this node is behind");
        }
        StringBuilder lines = new StringBuilder();
        own.files().forEach((file, length) -> lines.append(file.chunk()).append(' ').append(file.node()).append(' ')
                .append(file.volume()).append(' ').append(length).append('\n'));
        call.answer(200, lines.toString().getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public void close() {
        heartbeat.close();
        others.values().forEach(other -> other.client.close());
    }
}
