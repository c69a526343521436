package io.spillway.cluster.conscience;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
 * The registry of services: nodes, and their volumes. This node's own volumes are the same while it runs, and those of other nodes are
 * known as those last told. Scores follow what happens: they fall at once, and rise slowly, so that one that comes and goes is used
 * little.
 */
public final class Conscience {
    /** The best score. */
    public static final int MAX = 100;
    /** The state of another node's volume while that node is silent. */
    public static final VolumeStatus.State SILENT = new VolumeStatus.State.Fenced("its node does not answer");
    /** A volume's file system is asked at most this often, since every write asks for scores. */
    private static final Duration FRESH = Duration.ofSeconds(1);
    private static final int MOST_DOUBTS = 1000;

    private final InstantSource clock;
    private final List<ChunkVolume> own;
    private final NodeFacts self;
    private final Scoring scoring;
    private volatile Set<VolumeId> lost;
    private volatile boolean recovered;
    private volatile Map<VolumeId, VolumeRecord> volumes;
    /** All of them, this one among them; none while this node is alone. */
    private volatile Map<NodeId, OtherNode> nodes = Map.of();
    private volatile Map<String, Mark> marks = Map.of();
    /** Volumes that have been out of service for a while, though their node answers. */
    private volatile Set<VolumeId> failed = Set.of();
    private final Set<Doubt> doubts = ConcurrentHashMap.newKeySet();
    private Instant asked = Instant.MIN;
    private List<VolumeScore> scores = List.of();
    private Map<VolumeId, VolumeScore> scoresById = Map.of();
    private List<NodeScore> nodeScores = List.of();

    /**
     * Knows this node's volumes.
     *
     * @param self what the configuration says of this node
     * @param lost volumes that are given up; one that is found again after all is no longer lost
     */
    public Conscience(Collection<? extends ChunkVolume> volumes, NodeFacts self, Scoring scoring, Set<VolumeId> lost,
            InstantSource clock) {
        this.clock = clock;
        this.self = self;
        this.scoring = scoring;
        this.lost = Set.copyOf(lost);
        this.own = List.copyOf(volumes);
        Map<VolumeId, VolumeRecord> records = new LinkedHashMap<>();
        for (ChunkVolume volume : volumes) {
            if (records.put(volume.id(), new VolumeRecord(volume)) != null) {
                throw new IllegalArgumentException("volume " + volume.id() + " is configured twice");
            }
        }
        this.volumes = records;
    }

    /**
     * What is known of a node.
     *
     * @param facts as it last told them; empty if it has not since this node started
     * @param behind entries of the log that it lacks
     * @param answers whether it has told them in the last seconds
     * @param isAway whether it has been silent for so long that its copies are made anew
     */
    public record OtherNode(Optional<NodeFacts> facts, long behind, boolean answers, boolean isAway) {}

    /**
     * Tells of the other nodes.
     *
     * @param others their volumes, those of nodes that are away too
     * @param all the nodes, this one among them
     */
    @SuppressWarnings("ReferenceEquality") // a new connection to a volume starts a new record
    public synchronized void others(Collection<? extends ChunkVolume> others, Map<NodeId, OtherNode> all) {
        Map<VolumeId, VolumeRecord> records = new LinkedHashMap<>();
        for (ChunkVolume volume : Stream.concat(own.stream(), others.stream()).toList()) {
            VolumeRecord known = volumes.get(volume.id());
            records.put(volume.id(), known != null && known.volume == volume ? known : new VolumeRecord(volume));
        }
        volumes = records;
        nodes = Map.copyOf(all);
        refresh(clock.instant());
    }

    /** What this node tells others. */
    public NodeFacts facts() {
        Map<VolumeId, VolumeStatus> states = new HashMap<>();
        own.forEach(volume -> states.put(volume.id(), volume.status()));
        return self.now(
                ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                        ? Math.clamp(Math.round(MAX * system.getCpuLoad()), 0, MAX)
                        : 0,
                states);
    }

    /** Takes over what operators have said of services, by their ids. */
    public synchronized void marked(Map<String, Mark> now) {
        if (!marks.equals(now)) {
            marks = Map.copyOf(now);
            refresh(clock.instant());
        }
    }

    /** What an operator has said of a volume or node. */
    public Optional<Mark> mark(Object id) {
        return Optional.ofNullable(marks.get(id.toString()));
    }

