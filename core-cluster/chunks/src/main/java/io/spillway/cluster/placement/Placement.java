package io.spillway.cluster.placement;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.location.Redundancy;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.conscience.Conscience.VolumeScore;
import io.spillway.cluster.conscience.Mark;

/**
 * Chooses distinct volumes for the files of a metachunk, at random and weighted by score. Among several nodes, each
 * holds at most one copy, or as many fragments as the code has parity fragments; fragments spread over as many nodes
 * as possible.
 */
public final class Placement {
    private static final Duration RETRY_AFTER = Duration.ofSeconds(2);

    /** A write keeps one copy on its own node while that scores nearly as well as the best, which saves a transfer. */
    private static final int LOCAL_MARGIN = 2;

    /**
     * A write chooses among this many random volumes plus the local ones, so that its cost does not grow with the
     * cluster.
     */
    private static final int SAMPLE_SIZE = 96;

    private final Conscience conscience;
    private final RandomGenerator random;

    public Placement(Conscience conscience, RandomGenerator random) {
        this.conscience = conscience;
        this.random = random;
    }

    /**
     * Chooses volumes for one metachunk: as many as the policy wants, and at least {@link DataSecurity#writeQuorum}.
     *
     * @param avoided the volumes on which this write already failed
     * @throws ObjectStoreException.InsufficientStorage if too few volumes are writable
     * @throws ObjectStoreException.Unavailable if the cause may be a briefly unreachable node
     */
    public List<ChunkVolume> place(StoragePolicy policy, Set<VolumeId> avoided) throws ObjectStoreException {
        VolumeSelection selection = forWrite(policy, avoided, policy.security().volumes() > 1);
        int wanted = policy.security().volumes();
        boolean apart = conscience.nodeCount() > 1;
        int least = apart ? policy.security().writeQuorum() : wanted;
        if (selection.chosenVolumes.size() < least) {
            if (conscience.hasJustLostNode() || conscience.hasUnresponsiveNode() || hasFailedUnnoticed(avoided)) {
                throw new ObjectStoreException.Unavailable(
                        policy + " needs " + least + " writable nodes, and one does not answer now",
                        RETRY_AFTER);
            }
            long takers = conscience.scores().stream().filter(volume -> volume.score() > 0).count();
            throw new ObjectStoreException.InsufficientStorage(policy + " needs " + least + " writable volumes"
                    + (apart ? ", each on another node" : "") + "; of " + conscience.volumes().size() + " there are "
                    + takers + ", and " + selection.chosenVolumes.size()
                    + " of them qualify. " + remedy()
                    + (policy.slots().isEmpty() ? "" : "; the setting slots says which volumes are in a slot")
                    + (policy.spread().isPresent() ? "; cluster.location says where a node is" : ""));
        }
        return selection.volumesFrom(0);
    }

    private String remedy() {
        Optional<Mark> lock = Optional.of(new Mark.Locked(0));
        long locked = conscience.volumes().stream()
                .filter(volume -> lock.equals(conscience.findMark(volume.id()))
                        || lock.equals(conscience.findMark(volume.node())))
                .count();
        return locked == 0
                ? "Free space on them, repair them, or add volumes"
                : "An operator has locked " + locked + " of the volumes or their nodes; unlock them (see \"spillway"
                        + " volume list\"), free space on the others, or add volumes";
    }

    /**
     * Whether a write has failed on another node's volume whose last report was good. The next report will give the
     * cause.
     */
    private boolean hasFailedUnnoticed(Set<VolumeId> avoided) {
        return avoided.stream().flatMap(volume -> conscience.scoreOf(volume).stream())
                .anyMatch(score -> score.score() > 0 && !conscience.localVolumes().contains(score.volume()));
    }

    /** Chooses as many volumes as the policy requires, or fewer if not enough qualify. */
    public List<ChunkVolume> chooseVolumes(StoragePolicy policy, Set<VolumeId> avoided) {
        return forWrite(policy, avoided, false).volumesFrom(0);
    }

