package io.spillway.cluster.conscience;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.sun.management.OperatingSystemMXBean;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.InlineBytes;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.chunk.ChunkVolume.VolumeStatus;
import io.spillway.cluster.conscience.Scoring.Score;
import io.spillway.cluster.conscience.Scoring.Statistics;
import org.jspecify.annotations.Nullable;

/**
 * The registry of nodes and volumes, with their scores. Local volumes are fixed at startup; remote ones are known from
 * their nodes' last reports. Scores fall at once and recover slowly, so a flapping service gets little traffic.
 */
public final class Conscience {
    public static final int MAX_SCORE = 100;
    /** The state of another node's volume while that node is silent. */
    public static final VolumeStatus.State NODE_UNREACHABLE = new VolumeStatus.State.Fenced("its node does not answer");
    /** A volume's file system is asked at most this often, since every write asks for scores. */
    private static final Duration SCORE_TTL = Duration.ofSeconds(1);
    private static final int MAX_SUSPECTS = 1000;

    private final InstantSource clock;
    private final List<ChunkVolume> localVolumes;
    private final NodeFacts self;
    private final Scoring scoring;
    private volatile Set<VolumeId> lostVolumes;
    private volatile boolean recovered;
    private volatile Map<VolumeId, VolumeRecord> volumes;
    /** All nodes, including this one; empty on a standalone node. */
    private volatile Map<NodeId, NodeHealth> nodes = Map.of();
    private volatile Map<String, Mark> marks = Map.of();
    /** Volumes that have been out of service for a while, though their node answers. */
    private volatile Set<VolumeId> failedVolumes = Set.of();
    private final Set<SuspectMetachunk> suspectMetachunks = ConcurrentHashMap.newKeySet();
    private Instant refreshedAt = Instant.MIN;
    private List<VolumeScore> scores = List.of();
    private Map<VolumeId, VolumeScore> scoresById = Map.of();
    private List<NodeScore> nodeScores = List.of();

    /**
     * @param self this node's configured properties
     * @param lostVolumes the volumes declared lost; one that reappears no longer counts as lost
     */
    public Conscience(Collection<? extends ChunkVolume> volumes, NodeFacts self, Scoring scoring,
            Set<VolumeId> lostVolumes,
            InstantSource clock) {
        this.clock = clock;
        this.self = self;
        this.scoring = scoring;
        this.lostVolumes = Set.copyOf(lostVolumes);
        this.localVolumes = List.copyOf(volumes);
        Map<VolumeId, VolumeRecord> records = new LinkedHashMap<>();
        for (ChunkVolume volume : volumes) {
            if (records.put(volume.id(), new VolumeRecord(volume)) != null) {
                throw new IllegalArgumentException("volume " + volume.id() + " is configured twice");
            }
        }
        this.volumes = records;
    }

    /**
     * A node's last known status.
     *
     * @param facts its last report; empty if there has been none since this node started
     * @param behind its lag in log entries
     * @param isResponsive whether it reported in the last few seconds
     * @param isOffline whether it has been unreachable for so long that its replicas are rebuilt
     */
    public record NodeHealth(Optional<NodeFacts> facts, long behind, boolean isResponsive, boolean isOffline) {}

    /**
     * Updates the known nodes and remote volumes.
     *
     * @param others the remote volumes, including those of offline nodes
     * @param all all nodes, including this one
     */
    @SuppressWarnings("ReferenceEquality") // a new connection to a volume starts a new record
    public synchronized void updatePeers(Collection<? extends ChunkVolume> others, Map<NodeId, NodeHealth> all) {
        Map<VolumeId, VolumeRecord> records = new LinkedHashMap<>();
        for (ChunkVolume volume : Stream.concat(localVolumes.stream(), others.stream()).toList()) {
            VolumeRecord known = volumes.get(volume.id());
            records.put(volume.id(), known != null && known.volume() == volume ? known : new VolumeRecord(volume));
        }
        volumes = records;
        nodes = Map.copyOf(all);
        refreshScores(clock.instant());
    }

    /** Returns the status that this node reports to its peers. */
    public NodeFacts facts() {
        Map<VolumeId, VolumeStatus> states = new HashMap<>();
        localVolumes.forEach(volume -> states.put(volume.id(), volume.status()));
        return self.withStatus(
                ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                        ? Math.clamp(Math.round(MAX_SCORE * system.getCpuLoad()), 0, MAX_SCORE)
                        : 0,
                states);
    }

    /** Replaces the operators' marks, which are keyed by node or volume ID. */
    public synchronized void setMarks(Map<String, Mark> now) {
        if (!marks.equals(now)) {
            marks = Map.copyOf(now);
            refreshScores(clock.instant());
        }
    }