    /** Whether this node is alone with one volume, and misses no other. A recovered cluster's survivor may. */
    public boolean hasOneVolume() {
        return nodes() == 1 && volumes.size() == 1 && self.absent().isEmpty() && (nodes.isEmpty() || !recovered);
    }

    /** How many nodes there are, also those that are away. */
    public int nodes() {
        return Math.max(1, nodes.size());
    }

    /** Whether a node does not answer, or has not answered yet since this one was started, and may do so in a moment. */
    public boolean missesNode() {
        return nodes.values().stream().anyMatch(node -> !node.isAway && (!node.answers || node.facts.isEmpty()));
    }

    /** Whether a node has just fallen silent. Its volumes show that before {@link #others} reports it. */
    public boolean hasJustLostNode() {
        return scores().stream()
                .anyMatch(score -> score.status().state().equals(SILENT) && reaches(score.volume().node()));
    }

    /** Whether a node has answered in the last seconds, or is not known here. */
    public boolean reaches(NodeId node) {
        OtherNode known = nodes.get(node);
        return known == null || known.answers;
    }

    /** Whether a node was taken out, with all that it had. */
    public boolean isGone(NodeId node) {
        return !nodes.isEmpty() && !nodes.containsKey(node);
    }

    /** A file with the node that has its volume now. Rows keep naming a lost node after another one has adopted its volume. */
    public ChunkReplica located(ChunkReplica file) {
        VolumeRecord record = volumes.get(file.volume());
        return record == null || record.volume.node().equals(file.node())
                ? file
                : new ChunkReplica(file.chunk(), record.volume.node(), file.volume(), file.fragment());
    }

    public List<ChunkReplica> located(List<ChunkReplica> files) {
        return files.stream().map(this::located).toList();
    }

    /** Whether a copy can be counted on: its node and volume are there, or were a moment ago. */
    public boolean isGood(ChunkReplica stored) {
        ChunkReplica replica = located(stored);
        OtherNode node = nodes.get(replica.node());
        return replica.isMade() && !isGone(replica.node()) && (node == null || !node.isAway)
                && !(mark(replica.volume()).orElse(null) instanceof Mark.Lost) && !failed.contains(replica.volume())
                && (volumes.containsKey(replica.volume()) || isUnheard(replica.node(), node));
    }

    /** Whether a copy that is not good may be so again: its node is only away, or its disk has failed or is absent. */
    public boolean mayReturn(ChunkReplica stored) {
        ChunkReplica replica = located(stored);
        OtherNode node = nodes.get(replica.node());
        NodeFacts facts = node == null ? self : node.facts.orElse(NodeFacts.NOTHING);
        return replica.isMade() && !isGone(replica.node()) && !isLost(replica.volume())
                && (node != null && node.isAway || !facts.absent().isEmpty() || failed.contains(replica.volume()));
    }

    /** Whether a copy's volume is known, and not fenced. */
    public boolean isReadable(ChunkReplica replica) {
        return scoreOf(replica.volume()).filter(score -> !(score.status().state() instanceof VolumeStatus.State.Fenced))
                .isPresent();
    }

    /** Which volumes such a node has is not known here yet. */
    private boolean isUnheard(NodeId id, @Nullable OtherNode node) {
        return node != null && node.facts.isEmpty() && own.stream().noneMatch(one -> one.node().equals(id));
    }

    /** Whether a copy is to go elsewhere, though it is good. */
    public boolean isLeaving(ChunkReplica replica) {
        return Stream.of(mark(replica.volume()), mark(located(replica).node())).flatMap(Optional::stream)
                .anyMatch(Mark.Draining.class::isInstance);
    }

    /** When this text changes, copies may have to be made or moved. */
    public String state() {
        List<VolumeScore> _ = scores();
        return nodes.keySet().stream().map(NodeId::toString).sorted().toList() + " without "
                + nodes.entrySet().stream().filter(node -> node.getValue().isAway).map(node -> node.getKey().toString())
                        .sorted().toList()
                + " on " + volumes.keySet().stream().map(VolumeId::toString).sorted().toList() + " but "
                + failed.stream().map(VolumeId::toString).sorted().toList()
                + marks.entrySet().stream().filter(mark -> !(mark.getValue() instanceof Mark.Locked))
                        .map(Object::toString).sorted().toList();
    }