    /** Looks at all volumes only if a sample does not yield the best slot and the widest spread. */
    private VolumeSelection forWrite(StoragePolicy policy, Set<VolumeId> avoided, boolean prefersLocal) {
        List<VolumeScore> all = conscience.scores();
        if (all.size() > SAMPLE_SIZE) {
            VolumeSelection sampled = new VolumeSelection(policy);
            sampled.prefersLocal = prefersLocal;
            sampled.chooseVolumes(avoided, Stream.concat(random.ints(SAMPLE_SIZE, 0, all.size()).mapToObj(all::get),
                    conscience.localVolumes().stream().filter(_ -> prefersLocal && conscience.nodeCount() > 1)
                            .flatMap(volume -> conscience.scoreOf(volume.id()).stream()))
                    .filter(volume -> policy.slots().isEmpty() || volume.slots().contains(policy.slots().getFirst()))
                    .toList());
            int wanted = policy.security().volumes();
            if (sampled.chosenVolumes.size() == wanted
                    && sampled.byNode.size() == Math.min(wanted, conscience.nodeCount())) {
                return sampled;
            }
        }
        VolumeSelection selection = new VolumeSelection(policy);
        selection.prefersLocal = prefersLocal;
        selection.chooseVolumes(avoided, all);
        return selection;
    }

    /**
     * Whether a write may be acknowledged with files on only these volumes. Fragments must survive one more volume or
     * node failure.
     */
    public boolean hasWriteQuorum(DataSecurity security, List<ChunkVolume> volumes) {
        if (security.code().isEmpty()) {
            return volumes.size() >= (conscience.nodeCount() > 1 ? security.writeQuorum() : security.volumes());
        }
        return volumes.size() >= security.writeQuorum() && (conscience.nodeCount() == 1
                || Redundancy.of(security.minFilesToRead(), volumes.stream().map(ChunkVolume::node).toList())
                        .nodes() > 0);
    }

    /**
     * A new placement of a metachunk's files.
     *
     * @param staying the existing files to keep
     * @param newVolumes the volumes for new files
     */
    public record Arrangement(List<ChunkReplica> staying, List<ChunkVolume> newVolumes) {}

    /**
     * Rearranges files. A misplaced one stays while there is no better place, except for a second copy on one node. A
     * missing fragment is rebuilt even on a crowded node, since it still protects against a disk failure.
     *
     * @param present all good files
     * @param leaving those of them that are to go
     */
    public Arrangement arrange(StoragePolicy policy, List<ChunkReplica> present, List<ChunkReplica> leaving,
            Set<VolumeId> avoided) {
        boolean coded = policy.security().code().isPresent();
        Set<VolumeId> excluded = new HashSet<>(avoided);
        present.forEach(file -> excluded.add(file.volume()));
        VolumeSelection selection = new VolumeSelection(policy);
        List<ChunkReplica> staying = selection.keepEligible(present.stream().filter(file -> !leaving.contains(file))
                .toList());
        selection.chooseVolumes(excluded);
        List<ChunkVolume> newVolumes = new ArrayList<>(selection.volumesFrom(staying.size()));

        VolumeSelection rest = new VolumeSelection(new StoragePolicy(policy.security(), List.of(), Optional.empty()));
        rest.perNode = coded ? Integer.MAX_VALUE : rest.perNode;
        selection.chosenVolumes.forEach(rest::add);
        staying.addAll(rest.keepEligible(present.stream().filter(file -> !staying.contains(file)).toList()));
        if (coded) {
            // Repair finds a crowded node again later, but not a wrong slot or rack.
            VolumeSelection crowded = new VolumeSelection(policy);
            crowded.perNode = Integer.MAX_VALUE;
            rest.chosenVolumes.forEach(crowded::add);
            crowded.chooseVolumes(excluded);
            newVolumes.addAll(crowded.volumesFrom(staying.size() + newVolumes.size()));
        }
        return new Arrangement(List.copyOf(staying), List.copyOf(newVolumes));
    }

    /** Whether these are exactly as many files as the policy wants, where it wants them. */
    public boolean satisfiesPolicy(StoragePolicy policy, List<ChunkReplica> files) {
        return files.size() == policy.security().volumes() && new VolumeSelection(policy).keepEligible(files)
                .size() == files.size();
    }

