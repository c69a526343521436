package io.spillway.cluster.store;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

import io.spillway.cluster.api.location.ErasureCode;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.location.Location.Fragment;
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
import io.spillway.cluster.erasure.StripeEncoder;
import io.spillway.cluster.placement.DataSecurity;
import io.spillway.cluster.placement.StoragePolicy;
import org.jspecify.annotations.Nullable;
/** Writes one metachunk to all its volumes, as replicas or fragments, and computes its checksums once. */
final class MetachunkWriter implements AutoCloseable {
    private final LocalNode node;
    private final DataSecurity security;
    /** The policy's code, also if this write fell back to copies. */
    private final Optional<ErasureCode> policyCode;
    /** The outputs that have not failed. */
    private final List<ChunkOutput> outputs = new ArrayList<>();
    private final ChunkDigester digester = new ChunkDigester();
    private final RunningChecksums.DigestFeeder slices = new RunningChecksums.DigestFeeder();
    private @Nullable StripeEncoder<ObjectStoreException> encoder;

    /** Tracks the writer and the failure of one chunk file. */
    private static final class ChunkOutput {
        private final int index;
        private final ChunkVolume volume;
        private ChunkReplica file;
        private Optional<ChunkWriter> writer = Optional.empty();
        private Optional<ChunkException> failure = Optional.empty();

        ChunkOutput(int index, ChunkVolume volume, ChunkId chunk) {
            this.index = index;
            this.volume = volume;
            this.file = new ChunkReplica(chunk, volume.node(), volume.id());
        }

        void attempt(OutputAction step) {
            try {
                step.apply(this);
            } catch (ChunkException e) {
                failure = Optional.of(e);
            }
        }
    }

    private interface OutputAction {
        void apply(ChunkOutput output) throws ChunkException;
    }

    /** The owner, position, policy and provenance that a metachunk is sealed with. */
    record MetachunkDescriptor(ChunkOwner owner, ChunkPosition position, StoragePolicyName policy, long offset,
            Provenance provenance) {}

    /**
     * Chooses volumes and begins a chunk on each; a volume that refuses is replaced by another. Writes copies if too
     * few volumes take fragments.
     *
     * @param length of the metachunk, at most
     */
    static MetachunkWriter open(LocalNode node, StoragePolicy named, long length, ChunkVolume.Urgency urgency)
            throws ObjectStoreException {
        StoragePolicy copies = named.asCopies(node.conscience().nodeCount());
        StoragePolicy policy = named.forLength(length, node.conscience().nodeCount());
        Optional<ErasureCode> code = policy.security().code();
        Set<VolumeId> avoided = new HashSet<>();
        boolean mayEncode = code.isPresent();
        // Each round avoids more volumes, until placement has too few.
        while (true) {
            List<ChunkVolume> volumes = mayEncode ? node.placement().chooseVolumes(policy, avoided) : List.of();
            boolean coded = mayEncode && node.placement().hasWriteQuorum(policy.security(), volumes);
            MetachunkWriter metachunk = new MetachunkWriter(node, (coded ? policy : copies).security(), code);
            boolean begun = false;
            try {
                begun = metachunk.begin(coded ? volumes : node.placement().place(copies, avoided), avoided, urgency);
            } catch (ChunkException.TooManyReads _) {
                // Other writes hold all stripe buffers.
                mayEncode = false;
            } finally {
                if (!begun) {
                    metachunk.close();
                }
            }
            if (begun) {
                return metachunk;
            }
        }
    }

    private MetachunkWriter(LocalNode node, DataSecurity security, Optional<ErasureCode> policyCode) {
        this.node = node;
        this.security = security;
        this.policyCode = policyCode;
    }

    private boolean begin(List<ChunkVolume> volumes, Set<VolumeId> avoided, ChunkVolume.Urgency urgency)
            throws ChunkException.TooManyReads {
        if (security instanceof DataSecurity.Erasure(ErasureCode code)) {
            encoder = new StripeEncoder<>(code, node.settings().stripeBuffers(),
                    (fragment, cell) -> send(output -> output.index == fragment, cell));
        }
        volumes.forEach(volume -> outputs
                .add(new ChunkOutput(outputs.size(), volume, ChunkIdGenerator.nextId(node.clock().millis(),
                        node.random()))));
        inParallel(output -> output.writer = Optional.of(output.volume.create(output.file.chunk(), urgency)));
        List<ChunkOutput> failed = removeFailed();
        failed.forEach(output -> avoided.add(output.volume.id()));
        return failed.isEmpty();
    }

