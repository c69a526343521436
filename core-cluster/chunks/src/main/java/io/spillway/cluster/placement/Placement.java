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
    private static final int SAMPLE = 96;

    private final Conscience conscience;
    private final RandomGenerator random;

    public Placement(Conscience conscience, RandomGenerator random) {
        this.conscience = conscience;
        this.random = random;
    }

    /**
     * Chooses volumes for one metachunk: as many as the policy wants, and at least {@link DataSecurity#least}.
     *
     * @param avoided the volumes on which this write already failed
     * @throws ObjectStoreException.InsufficientStorage if too few volumes are writable
     * @throws ObjectStoreException.Unavailable if the cause may be a briefly unreachable node
     */
    public List<ChunkVolume> place(StoragePolicy policy, Set<VolumeId> avoided) throws ObjectStoreException {
        Places places = forWrite(policy, avoided, policy.security().volumes() > 1);
        int wanted = policy.security().volumes();
        boolean apart = conscience.nodes() > 1;
        int least = apart ? policy.security().least() : wanted;
        if (places.chosen.size() < least) {
            if (conscience.hasJustLostNode() || conscience.missesNode() || hasFailedUnnoticed(avoided)) {
                throw new ObjectStoreException.Unavailable(
                        policy + " needs " + least + " writable nodes, and one does not answer now",
                        RETRY_AFTER);
            }
            long takers = conscience.scores().stream().filter(volume -> volume.score() > 0).count();
            throw new ObjectStoreException.InsufficientStorage(policy + " needs " + least + " writable volumes"
                    + (apart ? ", each on another node" : "") + "; of " + conscience.volumes().size() + " there are "
                    + takers + ", and " + places.chosen.size()
                    + " of them qualify. " + remedy()
                    + (policy.slots().isEmpty() ? "" : "; the setting slots says which volumes are in a slot")
                    + (policy.spread().isPresent() ? "; cluster.location says where a node is" : ""));
        }
        return places.volumesFrom(0);
    }

    private String remedy() {
        Optional<Mark> lock = Optional.of(new Mark.Locked(0));
        long locked = conscience.volumes().stream()
                .filter(volume -> lock.equals(conscience.mark(volume.id()))
                        || lock.equals(conscience.mark(volume.node())))
                .count();
        return locked == 0
                ? "Free space on them, repair them, or add volumes"
                : "An operator has locked " + locked + " of the volumes or their nodes; unlock them (see \"spillway"
                        + " volume list\"), free space on the others, or add volumes";
    }

    /** Whether a write has failed on another node's volume whose last report was good. The next report will give the cause. */
    private boolean hasFailedUnnoticed(Set<VolumeId> avoided) {
        return avoided.stream().flatMap(volume -> conscience.scoreOf(volume).stream())
                .anyMatch(score -> score.score() > 0 && !conscience.own().contains(score.volume()));
    }

    /** Chooses as many volumes as the policy requires, or fewer if not enough qualify. */
    public List<ChunkVolume> choose(StoragePolicy policy, Set<VolumeId> avoided) {
        return forWrite(policy, avoided, false).volumesFrom(0);
    }

    /** Looks at all volumes only if a sample does not yield the best slot and the widest spread. */
    private Places forWrite(StoragePolicy policy, Set<VolumeId> avoided, boolean prefersLocal) {
        List<VolumeScore> all = conscience.scores();
        if (all.size() > SAMPLE) {
            Places sampled = new Places(policy);
            sampled.prefersLocal = prefersLocal;
            sampled.choose(avoided, Stream.concat(random.ints(SAMPLE, 0, all.size()).mapToObj(all::get),
                    conscience.own().stream().filter(_ -> prefersLocal && conscience.nodes() > 1)
                            .flatMap(volume -> conscience.scoreOf(volume.id()).stream()))
                    .filter(volume -> policy.slots().isEmpty() || volume.slots().contains(policy.slots().getFirst()))
                    .toList());
            int wanted = policy.security().volumes();
            if (sampled.chosen.size() == wanted && sampled.byNode.size() == Math.min(wanted, conscience.nodes())) {
                return sampled;
            }
        }
        Places places = new Places(policy);
        places.prefersLocal = prefersLocal;
        places.choose(avoided, all);
        return places;
    }

    /** Whether a write may be acknowledged with files on only these volumes. Fragments must survive one more volume or node failure. */
    public boolean isEnough(DataSecurity security, List<ChunkVolume> volumes) {
        if (security.code().isEmpty()) {
            return volumes.size() >= (conscience.nodes() > 1 ? security.least() : security.volumes());
        }
        return volumes.size() >= security.least() && (conscience.nodes() == 1
                || Redundancy.of(security.needed(), volumes.stream().map(ChunkVolume::node).toList()).nodes() > 0);
    }

    /**
     * A new placement of a metachunk's files.
     *
     * @param staying the existing files to keep
     * @param fresh the volumes for new files
     */
    public record Arrangement(List<ChunkReplica> staying, List<ChunkVolume> fresh) {}

    /**
     * Rearranges files. A misplaced one stays while there is no better place, except for a second copy on one node. A missing
     * fragment is rebuilt even on a crowded node, since it still protects against a disk failure.
     *
     * @param present all good files
     * @param leaving those of them that are to go
     */
    public Arrangement arrange(StoragePolicy policy, List<ChunkReplica> present, List<ChunkReplica> leaving,
            Set<VolumeId> avoided) {
        boolean coded = policy.security().code().isPresent();
        Set<VolumeId> excluded = new HashSet<>(avoided);
        present.forEach(file -> excluded.add(file.volume()));
        Places places = new Places(policy);
        List<ChunkReplica> staying = places.take(present.stream().filter(file -> !leaving.contains(file)).toList());
        places.choose(excluded);
        List<ChunkVolume> fresh = new ArrayList<>(places.volumesFrom(staying.size()));

        Places rest = new Places(new StoragePolicy(policy.security(), List.of(), Optional.empty()));
        rest.perNode = coded ? Integer.MAX_VALUE : rest.perNode;
        places.chosen.forEach(rest::add);
        staying.addAll(rest.take(present.stream().filter(file -> !staying.contains(file)).toList()));
        if (coded) {
            // Repair finds a crowded node again later, but not a wrong slot or rack.
            Places crowded = new Places(policy);
            crowded.perNode = Integer.MAX_VALUE;
            rest.chosen.forEach(crowded::add);
            crowded.choose(excluded);
            fresh.addAll(crowded.volumesFrom(staying.size() + fresh.size()));
        }
        return new Arrangement(List.copyOf(staying), List.copyOf(fresh));
    }

    /** Whether these are exactly as many files as the policy wants, where it wants them. */
    public boolean suits(StoragePolicy policy, List<ChunkReplica> files) {
        return files.size() == policy.security().volumes() && new Places(policy).take(files).size() == files.size();
    }

    /** The volumes selected so far for one metachunk. */
    private final class Places {
        private final StoragePolicy policy;
        private final List<VolumeScore> chosen = new ArrayList<>();
        private final Set<VolumeId> used = new HashSet<>();
        private final Map<NodeId, Integer> byNode = new HashMap<>();
        private int perNode;
        private boolean prefersLocal;

        Places(StoragePolicy policy) {
            this.policy = policy;
            this.perNode = conscience.nodes() > 1 ? policy.security().perNode() : Integer.MAX_VALUE;
        }

        void add(VolumeScore volume) {
            chosen.add(volume);
            used.add(volume.volume().id());
            byNode.merge(volume.volume().node(), 1, Integer::sum);
        }

        List<ChunkVolume> volumesFrom(int first) {
            return chosen.stream().skip(first).map(VolumeScore::volume).toList();
        }

        /** Selects and returns the existing files that satisfy the policy. */
        List<ChunkReplica> take(List<ChunkReplica> present) {
            List<ChunkReplica> taken = new ArrayList<>();
            for (ChunkReplica file : present) {
                conscience.scoreOf(file.volume()).filter(volume -> policy.allows(volume.slots()) && isFree(volume))
                        .ifPresent(volume -> {
                            add(volume);
                            taken.add(file);
                        });
            }
            return taken;
        }

        void choose(Set<VolumeId> avoided) {
            choose(avoided, conscience.scores());
        }

        void choose(Set<VolumeId> avoided, List<VolumeScore> among) {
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
            candidates.removeIf(volume -> !isFree(volume));
            while (!candidates.isEmpty()) {
                add(candidates.size() == 1 ? candidates.getFirst() : draw(preferred(candidates)));
                candidates.removeIf(volume -> !isFree(volume));
            }
        }

        private List<VolumeScore> preferred(List<VolumeScore> candidates) {
            if (prefersLocal && chosen.isEmpty()) {
                List<VolumeScore> local = candidates.stream()
                        .filter(volume -> conscience.isThisNode(volume.volume().node())).toList();
                if (!local.isEmpty() && best(local) + LOCAL_MARGIN >= best(candidates)) {
                    return local;
                }
            }
            int fewest = candidates.stream().mapToInt(this::onNodeOf).min().orElseThrow();
            return candidates.stream().filter(volume -> onNodeOf(volume) == fewest).toList();
        }

        private static int best(List<VolumeScore> volumes) {
            return volumes.stream().mapToInt(VolumeScore::score).max().orElseThrow();
        }

        private int onNodeOf(VolumeScore volume) {
            return byNode.getOrDefault(volume.volume().node(), 0);
        }

        /** Returns whether another file is needed and this volume may hold it. */
        private boolean isFree(VolumeScore volume) {
            return chosen.size() < policy.security().volumes() && !used.contains(volume.volume().id())
                    && onNodeOf(volume) < perNode
                    && policy.spread().filter(rule -> chosen.stream().map(one -> one.node().place(rule.level()))
                            .filter(volume.node().place(rule.level())::equals).count() >= rule.most()).isEmpty();
        }

        private VolumeScore draw(List<VolumeScore> candidates) {
            int rest = random.nextInt(candidates.stream().mapToInt(VolumeScore::score).sum());
            int index = 0;
            while (rest >= candidates.get(index).score()) {
                rest -= candidates.get(index++).score();
            }
            return candidates.get(index);
        }
    }
}