    /** The volumes selected so far for one metachunk. */
    private final class VolumeSelection {
        private final StoragePolicy policy;
        private final List<VolumeScore> chosenVolumes = new ArrayList<>();
        private final Set<VolumeId> usedVolumes = new HashSet<>();
        private final Map<NodeId, Integer> byNode = new HashMap<>();
        private int perNode;
        private boolean prefersLocal;

        VolumeSelection(StoragePolicy policy) {
            this.policy = policy;
            this.perNode = conscience.nodeCount() > 1 ? policy.security().maxFilesPerNode() : Integer.MAX_VALUE;
        }

        void add(VolumeScore volume) {
            chosenVolumes.add(volume);
            usedVolumes.add(volume.volume().id());
            byNode.merge(volume.volume().node(), 1, Integer::sum);
        }

        List<ChunkVolume> volumesFrom(int first) {
            return chosenVolumes.stream().skip(first).map(VolumeScore::volume).toList();
        }

        /** Selects and returns the existing files that satisfy the policy. */
        List<ChunkReplica> keepEligible(List<ChunkReplica> present) {
            List<ChunkReplica> taken = new ArrayList<>();
            for (ChunkReplica file : present) {
                conscience.scoreOf(file.volume())
                        .filter(volume -> policy.allowsVolumeSlots(volume.slots()) && isEligible(volume))
                        .ifPresent(volume -> {
                            add(volume);
                            taken.add(file);
                        });
            }
            return taken;
        }

        void chooseVolumes(Set<VolumeId> avoided) {
            chooseVolumes(avoided, conscience.scores());
        }

        void chooseVolumes(Set<VolumeId> avoided, List<VolumeScore> among) {
            List<VolumeScore> all = among.stream()
                    .filter(volume -> volume.score() > 0 && !avoided.contains(volume.volume().id())).toList();
            if (policy.slots().isEmpty()) {
                chooseAmong(all);
            }
            policy.slots().forEach(
                    slot -> chooseAmong(all.stream().filter(volume -> volume.slots().contains(slot)).toList()));
        }

        private void chooseAmong(List<VolumeScore> all) {
            List<VolumeScore> candidates = new ArrayList<>(all);
            candidates.removeIf(volume -> !isEligible(volume));
            while (!candidates.isEmpty()) {
                add(candidates.size() == 1 ? candidates.getFirst() : pickWeighted(preferredVolumes(candidates)));
                candidates.removeIf(volume -> !isEligible(volume));
            }
        }

        private List<VolumeScore> preferredVolumes(List<VolumeScore> candidates) {
            if (prefersLocal && chosenVolumes.isEmpty()) {
                List<VolumeScore> local = candidates.stream()
                        .filter(volume -> conscience.isThisNode(volume.volume().node())).toList();
                if (!local.isEmpty() && bestScore(local) + LOCAL_MARGIN >= bestScore(candidates)) {
                    return local;
                }
            }
            int fewest = candidates.stream().mapToInt(this::filesOnNodeOf).min().orElseThrow();
            return candidates.stream().filter(volume -> filesOnNodeOf(volume) == fewest).toList();
        }

        private static int bestScore(List<VolumeScore> volumes) {
            return volumes.stream().mapToInt(VolumeScore::score).max().orElseThrow();
        }

        private int filesOnNodeOf(VolumeScore volume) {
            return byNode.getOrDefault(volume.volume().node(), 0);
        }

        /** Returns whether another file is needed and this volume may hold it. */
        private boolean isEligible(VolumeScore volume) {
            return chosenVolumes.size() < policy.security().volumes() && !usedVolumes.contains(volume.volume().id())
                    && filesOnNodeOf(volume) < perNode
                    && policy.spread()
                            .filter(rule -> chosenVolumes.stream().map(one -> one.node().failureDomain(rule.level()))
                                    .filter(volume.node().failureDomain(rule.level())::equals).count() >= rule.most())
                            .isEmpty();
        }

        private VolumeScore pickWeighted(List<VolumeScore> candidates) {
            int rest = random.nextInt(candidates.stream().mapToInt(VolumeScore::score).sum());
            int index = 0;
            while (rest >= candidates.get(index).score()) {
                rest -= candidates.get(index++).score();
            }
            return candidates.get(index);
        }
    }
}