    /** Returns the operator's lock, drain or loss mark on a volume or node. */
    public Optional<Mark> findMark(Object id) {
        return Optional.ofNullable(marks.get(id.toString()));
    }

    /**
     * Returns whether there is exactly one node and one volume, and none is missing. False for the survivor of a
     * recovered cluster, which may be missing some.
     */
    public boolean hasOneVolume() {
        return nodeCount() == 1 && volumes.size() == 1 && self.absent().isEmpty() && (nodes.isEmpty() || !recovered);
    }

    /** Returns the number of nodes, including offline ones. */
    public int nodeCount() {
        return Math.max(1, nodes.size());
    }

    /**
     * Whether a node does not answer, or has not answered yet since this one was started, and may do so in a moment.
     */
    public boolean hasUnresponsiveNode() {
        return nodes.values().stream().anyMatch(node -> !node.isOffline && (!node.isResponsive
                || node.facts.isEmpty()));
    }

    /** Whether a node has just fallen silent. Its volumes show that before {@link #updatePeers} reports it. */
    public boolean hasJustLostNode() {
        return scores().stream()
                .anyMatch(score -> score.status().state().equals(NODE_UNREACHABLE) && isReachable(score.volume()
                        .node()));
    }

    /** Whether a node has answered in the last seconds, or is not known here. */
    public boolean isReachable(NodeId node) {
        NodeHealth known = nodes.get(node);
        return known == null || known.isResponsive;
    }

    /** Returns whether a node has been removed from the cluster. */
    public boolean isRemoved(NodeId node) {
        return !nodes.isEmpty() && !nodes.containsKey(node);
    }

    /**
     * A file with the node that has its volume now. Rows keep naming a lost node after another one has adopted its
     * volume.
     */
    public ChunkReplica withCurrentNode(ChunkReplica file) {
        VolumeRecord record = volumes.get(file.volume());
        return record == null || record.volume().node().equals(file.node())
                ? file
                : new ChunkReplica(file.chunk(), record.volume().node(), file.volume(), file.fragment());
    }

    public List<ChunkReplica> withCurrentNode(List<ChunkReplica> files) {
        return files.stream().map(this::withCurrentNode).toList();
    }

    /** Returns whether a replica counts towards redundancy: its node and volume are online, or were until recently. */
    public boolean isGood(ChunkReplica stored) {
        ChunkReplica replica = withCurrentNode(stored);
        NodeHealth node = nodes.get(replica.node());
        return replica.isMade() && !isRemoved(replica.node()) && (node == null || !node.isOffline)
                && !(findMark(replica.volume()).orElse(null) instanceof Mark.Lost)
                && !failedVolumes.contains(replica.volume())
                && (volumes.containsKey(replica.volume()) || hasNotReported(replica.node(), node));
    }

    /**
     * Returns whether an unavailable replica may come back, because its node is only offline or its disk is failed or
     * absent.
     */
    public boolean mayReturn(ChunkReplica stored) {
        ChunkReplica replica = withCurrentNode(stored);
        NodeHealth node = nodes.get(replica.node());
        NodeFacts facts = node == null ? self : node.facts.orElse(NodeFacts.UNKNOWN);
        return replica.isMade() && !isRemoved(replica.node()) && !isLost(replica.volume())
                && (node != null && node.isOffline || !facts.absent().isEmpty()
                        || failedVolumes.contains(replica.volume()));
    }

    /** Whether a copy's volume is known, and not fenced. */
    public boolean isReadable(ChunkReplica replica) {
        return scoreOf(replica.volume()).filter(score -> !(score.status().state() instanceof VolumeStatus.State.Fenced))
                .isPresent();
    }

    /** Returns whether a peer has not reported its volumes yet. */
    private boolean hasNotReported(NodeId id, @Nullable NodeHealth node) {
        return node != null && node.facts.isEmpty() && localVolumes.stream().noneMatch(one -> one.node().equals(id));
    }

    /** Returns whether a replica's volume or node is draining. */
    public boolean isDraining(ChunkReplica replica) {
        return Stream.of(findMark(replica.volume()), findMark(withCurrentNode(replica).node()))
                .flatMap(Optional::stream)
                .anyMatch(Mark.Draining.class::isInstance);
    }

    /** Returns a text that changes whenever replicas may need rebuilding or moving. */
    public String topologyFingerprint() {
        List<VolumeScore> _ = scores();
        return nodes.keySet().stream().map(NodeId::toString).sorted().toList() + " without "
                + nodes.entrySet().stream().filter(node -> node.getValue().isOffline).map(node -> node.getKey()
                        .toString())
                        .sorted().toList()
                + " on " + volumes.keySet().stream().map(VolumeId::toString).sorted().toList() + " but "
                + failedVolumes.stream().map(VolumeId::toString).sorted().toList()
                + marks.entrySet().stream().filter(mark -> !(mark.getValue() instanceof Mark.Locked))
                        .map(Object::toString).sorted().toList();
    }