    /** The volumes of this node. */
    public List<ChunkVolume> own() {
        return own;
    }

    /** How many chunks a job should write at once, to keep this node's disks busy and share their syncs. Each takes a block of memory, or a few. */
    public int bulkWrites() {
        int wanted = Math.max(8 * own().size(),
                own().stream().anyMatch(ChunkVolume::sharesSyncs) ? ChunkVolume.BULK_WRITES : 0);
        long heap = Runtime.getRuntime().maxMemory();
        return Math.clamp(heap < 256 << 20 ? 0 : Math.min(wanted, heap >> 21), 16, 512);
    }

    /** The volume with this id, if it is one of this node's, or of another one that is known. */
    public Optional<ChunkVolume> volume(VolumeId id) {
        return Optional.ofNullable(volumes.get(id)).map(record -> record.volume);
    }

    /** The volume of a chunk file, or the reason why it cannot be reached. */
    public ChunkVolume volumeOf(ChunkReplica file) throws ChunkException {
        VolumeId id = file.volume();
        return volume(id).orElseThrow(() -> isLost(id)
                ? new ChunkException.VolumeLost(id)
                : new ChunkException.VolumeFailed(id,
                        "no node has it now; start its node, or configure it there again"));
    }

    /** Copies on this node first, then those that are best to read from. */
    public List<ChunkReplica> nearestFirst(List<ChunkReplica> replicas) {
        if (replicas.size() < 2 || nodes.isEmpty()) {
            return replicas;
        }
        Map<VolumeId, Integer> order = new HashMap<>();
        replicas.forEach(replica -> order.put(replica.volume(), scoreOf(replica.volume())
                .map(score -> isThisNode(score.volume().node()) ? -MAX - 1 : -score.reading()).orElse(1)));
        return replicas.stream().sorted(Comparator.comparing(replica -> order.getOrDefault(replica.volume(), 1)))
                .toList();
    }

    /** Whether nothing will ever be read from this volume again: it was given up, or its node was restored without it. */
    public boolean isLost(VolumeId id) {
        return wentBeforeRestore(id) || mark(id).orElse(null) instanceof Mark.Lost;
    }

    /** Sets the volumes that the last restore did not find. */
    public void restoredWithout(Set<VolumeId> missing) {
        lost = Set.copyOf(missing);
        recovered = true;
    }

    private boolean wentBeforeRestore(VolumeId id) {
        return lost.contains(id) && !volumes.containsKey(id);
    }

    /** Whether too few of a metachunk's files are good or may be so again. What a restore could not bring has a list of its own. */
    public boolean areAllLost(List<ChunkReplica> replicas) {
        return !new Location.Local(replicas)
                .survivesOn(copy -> isGood(copy) || mayReturn(copy) || wentBeforeRestore(copy.volume()));
    }

    /** Whether bytes were at this place alone, and went with a node that was restored without them. */
    public boolean isLost(Location location) {
        return switch (location) {
            case Location.Local local -> !local.survivesOn(file -> !isLost(file.volume()));
            case Location.Inline(InlineBytes bytes) -> bytes.length() == 0;
            case Location.Both _,Location.Remote _ -> false;
        };
    }

    public List<ChunkVolume> volumes() {
        return volumes.values().stream().map(record -> record.volume).toList();
    }

    /** All volumes with their scores of the last second. */
    public synchronized List<VolumeScore> scores() {
        Instant now = clock.instant();
        if (Duration.between(asked, now).compareTo(FRESH) >= 0) {
            refresh(now);
        }
        return scores;
    }

    /** Empty if the volume is unknown. */
    public synchronized Optional<VolumeScore> scoreOf(VolumeId volume) {
        List<VolumeScore> _ = scores();
        return Optional.ofNullable(scoresById.get(volume));
    }

    public boolean isThisNode(NodeId node) {
        return !own.isEmpty() && own.getFirst().node().equals(node);
    }

    /** All nodes with their scores of the last second. */
    public synchronized List<NodeScore> nodeScores() {
        List<VolumeScore> _ = scores();
        return nodeScores;
    }

    /** Takes note of a damaged chunk or a failed access, which lowers the volume's score for a while. */
    public synchronized void report(VolumeId id, VolumeFault fault) {
        Instant now = clock.instant();
        Optional.ofNullable(volumes.get(id)).ifPresent(volume -> volume.note(fault, now));
        refresh(now);
    }

