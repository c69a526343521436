package io.spillway.cluster.chunk;

import java.nio.ByteBuffer;
import java.util.Optional;

import io.spillway.cluster.api.object.ObjectContent.VerifiedRegion;

/** Reads one chunk. Only one thread may use it at a time. */
public interface ChunkReader extends AutoCloseable {
    /**
     * Reads bytes of the chunk that begin at {@code offset} into the buffer: at least one, at most {@code wanted}.
     * Every byte has been checked against the block checksums that the chunk was opened with. A direct buffer with room
     * for whole blocks, read from a block's first byte, is filled without a copy; room of the buffer past the bytes
     * answered may have been written to. Another node sends all {@code wanted} bytes ahead, also beyond the buffer's
     * room.
     *
     * @throws ChunkException.CorruptChunk if a block is not what it was when it was written; the buffer's position has
     *     not moved
     */
    int read(long offset, int wanted, ByteBuffer target) throws ChunkException;

    /**
     * Returns a verified region of the chunk file for zero-copy sending. It starts at {@code offset}, has at most
     * {@code wanted} bytes and stays within one block. Returns empty if the file is unavailable for that.
     *
     * @throws ChunkException.CorruptChunk if the block fails its checksum
     */
    Optional<VerifiedRegion> zeroCopyRegion(long offset, int wanted) throws ChunkException;

    @Override
    void close();
}
