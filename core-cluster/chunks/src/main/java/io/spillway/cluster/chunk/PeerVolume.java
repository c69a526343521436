package io.spillway.cluster.chunk;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.ObjectContent.VerifiedRegion;
import io.spillway.cluster.chunk.ChunkDescription.ChunkDigest;
import io.spillway.cluster.link.NodeClient;
import io.spillway.cluster.link.RefusedCall;
import org.jspecify.annotations.Nullable;

/** A volume of another node, by {@link ChunkService}. What it sends is checked here as if it came from a disk. */
public final class PeerVolume implements ChunkVolume {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String COLD_QUERY = "?" + ChunkService.COLD_PARAMETER + "=true";

    private final VolumeId id;
    private final NodeId node;
    private final NodeClient client;
    private final Supplier<VolumeStatus> status;
    private final BlockBuffers buffers;

    /**
     * @param status the status that the node last reported
     * @param buffers the pool of read buffers
     */
    public PeerVolume(VolumeId id, NodeId node, NodeClient client, Supplier<VolumeStatus> status,
            BlockBuffers buffers) {
        this.id = id;
        this.node = node;
        this.client = client;
        this.status = status;
        this.buffers = buffers;
    }

    @Override
    public VolumeId id() {
        return id;
    }

    @Override
    public NodeId node() {
        return node;
    }

    @Override
    public VolumeStatus status() {
        return status.get();
    }

    private String chunkUrlPath(ChunkId chunk) {
        return ChunkService.PATH + id + "/" + chunk;
    }

    @Override
    public ChunkWriter create(ChunkId chunk) throws ChunkException {
        return create(chunk, Urgency.CLIENT);
    }

    @Override
    public ChunkWriter create(ChunkId chunk, Urgency urgency) throws ChunkException {
        try {
            return new Writer(chunk,
                    client.upload(chunkUrlPath(chunk) + (urgency == Urgency.BULK ? COLD_QUERY : ""), TIMEOUT));
        } catch (IOException e) {
            throw translateError(chunk, e);
        }
    }

    @Override
    public ChunkWriter createCold(ChunkId chunk) throws ChunkException {
        try {
            return new Writer(chunk, client.uploadNext(chunkUrlPath(chunk) + COLD_QUERY, TIMEOUT));
        } catch (IOException e) {
            throw translateError(chunk, e);
        }
    }

    @Override
    public ChunkReader open(ChunkId chunk, ChunkDigest expected) {
        return new Reader(chunk, expected);
    }

    @Override
    public ChunkDescription describe(ChunkId chunk) throws ChunkException {
        try {
            return ChunkService.decode(new String(
                    client.call(ChunkService.DESCRIBE_METHOD, chunkUrlPath(chunk), new byte[0], TIMEOUT),
                    StandardCharsets.US_ASCII));
        } catch (IOException e) {
            throw translateError(chunk, e);
        }
    }

    @Override
    public void delete(Collection<ChunkId> chunks) throws ChunkException {
        try {
            byte[] _ = client.call("POST", ChunkService.PATH + id,
                    chunks.stream().map(ChunkId::toString).collect(Collectors.joining("\n"))
                            .getBytes(StandardCharsets.US_ASCII),
                    TIMEOUT);
        } catch (IOException e) {
            throw new ChunkException.VolumeFailed(id, "cannot delete chunks on its node: " + e.getMessage(), e);
        }
    }

    @Override
    public List<StoredChunk> list(Optional<ChunkId> after, int limit) throws ChunkException {
        try {
            return new String(client.call("GET", ChunkService.PATH + id + "?limit=" + limit
                    + after.map(chunk -> "&after=" + chunk).orElse(""), new byte[0], TIMEOUT),
                    StandardCharsets.US_ASCII).lines().map(line -> line.split(" ", 3))
                    .map(words -> new StoredChunk(new ChunkId(words[0]), Long.parseLong(words[1]),
                            Instant.ofEpochMilli(Long.parseLong(words[2]))))
                    .toList();
        } catch (IOException e) {
            throw new ChunkException.VolumeFailed(id, "cannot list chunks on its node: " + e.getMessage(), e);
        }
    }

    private ChunkException translateError(ChunkId chunk, IOException e) {
        String why = String.valueOf(e.getMessage());
        return switch (e instanceof RefusedCall refused ? refused.status() : 0) {
            case RefusedCall.NOT_FOUND -> new ChunkException.NoSuchChunk(id, chunk);
            // A bad request means that the chunk is shorter than expected.
            case ChunkService.CORRUPT, RefusedCall.BAD_REQUEST -> new ChunkException.CorruptChunk(id, chunk, why);
            case RefusedCall.INSUFFICIENT_STORAGE -> new ChunkException.VolumeFull(id, why);
            case ChunkService.READ_ONLY -> new ChunkException.VolumeReadOnly(id, client.address().toString());
            case RefusedCall.BUSY -> new ChunkException.TooManyReads();
            default -> new ChunkException.VolumeFailed(id, why, e);
        };
    }