    /** Whether all nodes have told of their volumes, or have been away for long. */
    public boolean isComplete() {
        return nodes.values().stream().allMatch(node -> node.facts.isPresent() || node.isAway);
    }

    /**
     * A metachunk of which a reader has found a copy damaged or missing.
     *
     * @param owner the version's id
     */
    public record Doubt(ContainerRef container, String owner, int index) {
        /** In place of an index: the version fails authentication, although its checksums hold. No scrub can confirm or clear that. */
        public static final int TAMPERED = -1;
    }

    /** Has the copies of a metachunk looked at soon. Those that are too many are found by the next regular look. */
    public void doubt(Doubt doubt) {
        if (doubts.size() < MOST_DOUBTS) {
            doubts.add(doubt);
        }
    }

    /** Those since the last call. */
    public List<Doubt> doubts() {
        List<Doubt> all = List.copyOf(doubts);
        doubts.removeAll(all);
        return all;
    }

    private void refresh(Instant now) {
        Map<NodeId, NodeScore> byNode = new LinkedHashMap<>();
        if (nodes.isEmpty()) {
            own.stream().findFirst().map(ChunkVolume::node).ifPresent(id -> byNode.put(id,
                    score(id, new OtherNode(Optional.of(scoring.isUsual() ? self : facts()), 0, true, false))));
        }
        nodes.forEach((id, node) -> byNode.put(id, score(id, node)));
        List<VolumeScore> fresh = new ArrayList<>();
        volumes.values().forEach(record -> Optional.ofNullable(byNode.get(record.volume.node()))
                .ifPresent(node -> fresh.add(record.score(node, mark(record.volume.id()), scoring, now))));
        scores = List.copyOf(fresh);
        scoresById = fresh.stream().collect(Collectors.toMap(score -> score.volume().id(), score -> score));
        failed = volumes.values().stream().filter(record -> record.hasFailed).map(record -> record.volume.id())
                .collect(Collectors.toUnmodifiableSet());
        nodeScores = List.copyOf(byNode.values());
        asked = now;
    }

    private NodeScore score(NodeId id, OtherNode node) {
        NodeFacts facts = node.facts.orElse(NodeFacts.NOTHING);
        if (!node.answers) {
            return new NodeScore(id, facts, 0, 0, true,
                    node.isAway ? "unreachable, and its replicas are being rebuilt" : "does not answer");
        }
        Statistics statistics = new Statistics(0, 0, node.behind, facts, Set.of());
        Optional<Mark> mark = mark(id);
        return new NodeScore(id, facts,
                Math.min(scoring.of(Score.NODE_WRITE, statistics), mark.map(Mark::mostForWriting).orElse(MAX)),
                Math.min(scoring.of(Score.NODE_READ, statistics), mark.map(Mark::mostForReading).orElse(MAX)), false,
                mark.map(Mark::words).orElse(node.behind > 0 ? node.behind + " entries behind" : "online"));
    }

    /** What a user of a volume met. */
    public enum VolumeFault {
        DAMAGED_CHUNK, MISSING_CHUNK, FAILED_ACCESS
    }

    /** What is remembered of one volume. */
    private static final class VolumeRecord {
        private static final Duration MEMORY = Duration.ofMinutes(10);
        /** More of them change no score, so older ones need not be kept. */
        private static final int KEPT_FAULTS = 5;
        /** After a fault, a volume is as good as before in some twenty seconds. */
        private static final int RISE_A_SECOND = 5;
        /** Time to plug a cable in again. After that, its copies are made anew on others. */
        private static final Duration FAILED = Duration.ofMinutes(1);

        private final ChunkVolume volume;
        private final Map<VolumeFault, Long> faults = new EnumMap<>(VolumeFault.class);
        private final Deque<Instant> recent = new ArrayDeque<>();
        private Instant lastFailure = Instant.EPOCH.minus(MEMORY);
        private int last = MAX;
        private Instant since = Instant.MIN;
        private @Nullable Instant fenced;
        private boolean hasFailed;

        VolumeRecord(ChunkVolume volume) {
            this.volume = volume;
        }

