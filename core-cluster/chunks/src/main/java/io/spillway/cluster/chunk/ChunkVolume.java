package io.spillway.cluster.chunk;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.chunk.ChunkDescription.ChunkDigest;

/**
 * A place that keeps chunks: one mounted file system, or a part of one. Chunks are immutable. Methods block and may be
 * called by many threads at once; many small writes share what it costs to make them durable.
 *
 * <p>Errors are {@link ChunkException}s. A volume whose disk failed to make something durable is fenced: it takes no
 * more writes or deletes until it is reopened, because a second sync may succeed although the bytes are gone.
 */
public interface ChunkVolume extends AutoCloseable {
    /** The maximum chunk size, chosen so that the block checksums (4 bytes each) fit in extended attributes. */
    int MAX_CHUNK_BYTES = 64 << 20;

    /** Concurrent writes that bulk work needs to fill the batches of a volume that {@link #sharesSyncs}. */
    int BULK_WRITES = 128;

    /** Whether a client or a background job is waiting for a write. */
    enum Urgency {
        CLIENT,
        /** A job. Its seal may wait for others to share a sync, and its chunk leaves the page cache. */
        BULK
    }

    VolumeId id();

    NodeId node();

    /**
     * Begins a chunk. It is not seen by any other method until it is sealed.
     *
     * @throws ChunkException.VolumeFull if less is free than the volume's reserve
     */
    ChunkWriter create(ChunkId chunk) throws ChunkException;

    default ChunkWriter create(ChunkId chunk, Urgency urgency) throws ChunkException {
        return urgency == Urgency.BULK ? createCold(chunk) : create(chunk);
    }

    /** Whether this node makes many chunks of the volume durable with one sync. */
    default boolean sharesSyncs() {
        return false;
    }

    /**
     * Begins one of many {@link Urgency#BULK} writes in a row. Another node's refusal may show only
     * while it is written, as a broken connection.
     */
    default ChunkWriter createCold(ChunkId chunk) throws ChunkException {
        return create(chunk);
    }

    /**
     * Opens a chunk for reading against checksums that the caller brings, since the directory is the authority on what
     * a chunk holds.
     *
     * @throws ChunkException.NoSuchChunk if there is none; another node's volume throws it at the first read
     */
    ChunkReader open(ChunkId chunk, ChunkDigest expected) throws ChunkException;

    /** Opens a chunk for a one-time read that bypasses the page cache, so that it evicts no client data. */
    default ChunkReader openUncached(ChunkId chunk, ChunkDigest expected) throws ChunkException {
        return open(chunk, expected);
    }

    /**
     * Returns a chunk's stored description, for rebuilds, verification and sweeps.
     *
     * @throws ChunkException.NoSuchChunk if the chunk is missing
     * @throws ChunkException.CorruptChunk if its description is unreadable
     */
    ChunkDescription describe(ChunkId chunk) throws ChunkException;

    /** Deletes chunks durably, so that they stay deleted after a power failure. A missing chunk is not an error. */
    void delete(Collection<ChunkId> chunks) throws ChunkException;

    /**
     * Lists up to {@code limit} sealed chunks following {@code after}, in ID order. Chunks sealed since the first page
     * may be missing.
     */
    List<StoredChunk> list(Optional<ChunkId> after, int limit) throws ChunkException;

    VolumeStatus status();

    /** Lets running calls end and frees the volume; unsealed chunks are gone. */
    @Override
    void close();

    /** A sealed chunk as a listing of its volume shows it. */
    public record StoredChunk(ChunkId id, long length, Instant sealed) {}

    /**
     * A volume's health and capacity.
     *
     * @param freeBytes the space available for chunks, excluding the reserve
     */
    public record VolumeStatus(VolumeId volume, State state, long totalBytes, long freeBytes) {
        /** Whether the volume takes writes. */
        public sealed interface State {
            record Serving() implements State {}

            record ReadOnly(String reason) implements State {}

            /** A sync failed, so recent writes may be lost. The volume stays fenced until it is reopened. */
            record Fenced(String reason) implements State {}
        }
    }
}
