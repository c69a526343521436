package io.spillway.cluster.chunk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Optional;

import io.spillway.cluster.api.location.Location.ChunkId;

/**
 * A chunk on its way into a {@link DirectoryChunkVolume}: bytes, attributes, rename, sync of the file and, where that
 * does not keep the new name, shared sync of the folder. None is tried twice. A crash before the sync may leave part of
 * a chunk under its final name; nothing names it yet, and the sweep of orphans removes it.
 */
final class DirectoryChunkWriter implements ChunkWriter {
    /** A long write checks free space each time it has written this many bytes. */
    private static final int SPACE_CHECK_INTERVAL_BYTES = 4 << 20;
    /** A hard disk writes this much for longer than it seeks. */
    private static final int WRITEBACK_BYTES = 4 << 20;

    private final DirectoryChunkVolume volume;
    private final ChunkId chunk;
    private final Path unsealed;
    private final FileChannel file;
    private final ChunkVolume.Urgency urgency;
    private final DirectWrites direct;
    private long length;
    private boolean sealed;

    DirectoryChunkWriter(DirectoryChunkVolume volume, ChunkId chunk, ChunkVolume.Urgency urgency)
            throws ChunkException {
        this.urgency = urgency;
        this.volume = volume;
        this.chunk = chunk;
        unsealed = volume.folders().unsealedPath(chunk);
        direct = new DirectWrites(volume.disk(), volume.threads(), unsealed);
        try {
            file = volume.threads().call(() -> volume.disk().create(unsealed));
        } catch (IOException e) {
            throw volume.gate().translateError("creating chunk " + chunk, e);
        }
    }

    @Override
    public void write(ByteBuffer bytes) throws ChunkException {
        long before = length;
        length += bytes.remaining();
        if (length > ChunkVolume.MAX_CHUNK_BYTES) {
            throw new IllegalArgumentException("a chunk has at most " + ChunkVolume.MAX_CHUNK_BYTES + " bytes");
        }
        if (before / SPACE_CHECK_INTERVAL_BYTES != length / SPACE_CHECK_INTERVAL_BYTES) {
            volume.requireFreeSpace();
        }
        try {
            if (volume.hasDirectIo() && direct.tryQueueBlock(before, bytes)) {
                return;
            }
            direct.flush();
            var _ = volume.threads().call(() -> {
                volume.disk().write(before == 0 ? file : file.position(before), bytes);
                if (before / WRITEBACK_BYTES != length / WRITEBACK_BYTES) {
                    CachedPages.startWriteback(unsealed);
                }
                return bytes;
            });
        } catch (IOException e) {
            throw writeFailed(e);
        }
    }

    @Override
    public void seal(ChunkDescription description) throws ChunkException {
        if (description.digest().length() != length) {
            throw new IllegalArgumentException(length + " bytes of chunk " + chunk + " were written, described are "
                    + description.digest().length());
        }
        volume.runUninterruptibly(() -> sealNow(description));
    }

    private void sealNow(ChunkDescription description) throws ChunkException {
        volume.gate().requireWritable();
        try {
            direct.flush();
        } catch (IOException e) {
            throw writeFailed(e);
        }
        writeAttributes(description);
        try {
            volume.disk().rename(unsealed, volume.folders().sealedPath(chunk));
        } catch (IOException e) {
            throw volume.gate().translateError("renaming chunk " + chunk, e);
        }
        sealed = true;
        sync();
        if (urgency == ChunkVolume.Urgency.BULK) {
            CachedPages.drop(volume.folders().sealedPath(chunk));
        }
        if (volume.syncKeepsName()) {
            return;
        }
        try {
            volume.folders().syncOf(chunk).await();
        } catch (IOException e) {
            throw volume.gate().fence("sync of the folder of chunk " + chunk, e);
        }
    }

    /**
     * Past the page cache, a disk's error comes from the write and not from the sync. It fences the volume all the
     * same.
     */
    private ChunkException writeFailed(IOException e) {
        String step = "writing chunk " + chunk;
        ChunkException failure = volume.gate().translateError(step, e);
        // Opening a file fails with a FileSystemException.
        return failure instanceof ChunkException.VolumeFailed && direct.hasFailed()
                && !(e instanceof FileSystemException || e instanceof ClosedChannelException)
                        ? volume.gate().fence(step, e)
                        : failure;
    }

    private void writeAttributes(ChunkDescription description) throws ChunkException {
        try {
            volume.disk().writeAttribute(unsealed, ChunkAttributes.DESCRIPTION, ChunkAttributes.encode(description));
            volume.disk().writeAttribute(unsealed, ChunkAttributes.BLOCKS, description.digest().blocks().toBytes());
        } catch (IOException e) {
            throw volume.gate().translateError("writing the attributes of chunk " + chunk, e);
        }
    }

    private void sync() throws ChunkException {
        try {
            Optional<SharedSync> shared = volume.sharedSync();
            if (shared.isPresent() && length < WRITEBACK_BYTES) {
                shared.get().awaitDurable(file, volume.folders().sealedPath(chunk), urgency);
            } else {
                volume.disk().sync(file);
            }
            file.close();
        } catch (IOException e) {
            throw volume.gate().fence("sync of chunk " + chunk, e);
        }
    }

    /** Discards an unsealed chunk. If that fails, the next startup removes it from the incoming folder. */
    @Override
    public void close() {
        direct.discard();
        try {
            file.close();
            if (!sealed) {
                volume.disk().delete(unsealed);
            }
        } catch (IOException e) {
            DirectoryChunkVolume.LOG.warn("Chunk {} was not sealed and is left at {} until the next start", chunk,
                    unsealed, e);
        } finally {
            volume.deregisterWriter();
        }
    }
}
