package io.spillway.cluster.placement;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.conscience.Conscience.VolumeScore;

/**
 * Chooses volumes for the copies of a metachunk: distinct ones, at random, each as likely as its score. Where there are several
 * nodes, each copy is on another one.
 */
public final class Placement {
    private static final Duration RETRY_AFTER = Duration.ofSeconds(2);

    private final Conscience conscience;
    private final RandomGenerator random;

    public Placement(Conscience conscience, RandomGenerator random) {
        this.conscience = conscience;
        this.random = random;
    }

    /**
     * Volumes for one metachunk, as many as its data security asks for, or as many as {@link DataSecurity#least} if others are
     * away.
     *
     * @param avoided volumes that this write has already found wanting
     * @throws ObjectStoreException.InsufficientStorage if too few volumes take writes
     * @throws ObjectStoreException.Unavailable if that may be over in a moment, since a node does not answer
     */
    public List<ChunkVolume> place(StoragePolicy policy, Set<VolumeId> avoided) throws ObjectStoreException {
        Places places = new Places(policy);
        int wanted = policy.security().volumes();
        places.choose(wanted, avoided);
        boolean apart = conscience.nodes() > 1;
        int least = apart ? policy.security().least() : wanted;
        if (places.chosen.size() < least) {
            if (conscience.missesNode()) {
                throw new ObjectStoreException.Unavailable(
                        policy + " needs " + least + " writable nodes, and one does not answer now",
                        RETRY_AFTER);
            }
            long takers = conscience.scores().stream().filter(volume -> volume.score() > 0).count();
            throw new ObjectStoreException.InsufficientStorage(policy + " needs " + least + " writable volumes"
                    + (apart ? ", each on another node" : "") + "; of " + conscience.volumes().size() + " there are "
                    + takers + ", and " + places.chosen.size()
                    + " of them qualify. Free space on them, repair them, or add volumes"
                    + (policy.spread().isPresent() ? "; cluster.location says where a node is" : ""));
        }
        return places.chosen.stream().map(VolumeScore::volume).toList();
    }

    /**
     * Where the copies of a metachunk are to be from now on.
     *
     * @param staying those that are there already
     * @param fresh volumes for those that are to be made
     */
    public record Arrangement(List<ChunkReplica> staying, List<ChunkVolume> fresh) {}

    /**
     * Arranges copies anew. One in the wrong place stays as long as there is no better place, but never beside another one on its node.
     *
     * @param present all good ones
     * @param leaving those of them that are to go
     */
    public Arrangement arrange(int count, StoragePolicy policy, List<ChunkReplica> present,
            List<ChunkReplica> leaving) {
        Places places = new Places(policy);
        List<ChunkReplica> staying = new ArrayList<>(
                places.take(present.stream().filter(copy -> !leaving.contains(copy)).toList(), count));
        int before = places.chosen.size();
        places.choose(count, Set.of());
        List<ChunkVolume> fresh = places.chosen.subList(before, places.chosen.size()).stream()
                .map(VolumeScore::volume).toList();
        Places rest = new Places(new StoragePolicy(policy.security(), List.of(), Optional.empty()));
        rest.chosen.addAll(places.chosen);
        staying.addAll(rest.take(present.stream().filter(copy -> !staying.contains(copy)).toList(),
                count - places.chosen.size()));
        return new Arrangement(List.copyOf(staying), fresh);
    }

    /** Those of the copies that are where the policy wants them, at most so many. */
    public List<ChunkReplica> suiting(int count, StoragePolicy policy, List<ChunkReplica> present) {
        return new Places(policy).take(present, count);
    }

    /** What is chosen for one metachunk. */
    private final class Places {
        private final StoragePolicy policy;
        private final List<VolumeScore> chosen = new ArrayList<>();

        Places(StoragePolicy policy) {
            this.policy = policy;
        }

        /** Takes so many of the copies that there are, at most, as far as they suit; answers those. */
        List<ChunkReplica> take(List<ChunkReplica> present, int most) {
            List<ChunkReplica> taken = new ArrayList<>();
            for (ChunkReplica replica : present) {
                if (taken.size() >= most) {
                    break;
                }
                conscience.scores().stream().filter(volume -> volume.volume().id().equals(replica.volume()))
                        .filter(volume -> policy.slots().isEmpty()
                                || policy.slots().stream().anyMatch(volume.slots()::contains))
                        .filter(this::isFree).findFirst().ifPresent(volume -> {
                            chosen.add(volume);
                            taken.add(replica);
                        });
            }
            return taken;
        }

        void choose(int count, Collection<VolumeId> avoided) {
            List<VolumeScore> all = conscience.scores().stream()
                    .filter(volume -> volume.score() > 0 && !avoided.contains(volume.volume().id())).toList();
            if (policy.slots().isEmpty()) {
                choose(count, all);
            }
            policy.slots().forEach(slot -> choose(count,
                    all.stream().filter(volume -> volume.slots().contains(slot)).toList()));
        }

        private void choose(int count, List<VolumeScore> all) {
            List<VolumeScore> candidates = new ArrayList<>(all);
            candidates.removeIf(volume -> !isFree(volume));
            while (chosen.size() < count && !candidates.isEmpty()) {
                chosen.add(candidates.remove(draw(candidates)));
                candidates.removeIf(volume -> !isFree(volume));
            }
        }

        /** Whether another copy may be there, beside those that are chosen. */
        private boolean isFree(VolumeScore volume) {
            return chosen.stream().noneMatch(one -> conscience.nodes() > 1
                    ? one.volume().node().equals(volume.volume().node())
                    : one.volume().id().equals(volume.volume().id()))
                    && policy.spread().filter(rule -> chosen.stream().map(one -> one.node().place(rule.level()))
                            .filter(volume.node().place(rule.level())::equals).count() >= rule.most()).isEmpty();
        }

        private int draw(List<VolumeScore> candidates) {
            int rest = random.nextInt(candidates.stream().mapToInt(VolumeScore::score).sum());
            int index = 0;
            while (rest >= candidates.get(index).score()) {
                rest -= candidates.get(index++).score();
            }
            return index;
        }
    }
}
