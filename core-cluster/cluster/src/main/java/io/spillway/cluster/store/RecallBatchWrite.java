package io.spillway.cluster.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.spillway.cluster.api.location.InlineBytes;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.LocalChunks;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.cluster.chunk.BlockChecksums;
import io.spillway.cluster.chunk.ChunkDescription.ChunkDigest;
import io.spillway.cluster.chunk.ChunkDescription.ChunkOwner;
import io.spillway.cluster.chunk.ChunkDescription.ChunkPosition;
import io.spillway.cluster.chunk.ChunkDescription.Provenance;
import io.spillway.cluster.chunk.ChunkDigester;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.directory.BlockCrcs;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.placement.StoragePolicies;

/** Writes the small objects of a recall as a PUT would, but syncs their chunk files together. */
final class RecallBatchWrite implements LocalChunks.BatchWrite {
    private final LocalNode node;
    private final ContainerEntry container;
    private final Map<Generation, ObjectHead> heads = new HashMap<>();
    private final SealBatch seals;
    private final List<CompletableFuture<Transitions.LocalCopy>> pending = new ArrayList<>();
    private final byte[] block = new byte[BlockChecksums.BLOCK_BYTES];

    RecallBatchWrite(LocalNode node, ContainerEntry container, List<Generation> versions) throws ObjectStoreException {
        this.node = node;
        this.container = container;
        this.seals = new SealBatch(node);
        for (Generation version : versions) {
            node.directory().findIncludingExpired(container.ref(), version.key(), version.version())
                    .ifPresent(found -> heads.put(version, found.head()));
        }
    }

    @Override
    public void add(Intent intent, InputStream bytes, long length) throws IOException {
        Generation version = intent.generation();
        ObjectHead head = heads.get(version);
        if (head == null) {
            throw new IOException("the version is gone");
        }
        String write = WriteId.of(node.newVersion()).value();
        try {
            StoragePolicies.NamedPolicy policy = node.storagePolicy(container.name(), head.storagePolicy());
            if (node.storesInline(policy.policy(), length)) {
                byte[] checksums = copyVerified(version, bytes, length, Optional.empty());
                pending.add(CompletableFuture.completedFuture(new Transitions.LocalCopy(intent, write, length,
                        checksums, new Location.Inline(new InlineBytes(Arrays.copyOf(block, (int) length))))));
                return;
            }
            var owner = new ChunkOwner(container.account(), container.name(), container.ref(), version.key(),
                    new WriteId(write));
            var descriptor = new MetachunkWriter.MetachunkDescriptor(owner, new ChunkPosition(0, 0), policy.name(), 0,
                    Provenance
                            .of(version.version()).withSize(head.storedSize())
                            .ofStored(version.key(), head.attributes()));
            MetachunkWriter writer = MetachunkWriter.open(node, policy.policy(), length, ChunkVolume.Urgency.BULK);
            try {
                byte[] _ = copyVerified(version, bytes, length, Optional.of(writer));
            } catch (IOException | ObjectStoreException | RuntimeException e) {
                writer.close();
                throw e;
            }
            pending.add(seals.seal(writer, descriptor).thenApply(sealed -> new Transitions.LocalCopy(intent, write,
                    sealed.length(), sealed.blocks().bytes(), sealed.location())));
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Returns the block checksums of the stream if they are the version's. The last block stays in {@link #block}. */
    private byte[] copyVerified(Generation version, InputStream bytes, long length, Optional<MetachunkWriter> writer)
            throws IOException, ObjectStoreException {
        ChunkDigester digester = new ChunkDigester();
        for (long left = length; left > 0; left -= block.length) {
            int read = bytes.readNBytes(block, 0, (int) Math.min(left, block.length));
            digester.update(block, 0, read);
            if (writer.isPresent()) {
                writer.get().write(ByteBuffer.wrap(block, 0, read));
            }
        }
        ChunkDigest digest = digester.finish();
        byte[] checksums = digest.blocks().toBytes();
        if (digest.length() != length || !new BlockCrcs(checksums).digest().equals(version.digest())) {
            throw new IOException("the recalled data of " + version.key() + " does not match its checksums");
        }
        return checksums;
    }

    @Override
    public List<Transitions.LocalCopy> sync() {
        // A failed seal has reported its volume and deleted its files. Its version is retried singly.
        return pending.stream().map(copy -> copy.thenApply(Optional::of).exceptionally(_ -> Optional.empty()).join())
                .flatMap(Optional::stream).toList();
    }

    @Override
    public void close() {
        seals.close();
    }
}