    public List<ChunkVolume> localVolumes() {
        return localVolumes;
    }

    /**
     * How many chunks a job should write at once, to keep this node's disks busy and share their syncs. Each takes a
     * block of memory, or a few.
     */
    public int bulkWriteConcurrency() {
        int wanted = Math.max(8 * localVolumes().size(),
                localVolumes().stream().anyMatch(ChunkVolume::sharesSyncs) ? ChunkVolume.BULK_WRITES : 0);
        long heap = Runtime.getRuntime().maxMemory();
        return Math.clamp(heap < 256 << 20 ? 0 : Math.min(wanted, heap >> 21), 16, 512);
    }

    /** Finds a local or known remote volume. */
    public Optional<ChunkVolume> volume(VolumeId id) {
        return Optional.ofNullable(volumes.get(id)).map(VolumeRecord::volume);
    }

    /** The volume of a chunk file, or the reason why it cannot be reached. */
    public ChunkVolume volumeOf(ChunkReplica file) throws ChunkException {
        VolumeId id = file.volume();
        return volume(id).orElseThrow(() -> isLost(id)
                ? new ChunkException.VolumeLost(id)
                : new ChunkException.VolumeFailed(id,
                        "no node has it now; start its node, or configure it there again"));
    }

    /** Sorts replicas for reading: local ones first, then by read score. */
    public List<ChunkReplica> nearestFirst(List<ChunkReplica> replicas) {
        if (replicas.size() < 2 || nodes.isEmpty()) {
            return replicas;
        }
        Map<VolumeId, Integer> order = new HashMap<>();
        replicas.forEach(replica -> order.put(replica.volume(), scoreOf(replica.volume())
                .map(score -> isThisNode(score.volume().node()) ? -MAX_SCORE - 1 : -score.readScore()).orElse(1)));
        return replicas.stream().sorted(Comparator.comparing(replica -> order.getOrDefault(replica.volume(), 1)))
                .toList();
    }

    /**
     * Whether nothing will ever be read from this volume again: it was given up, or its node was restored without it.
     */
    public boolean isLost(VolumeId id) {
        return wasLostInRestore(id) || findMark(id).orElse(null) instanceof Mark.Lost;
    }

    /** Sets the volumes that the last restore did not find. */
    public void setLostInRestore(Set<VolumeId> missing) {
        lostVolumes = Set.copyOf(missing);
        recovered = true;
    }

    private boolean wasLostInRestore(VolumeId id) {
        return lostVolumes.contains(id) && !volumes.containsKey(id);
    }

    /**
     * Returns whether too few of a metachunk's files are available or may return. Losses from a restore are listed
     * separately and do not count.
     */
    public boolean areAllLost(List<ChunkReplica> replicas) {
        return !new Location.Local(replicas)
                .survivesOn(copy -> isGood(copy) || mayReturn(copy) || wasLostInRestore(copy.volume()));
    }

    /** Returns whether the location's only data was on lost volumes, or was inline and not restored. */
    public boolean isLost(Location location) {
        return switch (location) {
            case Location.Local local -> !local.survivesOn(file -> !isLost(file.volume()));
            case Location.Inline(InlineBytes bytes) -> bytes.length() == 0;
            case Location.Both _,Location.Remote _ -> false;
        };
    }

    public List<ChunkVolume> volumes() {
        return volumes.values().stream().map(VolumeRecord::volume).toList();
    }

    /** Returns all volumes' scores, at most one second old. */
    public synchronized List<VolumeScore> scores() {
        Instant now = clock.instant();
        if (Duration.between(refreshedAt, now).compareTo(SCORE_TTL) >= 0) {
            refreshScores(now);
        }
        return scores;
    }

    /** Returns a volume's score, or empty if the volume is unknown. */
    public synchronized Optional<VolumeScore> scoreOf(VolumeId volume) {
        List<VolumeScore> _ = scores();
        return Optional.ofNullable(scoresById.get(volume));
    }

    public boolean isThisNode(NodeId node) {
        return !localVolumes.isEmpty() && localVolumes.getFirst().node().equals(node);
    }

    /** Returns all nodes' scores, at most one second old. */
    public synchronized List<NodeScore> nodeScores() {
        List<VolumeScore> _ = scores();
        return nodeScores;
    }

    /** Takes note of a damaged chunk or a failed access, which lowers the volume's score for a while. */
    public synchronized void reportFault(VolumeId id, VolumeFault fault) {
        Instant now = clock.instant();
        Optional.ofNullable(volumes.get(id)).ifPresent(volume -> volume.recordFault(fault, now));
        refreshScores(now);
    }

