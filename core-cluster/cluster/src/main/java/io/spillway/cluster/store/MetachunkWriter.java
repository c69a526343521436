package io.spillway.cluster.store;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.chunk.ChunkDescription;
import io.spillway.cluster.chunk.ChunkDescription.ChunkDigest;
import io.spillway.cluster.chunk.ChunkDescription.ChunkOwner;
import io.spillway.cluster.chunk.ChunkDescription.ChunkPosition;
import io.spillway.cluster.chunk.ChunkDescription.Provenance;
import io.spillway.cluster.chunk.ChunkDigester;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.chunk.ChunkWriter;
import io.spillway.cluster.directory.BlockCrcs;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.placement.StoragePolicy;

/** One metachunk on its way to all its volumes; digested once for all of them. */
final class MetachunkWriter implements AutoCloseable {
    private final LocalNode node;
    private final int wanted;
    /** So many are enough when others fail on the way. */
    private final int least;
    private final List<Copy> copies = new ArrayList<>();
    private final ChunkDigester digester = new ChunkDigester();
    private final RunningChecksums.Slices slices = new RunningChecksums.Slices();

    private record Copy(ChunkVolume volume, ChunkId chunk, ChunkWriter writer) {}

    /** What one metachunk is of. */
    record Place(ChunkOwner owner, ChunkPosition position, StoragePolicyName policy, long offset,
            Provenance provenance) {}

    /** Chooses volumes and begins a chunk on each; a volume that refuses is replaced by another. */
    static MetachunkWriter open(LocalNode node, StoragePolicy policy) throws ObjectStoreException {
        MetachunkWriter metachunk = new MetachunkWriter(node, policy.security().volumes(),
                node.conscience().nodes() > 1 ? policy.security().least() : policy.security().volumes());
        Set<VolumeId> avoided = new HashSet<>();
        while (!metachunk.begin(node.placement().place(policy, avoided), avoided)) {
            metachunk.close(); // and again: each round avoids one volume more, until placement has too few
        }
        return metachunk;
    }

    private MetachunkWriter(LocalNode node, int wanted, int least) {
        this.wanted = wanted;
        this.node = node;
        this.least = least;
    }

    private boolean begin(List<ChunkVolume> volumes, Set<VolumeId> avoided) {
        for (ChunkVolume volume : volumes) {
            ChunkId chunk = NewChunks.id(node.clock().millis(), node.random());
            try {
                copies.add(new Copy(volume, chunk, volume.create(chunk)));
            } catch (ChunkException e) {
                ChunkFailures.report(node.conscience(), volume.id(), e);
                avoided.add(volume.id());
                return false;
            }
        }
        return true;
    }

    int length() {
        return digester.length();
    }

    /**
     * All copies get the bytes side by side, and the slowest sets the pace. A copy on this node goes into the system's cache; what
     * takes time there is the sync of {@link #seal}.
     *
     * @param others digests that take the bytes in beside the metachunk's own
     */
    void write(ByteBuffer bytes, RunningChecksums.Slices.Digest... others) throws ObjectStoreException {
        RunningChecksums.Slices.Digest[] digests = Arrays.copyOf(others, others.length + 1);
        digests[others.length] = digester::update;
        slices.pass(bytes, digests);
        each(copy -> copy.writer().write(bytes.duplicate()));
    }

    /** Makes all copies durable, side by side. If too many fail, none is kept. */
    Metachunk seal(Place place) throws ObjectStoreException {
        ChunkDigest digest = digester.finish();
        ChunkDescription description = new ChunkDescription(place.owner(), place.position(), place.policy(), digest,
                place.provenance());
        List<Copy> all = List.copyOf(copies);
        try {
            each(copy -> copy.writer().seal(description));
        } catch (ObjectStoreException e) {
            // Nothing names these chunks yet, so they may go at once; the sweep finds what stays.
            new LocalReplicas(node.conscience()).delete(all.stream().map(MetachunkWriter::replica).toList());
            throw e;
        }
        List<ChunkReplica> replicas = new ArrayList<>(copies.stream().map(MetachunkWriter::replica).toList());
        while (replicas.size() < wanted) {
            // In the same commit as the others, so that nobody forgets it.
            replicas.add(ChunkReplica.missing(replicas.getFirst().chunk()));
        }
        return new Metachunk(place.position().metachunk(), place.offset(), digest.length(),
                new BlockCrcs(digest.blocks().toBytes()), new Location.Local(replicas));
    }

    private interface Step {
        void take(Copy copy) throws ChunkException;
    }

    /** Takes a step with every copy. One that fails is given up while enough are left. */
    private void each(Step step) throws ObjectStoreException {
        List<CompletableFuture<Optional<ChunkException>>> others = copies.stream().skip(1)
                .map(copy -> CompletableFuture.supplyAsync(() -> failure(step, copy), node.threads())).toList();
        List<Optional<ChunkException>> failures = new ArrayList<>(List.of(failure(step, copies.getFirst())));
        others.forEach(other -> failures.add(other.join()));
        for (int i = copies.size() - 1; i >= 0; i--) {
            if (failures.get(i).isPresent()) {
                ChunkException failure = failures.get(i).get();
                ChunkFailures.report(node.conscience(), copies.get(i).volume().id(), failure);
                if (copies.size() <= least) {
                    throw ChunkFailures.ofWrite(failure);
                }
                copies.remove(i).writer().close();
            }
        }
    }

    private static Optional<ChunkException> failure(Step step, Copy copy) {
        try {
            step.take(copy);
            return Optional.empty();
        } catch (ChunkException e) {
            return Optional.of(e);
        }
    }

    private static ChunkReplica replica(Copy copy) {
        return new ChunkReplica(copy.chunk(), copy.volume().node(), copy.volume().id());
    }

    @Override
    public void close() {
        copies.forEach(copy -> copy.writer().close());
        copies.clear();
    }
}
