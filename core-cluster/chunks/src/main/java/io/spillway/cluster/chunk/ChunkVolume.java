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
 * more writes or deletes until it is opened anew, because a second sync may succeed although the bytes are gone.
 */
public interface ChunkVolume extends AutoCloseable {
    /** Most bytes of a chunk, so that its block checksums (4 bytes per block) fit the attributes of a file. */
    int MAX_CHUNK_BYTES = 64 << 20;

    /** Concurrent writes that bulk work needs to fill the batches of a volume that {@link #sharesSyncs}. */
    int BULK_WRITES = 128;

    /** Who waits for a write. */
    enum Urgency {
        CLIENT,
        /** A job. Its seal may wait for others to share a sync, and its chunk leaves the page cache. */
        BULK
    }

    VolumeId id();

    /** The node that it is of. */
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

    /** The same for bytes that are read once. They come from the disk itself, and push nothing that clients read out of the page cache. */
    default ChunkReader openOnce(ChunkId chunk, ChunkDigest expected) throws ChunkException {
        return open(chunk, expected);
    }

    /**
     * What a chunk says of itself; for rebuilding, verifying and sweeping.
     *
     * @throws ChunkException.NoSuchChunk if there is none
     * @throws ChunkException.CorruptChunk if its description cannot be read
     */
    ChunkDescription describe(ChunkId chunk) throws ChunkException;

    /** Removes chunks for good; when it returns they stay removed over a power cut. An absent chunk is no error. */
    void delete(Collection<ChunkId> chunks) throws ChunkException;

    /**
     * Sealed chunks behind {@code after}, in the order of their ids, at most {@code limit}; empty at the end. Chunks sealed
     * since the first page may be missing.
     */
    List<StoredChunk> list(Optional<ChunkId> after, int limit) throws ChunkException;

    VolumeStatus status();

    /** Lets running calls end and frees the volume; unsealed chunks are gone. */
    @Override
    void close();

    /** A sealed chunk as a listing of its volume shows it. */
    public record StoredChunk(ChunkId id, long length, Instant sealed) {}

    /**
     * How a volume is doing.
     *
     * @param freeBytes that chunks may still take, the reserve not counted
     */
    public record VolumeStatus(VolumeId volume, State state, long totalBytes, long freeBytes) {
        /** Whether the volume takes writes. */
        public sealed interface State {
            record Serving() implements State {}

            record ReadOnly(String reason) implements State {}

            /** A sync failed: what was written since is in doubt. Ends when the volume is opened anew. */
            record Fenced(String reason) implements State {}
        }
    }
}