        void note(VolumeFault fault, Instant now) {
            if (fault == VolumeFault.FAILED_ACCESS) {
                // One dropped link fails all requests in flight, which says no more about the disk than one of them.
                if (Duration.between(lastFailure, now).abs().toSeconds() < 1) {
                    return;
                }
                lastFailure = now;
            }
            faults.merge(fault, 1L, Long::sum);
            recent.addLast(now);
            if (recent.size() > KEPT_FAULTS) {
                recent.removeFirst();
            }
        }

        VolumeScore score(NodeScore node, Optional<Mark> mark, Scoring scoring, Instant now) {
            while (!recent.isEmpty() && Duration.between(recent.getFirst(), now).compareTo(MEMORY) > 0) {
                recent.removeFirst();
            }
            VolumeStatus status = volume.status();
            // Of a silent node nobody knows, and that has more time.
            if (!node.isSilent) {
                fenced = status.state() instanceof VolumeStatus.State.Fenced
                        ? Objects.requireNonNullElse(fenced, now)
                        : null;
                hasFailed = fenced != null && !now.isBefore(fenced.plus(FAILED));
            }
            Set<String> slots = node.facts.slots().getOrDefault(volume.id(), Set.of());
            boolean takes = status.state() instanceof VolumeStatus.State.Serving && status.freeBytes() > 0;
            long free = status.totalBytes() == 0 ? 0 : MAX * status.freeBytes() / status.totalBytes();
            Statistics statistics = new Statistics(free, recent.size(), 0, node.facts, slots);
            int fit = takes
                    ? Math.min(scoring.of(Score.VOLUME_WRITE, statistics),
                            Math.min(node.writing, mark.map(Mark::mostForWriting).orElse(MAX)))
                    : 0;
            int reading = status.state() instanceof VolumeStatus.State.Fenced
                    ? 0
                    : Math.min(scoring.of(Score.VOLUME_READ, statistics),
                            Math.min(node.reading, mark.map(Mark::mostForReading).orElse(MAX)));
            int score = risen(fit, now);
            return new VolumeScore(volume, status, slots, node.facts, score, reading,
                    why(node, mark, status, free) + (score < fit ? ", and rises to " + fit : ""), faults);
        }

        private int risen(int fit, Instant now) {
            if (fit <= last) {
                last = fit;
                since = now;
            } else {
                long steps = RISE_A_SECOND * Duration.between(since, now).toSeconds();
                if (steps > 0) {
                    last = (int) Math.min(fit, last + steps);
                    since = now;
                }
                // Nobody has to wait for the first step.
                last = Math.max(1, last);
            }
            return last;
        }

        private String why(NodeScore node, Optional<Mark> mark, VolumeStatus status, long free) {
            if (mark.isPresent()) {
                return mark.get().words();
            }
            if (node.writing == 0) {
                return "its node: " + node.why;
            }
            if (status.state() instanceof VolumeStatus.State.Fenced(String reason)) {
                return reason + (hasFailed ? "; its replicas are being rebuilt" : "");
            }
            return free + " % free" + switch (recent.size()) {
                case 0 -> "";
                case 1 -> ", a fault in ten minutes";
                default -> ", " + recent.size() + " faults in ten minutes";
            };
        }
    }

    /**
     * How fit a volume is.
     *
     * @param slots its names
     * @param node what its node tells of itself
     * @param score for new chunks, 0 (takes none) to 100
     * @param reading the same for reads
     * @param why the scores are as they are
     * @param faults counted since the node started
     */
    public record VolumeScore(ChunkVolume volume, VolumeStatus status, Set<String> slots, NodeFacts node, int score,
            int reading, String why, Map<VolumeFault, Long> faults) {
        public VolumeScore {
            slots = Set.copyOf(slots);
            faults = Map.copyOf(faults);
        }
    }

    /** How fit a node is. Its volumes are no better. */
    public record NodeScore(NodeId node, NodeFacts facts, int writing, int reading, boolean isSilent, String why) {}

    /** The volumes that were abandoned, or did not come with a restore. */
    public Set<VolumeId> lostVolumes() {
        return Stream
                .concat(lost.stream(), marks.entrySet().stream().filter(mark -> mark.getValue() instanceof Mark.Lost)
                        .map(mark -> new VolumeId(UUID.fromString(mark.getKey()))))
                .filter(this::isLost).collect(Collectors.toSet());
    }
}
