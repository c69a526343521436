package io.spillway.cluster.store;

import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

import io.spillway.cluster.api.location.InlineBytes;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.chunk.BlockChecksums;
import io.spillway.cluster.chunk.ChunkDescription.ChunkDigest;
import io.spillway.cluster.chunk.ChunkDescription.ChunkOwner;
import io.spillway.cluster.chunk.ChunkDescription.ChunkPosition;
import io.spillway.cluster.chunk.ChunkDescription.Provenance;
import io.spillway.cluster.chunk.ChunkDigester;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.directory.BlockCrcs;
import io.spillway.cluster.directory.Metachunk;
import org.jspecify.annotations.Nullable;

/**
 * The metachunks of one body, in order. A full one is sealed while the next is written, at most one at a time, so that
 * the disk syncs while the client sends.
 */
final class MetachunkSequence implements AutoCloseable {
    private final LocalNode node;
    private final int metachunkBytes;
    private final BodyWriter.WriteOptions options;
    private final PendingWrite write;
    private final ChunkVolume.Urgency urgency;
    private final Provenance provenance;
    /** The upper bound on the body's size. */
    private final long size;
    private @Nullable MetachunkWriter current;
    private @Nullable CompletableFuture<Metachunk> sealing;
    private int index;
    private long offset;

    MetachunkSequence(LocalNode node, BodyWriter.WriteOptions options, PendingWrite write, OptionalLong size,
            ChunkVolume.Urgency urgency) {
        this.urgency = urgency;
        this.size = size.orElse(Long.MAX_VALUE);
        Provenance sized = size.isPresent() ? options.provenance().withSize(size.getAsLong()) : options.provenance();
        this.provenance = options.key()
                .map(key -> sized.withEncryption(write.key(), key.envelope().withNonces(key.nonce())))
                .orElse(sized);
        this.node = node;
        metachunkBytes = node.settings().metachunkBytes();
        this.options = options;
        this.write = write;
    }

    long length() {
        return offset + (current == null ? 0 : current.length());
    }

    /** Returns the maximum size of the next {@link #write}, which must not span two metachunks. */
    int remainingInMetachunk() {
        return metachunkBytes - (current == null ? 0 : current.length());
    }

    /** Writes the bytes and updates the body's checksums. */
    void write(ByteBuffer bytes, RunningChecksums.DigestFeeder.Digest checksums) throws ObjectStoreException {
        MetachunkWriter metachunk = current;
        if (metachunk == null) {
            // A short block is the last one.
            metachunk = MetachunkWriter.open(node, options.policy().policy(),
                    bytes.remaining() < BlockChecksums.BLOCK_BYTES
                            ? bytes.remaining()
                            : Math.min(metachunkBytes, size - offset),
                    urgency);
            current = metachunk;
        }
        metachunk.write(bytes, checksums);
        if (metachunk.length() >= metachunkBytes) {
            awaitSealed();
            write.stage();
            current = null;
            sealing = SealBatch.start(node, metachunk, nextDescriptor(metachunk));
        }
    }

    /**
     * Stores a whole small body inline.
     *
     * @throws ObjectStoreException.InsufficientStorage if no volume is writable, in which case the node rejects writes
     *     of any size
     */
    void writeInline(ByteBuffer bytes, RunningChecksums.DigestFeeder.Digest checksums) throws ObjectStoreException {
        write.requirePlaceable(options.policy());
        byte[] kept = new byte[bytes.remaining()];
        bytes.get(kept);
        checksums.update(kept, 0, kept.length);
        ChunkDigester digester = new ChunkDigester();
        digester.update(kept, 0, kept.length);
        ChunkDigest digest = digester.finish();
        write.add(new Metachunk(index, offset, digest.length(),
                new BlockCrcs(digest.blocks().toBytes()), new Location.Inline(new InlineBytes(kept))));
        index++;
        offset += kept.length;
    }

    /** Hands the last metachunk to the write, which seals it. */
    void finish() throws ObjectStoreException {
        awaitSealed();
        MetachunkWriter last = current;
        if (last != null) {
            MetachunkWriter.MetachunkDescriptor descriptor = nextDescriptor(last);
            current = null;
            write.sealLast(last, descriptor);
        }
    }

    private MetachunkWriter.MetachunkDescriptor nextDescriptor(MetachunkWriter metachunk) {
        ChunkOwner owner = new ChunkOwner(write.container().account(), write.container().name(),
                write.container().ref(), write.key(), write.id());
        MetachunkWriter.MetachunkDescriptor descriptor = new MetachunkWriter.MetachunkDescriptor(owner,
                new ChunkPosition(options.part(), index),
                options.policy().name(), offset, provenance);
        index++;
        offset += metachunk.length();
        return descriptor;
    }

    private void awaitSealed() throws ObjectStoreException {
        CompletableFuture<Metachunk> awaited = sealing;
        if (awaited == null) {
            return;
        }
        sealing = null;
        write.add(SealBatch.await(awaited));
    }

    /** Adds a metachunk that is still being sealed to the write, so that it is cleaned up with it. */
    @Override
    public void close() {
        if (current != null) {
            current.close();
            current = null;
        }
        CompletableFuture<Metachunk> awaited = sealing;
        sealing = null;
        if (awaited != null) {
            awaited.handle((metachunk, failure) -> {
                if (failure == null) {
                    write.add(metachunk);
                }
                return true;
            }).join();
        }
    }
}