    /** Does nothing, because the remote node owns the volume. */
    @Override
    public void close() {}

    private final class Writer implements ChunkWriter {
        private final ChunkId chunk;
        private final NodeClient.Upload upload;

        Writer(ChunkId chunk, NodeClient.Upload upload) {
            this.chunk = chunk;
            this.upload = upload;
        }

        @Override
        public void write(ByteBuffer bytes) throws ChunkException {
            try {
                upload.write(bytes);
            } catch (IOException e) {
                throw translateError(chunk, e);
            }
        }

        @Override
        public void seal(ChunkDescription description) throws ChunkException {
            try {
                upload.end(ChunkService.DESCRIPTION_TRAILER, ChunkService.encode(description));
            } catch (IOException e) {
                if (e instanceof RefusedCall refused && refused.status() == RefusedCall.BAD_REQUEST) {
                    throw new IllegalArgumentException(e.getMessage(), e);
                }
                throw translateError(chunk, e);
            }
        }

        @Override
        public void close() {
            upload.close();
        }
    }

    /** Requests all the blocks that the caller wants as one stream, and checks each before it is returned. */
    private final class Reader implements ChunkReader {
        private static final int BLOCK = BlockChecksums.BLOCK_BYTES;

        private final ChunkId chunk;
        private final ChunkDigest expected;
        private NodeClient.@Nullable StreamedResponse response;
        private int nextBlock;
        private int endBlock;

        private @Nullable ByteBuffer cachedBytes;
        private int cachedBlock = -1;

        Reader(ChunkId chunk, ChunkDigest expected) {
            this.chunk = chunk;
            this.expected = expected;
        }

        @Override
        public int read(long offset, int wanted, ByteBuffer target) throws ChunkException {
            int block = (int) (offset / BLOCK);
            int from = (int) (offset % BLOCK);
            int length = Math.min(BLOCK, expected.length() - block * BLOCK);
            int read = Math.min(Math.min(wanted, length - from), target.remaining());
            if (from == 0 && cachedBlock != block && target.remaining() >= length) {
                load(block, offset + wanted, target.slice(target.position(), length));
                target.position(target.position() + read);
                return read;
            }
            if (cachedBytes == null) {
                cachedBytes = buffers.borrow().orElseThrow(ChunkException.TooManyReads::new);
            }
            if (cachedBlock != block) {
                cachedBlock = -1;
                load(block, offset + wanted, cachedBytes.slice(0, length));
                cachedBlock = block;
            }
            target.put(cachedBytes.slice(from, read));
            return read;
        }

        private void load(int block, long end, ByteBuffer buffer) throws ChunkException {
            try {
                if (!tryReadFromStream(block, buffer)) {
                    receiveBlock(requestBlocks(block, end), buffer.clear());
                }
            } catch (IOException e) {
                closeStream();
                throw translateError(chunk, e);
            }
            if (!expected.blocks().matches(block, buffer.flip())) {
                throw new ChunkException.CorruptChunk(id, chunk, "block " + block + " fails its CRC32C");
            }
        }

        /** Reads the block from the open stream, if that delivers it. */
        private boolean tryReadFromStream(int block, ByteBuffer buffer) throws InterruptedIOException {
            if (response == null || nextBlock != block) {
                return false;
            }
            try {
                receiveBlock(response, buffer);
                return true;
            } catch (InterruptedIOException e) {
                throw e;
            } catch (IOException _) {
                // The other node aborts a stream at a damaged block, or for a slow reader. A new request tells which.
                return false;
            }
        }

        private NodeClient.StreamedResponse requestBlocks(int block, long end) throws IOException {
            closeStream();
            nextBlock = block;
            endBlock = BlockChecksums.blocksOf(Math.min(end, expected.length()));
            int from = block * BLOCK;
            int length = Math.min(endBlock * BLOCK, expected.length()) - from;
            response = client.open("GET",
                    chunkUrlPath(chunk) + "?from=" + from + "&length=" + length + "&size=" + expected.length(),
                    expected.blocks().toBytes(), TIMEOUT);
            return response;
        }

        private void receiveBlock(NodeClient.StreamedResponse answer, ByteBuffer buffer) throws IOException {
            if (answer.body().fill(buffer) < buffer.limit()) {
                throw new IOException("the chunk is truncated");
            }
            if (++nextBlock == endBlock) {
                // The connection is reused only if the end of the response has been read.
                int _ = answer.body().read();
                closeStream();
            }
        }

        private void closeStream() {
            if (response != null) {
                response.close();
                response = null;
            }
        }

        /** Returns empty, because a remote file cannot be sent with zero copy. */
        @Override
        public Optional<VerifiedRegion> zeroCopyRegion(long offset, int wanted) {
            return Optional.empty();
        }

        @Override
        public void close() {
            closeStream();
            if (cachedBytes != null) {
                buffers.release(cachedBytes);
                cachedBytes = null;
            }
        }
    }
}
