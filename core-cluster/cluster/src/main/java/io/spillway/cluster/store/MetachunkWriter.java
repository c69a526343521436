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

import io.spillway.cluster.api.format.FormatLevel;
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
    private final Optional<ErasureCode> wanted;
    /** The outputs that have not failed. */
    private final List<Output> outputs = new ArrayList<>();
    private final ChunkDigester digester = new ChunkDigester();
    private final RunningChecksums.Slices slices = new RunningChecksums.Slices();
    private @Nullable StripeEncoder<ObjectStoreException> encoder;

    /** Tracks the writer and the failure of one chunk file. */
    private static final class Output {
        private final int index;
        private final ChunkVolume volume;
        private ChunkReplica file;
        private Optional<ChunkWriter> writer = Optional.empty();
        private Optional<ChunkException> failure = Optional.empty();

        Output(int index, ChunkVolume volume, ChunkId chunk) {
            this.index = index;
            this.volume = volume;
            this.file = new ChunkReplica(chunk, volume.node(), volume.id());
        }

        void attempt(Step step) {
            try {
                step.take(this);
            } catch (ChunkException e) {
                failure = Optional.of(e);
            }
        }
    }

    private interface Step {
        void take(Output output) throws ChunkException;
    }

    /** The owner, position, policy and provenance that a metachunk is sealed with. */
    record Place(ChunkOwner owner, ChunkPosition position, StoragePolicyName policy, long offset,
            Provenance provenance) {}

    /**
     * Chooses volumes and begins a chunk on each; a volume that refuses is replaced by another. Writes copies if too few volumes take fragments.
     *
     * @param length of the metachunk, at most
     */
    static MetachunkWriter open(LocalNode node, StoragePolicy named, long length, ChunkVolume.Urgency urgency)
            throws ObjectStoreException {
        StoragePolicy copies = named.asCopies(node.conscience().nodes());
        StoragePolicy policy = node.directory().levels().current().isAtLeast(FormatLevel.V24)
                ? named.forLength(length, node.conscience().nodes())
                : copies;
        Optional<ErasureCode> code = policy.security().code();
        Set<VolumeId> avoided = new HashSet<>();
        boolean mayEncode = code.isPresent();
        // Each round avoids more volumes, until placement has too few.
        while (true) {
            List<ChunkVolume> volumes = mayEncode ? node.placement().choose(policy, avoided) : List.of();
            boolean coded = mayEncode && node.placement().isEnough(policy.security(), volumes);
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

    private MetachunkWriter(LocalNode node, DataSecurity security, Optional<ErasureCode> wanted) {
        this.node = node;
        this.security = security;
        this.wanted = wanted;
    }

    private boolean begin(List<ChunkVolume> volumes, Set<VolumeId> avoided, ChunkVolume.Urgency urgency)
            throws ChunkException.TooManyReads {
        if (security instanceof DataSecurity.Erasure(ErasureCode code)) {
            encoder = new StripeEncoder<>(code, node.settings().stripeBuffers(),
                    (fragment, cell) -> send(output -> output.index == fragment, cell));

        }
        volumes.forEach(volume -> outputs
                .add(new Output(outputs.size(), volume, NewChunks.id(node.clock().millis(), node.random()))));
        inParallel(output -> output.writer = Optional.of(output.volume.create(output.file.chunk(), urgency)));
        List<Output> failed = removeFailed();
        failed.forEach(output -> avoided.add(output.volume.id()));
        return failed.isEmpty();
    }

    int length() {
        return digester.length();
    }

    /** @param others further digests to update with the bytes */
    void write(ByteBuffer bytes, RunningChecksums.Slices.Digest... others) throws ObjectStoreException {
        RunningChecksums.Slices.Digest[] digests = Arrays.copyOf(others, others.length + 1);
        digests[others.length] = digester::update;
        slices.pass(bytes, digests);
        if (encoder == null) {
            send(_ -> true, bytes);
        } else {
            encoder.write(bytes);
        }
    }

    /** Writes in turn: the bytes only enter a buffer of the disk or of a socket, and the transfers overlap from there. */
    private void send(Predicate<Output> receives, ByteBuffer bytes) throws ObjectStoreException {
        for (Output output : outputs) {
            if (receives.test(output)) {
                output.attempt(_ -> output.writer.orElseThrow().write(bytes.duplicate()));
            }
        }
        requireEnough();
    }

    /** Makes all files durable, in parallel. If too many fail, none is kept. */
    Metachunk seal(Place place) throws ObjectStoreException {
        List<Fragment> fragments = encoder == null ? List.of() : encoder.finish();
        if (!fragments.isEmpty()) {
            outputs.forEach(output -> output.file = output.file.as(fragments.get(output.index)));
        }
        ChunkDigest digest = digester.finish();
        ChunkDescription description = new ChunkDescription(place.owner(), place.position(), place.policy(), digest,
                place.provenance());
        List<ChunkReplica> all = outputs.stream().map(output -> output.file).toList();
        try {
            inParallel(output -> output.writer.orElseThrow().seal(description.of(output.file)));
            requireEnough();
        } catch (ObjectStoreException e) {
            // No metadata references these chunks yet, so they can be deleted now. The orphan sweep removes any
            // leftovers.
            new LocalReplicas(node.conscience()).delete(all);
            throw e;
        }
        return new Metachunk(place.position().metachunk(), place.offset(), digest.length(),
                new BlockCrcs(digest.blocks().toBytes()), location(fragments));
    }

    /** Names missing files in the same commit as the others, so that repair finds them. */
    private Location location(List<Fragment> fragments) {
        ChunkReplica missing = ChunkReplica.missing(outputs.getFirst().file.chunk());
        List<ChunkReplica> files = new ArrayList<>();
        if (fragments.isEmpty()) {
            outputs.forEach(output -> files.add(output.file));
            files.addAll(Collections.nCopies(security.volumes() - files.size(), missing));
            wanted.ifPresent(code -> files.add(missing.as(new Fragment(code, 0, List.of()))));
        } else {
            fragments.forEach(fragment -> files.add(missing.as(fragment)));
            outputs.forEach(output -> files.set(output.index, output.file));
        }
        return new Location.Local(files);
    }

    private void inParallel(Step step) {
        List<CompletableFuture<Void>> others = outputs.stream().skip(1)
                .map(output -> CompletableFuture.runAsync(() -> output.attempt(step), node.threads())).toList();
        outputs.getFirst().attempt(step);
        others.forEach(CompletableFuture::join);
    }

    private void requireEnough() throws ObjectStoreException {
        List<Output> failed = removeFailed();
        if (!failed.isEmpty()
                && !node.placement().isEnough(security, outputs.stream().map(output -> output.volume).toList())) {
            // A caller that goes on must fail again, and never seal what is left.
            outputs.addAll(failed);
            throw ChunkFailures.ofWrite(failed.getFirst().failure.orElseThrow());
        }
        failed.forEach(output -> output.writer.ifPresent(ChunkWriter::close));
    }

    private List<Output> removeFailed() {
        List<Output> failed = new ArrayList<>();
        for (Output output : outputs) {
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