    int length() {
        return digester.length();
    }

    /** @param others further digests to update with the bytes */
    void write(ByteBuffer bytes, RunningChecksums.DigestFeeder.Digest... others) throws ObjectStoreException {
        RunningChecksums.DigestFeeder.Digest[] digests = Arrays.copyOf(others, others.length + 1);
        digests[others.length] = digester::update;
        slices.feed(bytes, digests);
        if (encoder == null) {
            send(_ -> true, bytes);
        } else {
            encoder.write(bytes);
        }
    }

    /**
     * Writes in turn: the bytes only enter a buffer of the disk or of a socket, and the transfers overlap from there.
     */
    private void send(Predicate<ChunkOutput> receives, ByteBuffer bytes) throws ObjectStoreException {
        for (ChunkOutput output : outputs) {
            if (receives.test(output)) {
                output.attempt(_ -> output.writer.orElseThrow().write(bytes.duplicate()));
            }
        }
        requireWriteQuorum();
    }

    /** Makes all files durable, in parallel. If too many fail, none is kept. */
    Metachunk seal(MetachunkDescriptor descriptor) throws ObjectStoreException {
        List<Fragment> fragments = encoder == null ? List.of() : encoder.finish();
        if (!fragments.isEmpty()) {
            outputs.forEach(output -> output.file = output.file.asFragment(fragments.get(output.index)));
        }
        ChunkDigest digest = digester.finish();
        ChunkDescription description = new ChunkDescription(descriptor.owner(), descriptor.position(),
                descriptor.policy(), digest,
                descriptor.provenance());
        List<ChunkReplica> all = outputs.stream().map(output -> output.file).toList();
        try {
            inParallel(output -> output.writer.orElseThrow().seal(description.of(output.file)));
            requireWriteQuorum();
        } catch (ObjectStoreException e) {
            // No metadata references these chunks yet, so they can be deleted now. The orphan sweep removes any
            // leftovers.
            new LocalReplicas(node.conscience()).delete(all);
            throw e;
        }
        return new Metachunk(descriptor.position().metachunk(), descriptor.offset(), digest.length(),
                new BlockCrcs(digest.blocks().toBytes()), location(fragments));
    }

    /** Names missing files in the same commit as the others, so that repair finds them. */
    private Location location(List<Fragment> fragments) {
        ChunkReplica missing = ChunkReplica.missing(outputs.getFirst().file.chunk());
        List<ChunkReplica> files = new ArrayList<>();
        if (fragments.isEmpty()) {
            outputs.forEach(output -> files.add(output.file));
            files.addAll(Collections.nCopies(security.volumes() - files.size(), missing));
            policyCode.ifPresent(code -> files.add(missing.asFragment(new Fragment(code, 0, List.of()))));
        } else {
            fragments.forEach(fragment -> files.add(missing.asFragment(fragment)));
            outputs.forEach(output -> files.set(output.index, output.file));
        }
        return new Location.Local(files);
    }

    private void inParallel(OutputAction step) {
        List<CompletableFuture<Void>> others = outputs.stream().skip(1)
                .map(output -> CompletableFuture.runAsync(() -> output.attempt(step), node.threads())).toList();
        outputs.getFirst().attempt(step);
        others.forEach(CompletableFuture::join);
    }

    private void requireWriteQuorum() throws ObjectStoreException {
        List<ChunkOutput> failed = removeFailed();
        if (!failed.isEmpty()
                && !node.placement().hasWriteQuorum(security, outputs.stream().map(output -> output.volume).toList())) {
            // A caller that continues must fail again, and never seal what is left.
            outputs.addAll(failed);
            throw ChunkFailures.toWriteError(failed.getFirst().failure.orElseThrow());
        }
        failed.forEach(output -> output.writer.ifPresent(ChunkWriter::close));
    }

    private List<ChunkOutput> removeFailed() {
        List<ChunkOutput> failed = new ArrayList<>();
        for (ChunkOutput output : outputs) {
            if (output.failure.isPresent()) {
                failed.add(output);
                ChunkFailures.report(node.conscience(), output.volume.id(), output.failure.get());
            }
        }
        outputs.removeAll(failed);
        return failed;
    }

    @Override
    public void close() {
        outputs.forEach(output -> output.writer.ifPresent(ChunkWriter::close));
        outputs.clear();
        if (encoder != null) {
            encoder.close();
        }
    }
}
