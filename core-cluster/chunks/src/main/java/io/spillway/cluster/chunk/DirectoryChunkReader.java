package io.spillway.cluster.chunk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.object.ObjectContent.FileStretch;
import io.spillway.cluster.chunk.ChunkDescription.ChunkDigest;
import org.jspecify.annotations.Nullable;

/** Reads a chunk file by whole blocks and lets no byte out before its block's checksum has been compared. */
final class DirectoryChunkReader implements ChunkReader {
    private static final int BLOCK = BlockChecksums.BLOCK_BYTES;

    private static final Set<OpenOption> PLAIN = Set.of(StandardOpenOption.READ);
    private static final Set<OpenOption> DIRECT = SystemDisk.direct(StandardOpenOption.READ);

    private final DirectoryChunkVolume volume;
    private final ChunkId chunk;
    private final ChunkDigest expected;
    private final FileChannel file;
    private final PageCache cache;
    /** The block last read for a caller whose buffer could not take it whole. */
    private @Nullable ByteBuffer held;
    private int heldBlock = -1;
    private @Nullable SentFile sent;

    /** Whether reads use the page cache. Direct reads need whole pages and page-aligned buffers. */
    enum PageCache {
        USED, PASSED;

        /** Probes whether the file's file system supports direct I/O. */
        static PageCache passedIfPossible(Path file) {
            try (FileChannel channel = FileChannel.open(file, DIRECT)) {
                return channel.read(ByteBuffer.allocate(BlockBuffers.PAGE), 0) > 0 ? PASSED : USED;
            } catch (IOException | UnsupportedOperationException _) {
                return USED;
            }
        }
    }

    DirectoryChunkReader(DirectoryChunkVolume volume, ChunkId chunk, ChunkDigest expected, PageCache cache)
            throws ChunkException {
        this.cache = cache;
        this.volume = volume;
        this.chunk = chunk;
        this.expected = expected;
        try {
            file = volume.threads().call(
                    () -> FileChannel.open(volume.folders().sealed(chunk), cache == PageCache.USED ? PLAIN : DIRECT));
        } catch (NoSuchFileException _) {
            throw new ChunkException.NoSuchChunk(volume.id(), chunk);
        } catch (IOException e) {
            throw volume.gate().failed("opening chunk " + chunk, e);
        }
    }

    @Override
    public int read(long offset, int wanted, ByteBuffer target) throws ChunkException {
        if (offset < 0 || wanted < 1 || offset + wanted > expected.length() || !target.hasRemaining()) {
            throw new IllegalArgumentException(wanted + " bytes at " + offset + " of a chunk of " + expected.length()
                    + " into " + target.remaining());
        }
        int block = (int) (offset / BLOCK);
        if (cache == PageCache.USED && offset % BLOCK == 0 && target.isDirect()
                && target.remaining() >= lengthOf(block)) {
            return readStraight(block, wanted, target);
        }
        if (cache == PageCache.PASSED && offset % BLOCK == 0 && target.isDirect()
                && target.remaining() >= pagesOf(block)
                && target.alignmentOffset(target.position(), BlockBuffers.PAGE) == 0) {
            ByteBuffer pages = target.slice();
            fillPages(pages, block);
            check(block, pages.flip());
            int read = Math.min(wanted, lengthOf(block));
            target.position(target.position() + read);
            return read;
        }
        return readThroughBlock(block, (int) (offset % BLOCK), wanted, target);
    }

    @Override
    public Optional<FileStretch> stretch(long offset, int wanted) throws ChunkException {
        if (offset < 0 || wanted < 1 || offset + wanted > expected.length()) {
            throw new IllegalArgumentException(
                    wanted + " bytes at " + offset + " of a chunk of " + expected.length());
        }
        int block = (int) (offset / BLOCK);
        int from = (int) (offset % BLOCK);
        Optional<SentFile> open = cache == PageCache.USED ? openToSend() : Optional.empty();
        if (open.isEmpty() || !checkInPlace(block)) {
            return Optional.empty();
        }
        return Optional.of(open.get().stretch(offset, Math.min(wanted, lengthOf(block) - from)));
    }