    /** Returns whether every node has reported its volumes or is long offline. */
    public boolean haveAllNodesReported() {
        return nodes.values().stream().allMatch(node -> node.facts.isPresent() || node.isOffline);
    }

    /**
     * A metachunk in which a reader found a corrupt or missing replica.
     *
     * @param owner the version's ID
     */
    public record SuspectMetachunk(ContainerRef container, String owner, int index) {
        /**
         * Used as an index, this means that the version fails authentication although its checksums match. No scrub can
         * confirm or clear that.
         */
        public static final int TAMPERED = -1;
    }

    /** Queues a metachunk for prompt verification. If the queue is full, the next scrub finds the damage. */
    public void reportSuspect(SuspectMetachunk suspect) {
        if (suspectMetachunks.size() < MAX_SUSPECTS) {
            suspectMetachunks.add(suspect);
        }
    }

    /** Removes and returns the queued suspect metachunks. */
    public List<SuspectMetachunk> drainSuspects() {
        List<SuspectMetachunk> all = List.copyOf(suspectMetachunks);
        suspectMetachunks.removeAll(all);
        return all;
    }

    private void refreshScores(Instant now) {
        Map<NodeId, NodeScore> byNode = new LinkedHashMap<>();
        if (nodes.isEmpty()) {
            localVolumes.stream().findFirst().map(ChunkVolume::node).ifPresent(id -> byNode.put(id,
                    score(id, new NodeHealth(Optional.of(scoring.isDefault() ? self : facts()), 0, true, false))));
        }
        nodes.forEach((id, node) -> byNode.put(id, score(id, node)));
        List<VolumeScore> fresh = new ArrayList<>();
        volumes.values().forEach(record -> Optional.ofNullable(byNode.get(record.volume().node()))
                .ifPresent(node -> fresh.add(record.score(node, findMark(record.volume().id()), scoring, now))));
        scores = List.copyOf(fresh);
        scoresById = fresh.stream().collect(Collectors.toMap(score -> score.volume().id(), score -> score));
        failedVolumes = volumes.values().stream().filter(VolumeRecord::hasFailed).map(record -> record.volume().id())
                .collect(Collectors.toUnmodifiableSet());
        nodeScores = List.copyOf(byNode.values());
        refreshedAt = now;
    }

    private NodeScore score(NodeId id, NodeHealth node) {
        NodeFacts facts = node.facts.orElse(NodeFacts.UNKNOWN);
        if (!node.isResponsive) {
            return new NodeScore(id, facts, 0, 0, true,
                    node.isOffline ? "unreachable, and its replicas are being rebuilt" : "does not answer");
        }
        Statistics statistics = new Statistics(0, 0, node.behind, facts, Set.of());
        Optional<Mark> mark = findMark(id);
        return new NodeScore(id, facts,
                Math.min(scoring.evaluate(Score.NODE_WRITE, statistics), mark.map(Mark::maxWriteScore)
                        .orElse(MAX_SCORE)),
                Math.min(scoring.evaluate(Score.NODE_READ, statistics), mark.map(Mark::maxReadScore).orElse(MAX_SCORE)),
                false,
                mark.map(Mark::displayText).orElse(node.behind > 0 ? node.behind + " entries behind" : "online"));
    }

    /** A kind of error seen while using a volume. */
    public enum VolumeFault {
        DAMAGED_CHUNK, MISSING_CHUNK, FAILED_ACCESS
    }

    /**
     * A volume's fitness for writes and reads.
     *
     * @param slots the labels by which storage policies select it
     * @param node its node's last report
     * @param score the write score, from 0 (no writes) to 100
     * @param readScore the read score
     * @param reason the explanation of the scores
     * @param faults the counts since this node started
     */
    public record VolumeScore(ChunkVolume volume, VolumeStatus status, Set<String> slots, NodeFacts node, int score,
            int readScore, String reason, Map<VolumeFault, Long> faults) {
        public VolumeScore {
            slots = Set.copyOf(slots);
            faults = Map.copyOf(faults);
        }
    }

    /** A node's write and read scores, which cap those of its volumes. */
    public record NodeScore(NodeId node, NodeFacts facts, int writeScore, int readScore, boolean isSilent,
            String reason) {}

    /** The volumes that were abandoned, or did not come with a restore. */
    public Set<VolumeId> lostVolumes() {
        return Stream
                .concat(lostVolumes.stream(),
                        marks.entrySet().stream().filter(mark -> mark.getValue() instanceof Mark.Lost)
                                .map(mark -> new VolumeId(UUID.fromString(mark.getKey()))))
                .filter(this::isLost).collect(Collectors.toSet());
    }
}