    /**
     * Opens the file for zero-copy sending. Returns empty if it was deleted or descriptors ran out; ordinary reads
     * still work.
     */
    private Optional<SentFile> openToSend() {
        try {
            if (sent == null) {
                sent = new SentFile(volume.folders().sealed(chunk));
            }
            return Optional.of(sent);
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** Compares a block's checksum by way of a pooled buffer; false if there is no buffer to be had. */
    private boolean checkInPlace(int block) throws ChunkException {
        Optional<ByteBuffer> buffer = volume.readBuffers().takeIfFree();
        if (buffer.isEmpty()) {
            return false;
        }
        try {
            ByteBuffer bytes = buffer.get().limit(lengthOf(block));
            fill(bytes, (long) block * BLOCK);
            check(block, bytes.flip());
            return true;
        } finally {
            volume.readBuffers().give(buffer.get());
        }
    }

    private int readStraight(int first, int wanted, ByteBuffer target) throws ChunkException {
        int end = first;
        int bytes = 0;
        while (bytes < wanted && bytes + lengthOf(end) <= target.remaining()) {
            bytes += lengthOf(end++);
        }
        ByteBuffer blocks = target.slice(target.position(), bytes);
        fill(blocks, (long) first * BLOCK);
        for (int block = first; block < end; block++) {
            check(block, blocks.slice((block - first) * BLOCK, lengthOf(block)));
        }
        int read = Math.min(bytes, wanted);
        target.position(target.position() + read);
        return read;
    }

    private int readThroughBlock(int block, int from, int wanted, ByteBuffer target) throws ChunkException {
        ByteBuffer bytes = hold(block);
        int read = Math.min(Math.min(wanted, lengthOf(block) - from), target.remaining());
        target.put(bytes.slice(from, read));
        return read;
    }

    private ByteBuffer hold(int block) throws ChunkException {
        if (held == null) {
            held = volume.readBuffers().take().orElseThrow(ChunkException.TooManyReads::new);
        }
        if (heldBlock != block) {
            heldBlock = -1;
            switch (cache) {
                case USED -> fill(held.clear().limit(lengthOf(block)), (long) block * BLOCK);
                case PASSED -> fillPages(held, block);
            }
            check(block, held.flip());
            heldBlock = block;
        }
        return held;
    }

    private void fillPages(ByteBuffer bytes, int block) throws ChunkException {
        int length = lengthOf(block);
        long offset = (long) block * BLOCK;
        bytes.clear().limit(pagesOf(block));
        try {
            while (bytes.position() < length) {
                // Only the end of the file stops a read in the middle of a page.
                if (bytes.position() % BlockBuffers.PAGE != 0 || readAt(bytes, offset + bytes.position()) < 0) {
                    throw new ChunkException.CorruptChunk(volume.id(), chunk,
                            "it ends before byte " + (offset + length));
                }
            }
            bytes.position(length);
        } catch (IOException e) {
            throw volume.gate().failed("reading chunk " + chunk, e);
        }
    }

    private void fill(ByteBuffer bytes, long offset) throws ChunkException {
        int start = bytes.position();
        try {
            while (bytes.hasRemaining()) {
                if (readAt(bytes, offset + bytes.position() - start) < 0) {
                    throw new ChunkException.CorruptChunk(volume.id(), chunk,
                            "it ends before byte " + (offset + bytes.limit()));
                }
            }
        } catch (IOException e) {
            throw volume.gate().failed("reading chunk " + chunk, e);
        }
    }

    private int readAt(ByteBuffer bytes, long offset) throws IOException {
        return volume.threads().call(() -> file.read(bytes, offset));
    }

    private void check(int block, ByteBuffer bytes) throws ChunkException {
        if (!expected.blocks().matches(block, bytes)) {
            throw corrupt(block);
        }
    }

    private ChunkException corrupt(int block) {
        return new ChunkException.CorruptChunk(volume.id(), chunk, "block " + block + " fails its CRC32C");
    }

    /** The block's length, rounded up to whole pages. */
    private int pagesOf(int block) {
        return Math.ceilDiv(lengthOf(block), BlockBuffers.PAGE) * BlockBuffers.PAGE;
    }

    private int lengthOf(int block) {
        return Math.min(BLOCK, expected.length() - block * BLOCK);
    }

    @Override
    public void close() {
        ByteBuffer buffer = held;
        if (buffer != null) {
            held = null;
            volume.readBuffers().give(buffer);
        }
        if (sent != null) {
            sent.close();
            sent = null;
        }
        try {
            file.close();
        } catch (IOException e) {
            DirectoryChunkVolume.LOG.warn("Closing chunk {} after reading failed", chunk, e);
        }
    }
}
