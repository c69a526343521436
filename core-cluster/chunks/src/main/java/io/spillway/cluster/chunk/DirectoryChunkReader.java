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
import io.spillway.cluster.api.object.ObjectContent.VerifiedRegion;
import io.spillway.cluster.chunk.ChunkDescription.ChunkDigest;
import org.jspecify.annotations.Nullable;

/** Reads a chunk file by whole blocks and lets no byte out before its block's checksum has been compared. */
final class DirectoryChunkReader implements ChunkReader {
    private static final int BLOCK = BlockChecksums.BLOCK_BYTES;

    private static final Set<OpenOption> BUFFERED_READ = Set.of(StandardOpenOption.READ);
    private static final Set<OpenOption> DIRECT_READ = SystemDisk.directIoOptions(StandardOpenOption.READ);

    private final DirectoryChunkVolume volume;
    private final ChunkId chunk;
    private final ChunkDigest expected;
    private final FileChannel file;
    private final PageCache cache;
    /** The block last read for a caller whose buffer could not take it whole. */
    private @Nullable ByteBuffer cachedBytes;
    private int cachedBlock = -1;
    private @Nullable ZeroCopyFile sharedFile;

    /** Whether reads use the page cache. Direct reads need whole pages and page-aligned buffers. */
    enum PageCache {
        USED, PASSED;

        /** Probes whether the file's file system supports direct I/O. */
        static PageCache bypassIfSupported(Path file) {
            try (FileChannel channel = FileChannel.open(file, DIRECT_READ)) {
                return channel.read(ByteBuffer.allocate(BlockBuffers.PAGE_BYTES), 0) > 0 ? PASSED : USED;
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
                    () -> FileChannel.open(volume.folders().sealedPath(chunk), cache == PageCache.USED
                            ? BUFFERED_READ
                            : DIRECT_READ));
        } catch (NoSuchFileException _) {
            throw new ChunkException.NoSuchChunk(volume.id(), chunk);
        } catch (IOException e) {
            throw volume.gate().translateError("opening chunk " + chunk, e);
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
            return readIntoTarget(block, wanted, target);
        }
        if (cache == PageCache.PASSED && offset % BLOCK == 0 && target.isDirect()
                && target.remaining() >= alignedLength(block)
                && target.alignmentOffset(target.position(), BlockBuffers.PAGE_BYTES) == 0) {
            ByteBuffer pages = target.slice();
            fillPages(pages, block);
            verifyBlock(block, pages.flip());
            int read = Math.min(wanted, lengthOf(block));
            target.position(target.position() + read);
            return read;
        }
        return readThroughBlock(block, (int) (offset % BLOCK), wanted, target);
    }

    @Override
    public Optional<VerifiedRegion> zeroCopyRegion(long offset, int wanted) throws ChunkException {
        if (offset < 0 || wanted < 1 || offset + wanted > expected.length()) {
            throw new IllegalArgumentException(
                    wanted + " bytes at " + offset + " of a chunk of " + expected.length());
        }
        int block = (int) (offset / BLOCK);
        int from = (int) (offset % BLOCK);
        Optional<ZeroCopyFile> open = cache == PageCache.USED ? openToSend() : Optional.empty();
        if (open.isEmpty() || !checkInPlace(block)) {
            return Optional.empty();
        }
        return Optional.of(open.get().retainRegion(offset, Math.min(wanted, lengthOf(block) - from)));
    }

    /**
     * Opens the file for zero-copy sending. Returns empty if it was deleted or descriptors ran out; ordinary reads
     * still work.
     */
    private Optional<ZeroCopyFile> openToSend() {
        try {
            if (sharedFile == null) {
                sharedFile = new ZeroCopyFile(volume.folders().sealedPath(chunk));
            }
            return Optional.of(sharedFile);
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** Compares a block's checksum by way of a pooled buffer; false if there is no buffer to be had. */
    private boolean checkInPlace(int block) throws ChunkException {
        Optional<ByteBuffer> buffer = volume.readBuffers().tryBorrow();
        if (buffer.isEmpty()) {
            return false;
        }
        try {
            ByteBuffer bytes = buffer.get().limit(lengthOf(block));
            readFully(bytes, (long) block * BLOCK);
            verifyBlock(block, bytes.flip());
            return true;
        } finally {
            volume.readBuffers().release(buffer.get());
        }
    }

    private int readIntoTarget(int first, int wanted, ByteBuffer target) throws ChunkException {
        int end = first;
        int bytes = 0;
        while (bytes < wanted && bytes + lengthOf(end) <= target.remaining()) {
            bytes += lengthOf(end++);
        }
        ByteBuffer blocks = target.slice(target.position(), bytes);
        readFully(blocks, (long) first * BLOCK);
        for (int block = first; block < end; block++) {
            verifyBlock(block, blocks.slice((block - first) * BLOCK, lengthOf(block)));
        }
        int read = Math.min(bytes, wanted);
        target.position(target.position() + read);
        return read;
    }

    private int readThroughBlock(int block, int from, int wanted, ByteBuffer target) throws ChunkException {
        ByteBuffer bytes = loadBlock(block);
        int read = Math.min(Math.min(wanted, lengthOf(block) - from), target.remaining());
        target.put(bytes.slice(from, read));
        return read;
    }

    private ByteBuffer loadBlock(int block) throws ChunkException {
        if (cachedBytes == null) {
            cachedBytes = volume.readBuffers().borrow().orElseThrow(ChunkException.TooManyReads::new);
        }
        if (cachedBlock != block) {
            cachedBlock = -1;
            switch (cache) {
                case USED -> readFully(cachedBytes.clear().limit(lengthOf(block)), (long) block * BLOCK);
                case PASSED -> fillPages(cachedBytes, block);
            }
            verifyBlock(block, cachedBytes.flip());
            cachedBlock = block;
        }
        return cachedBytes;
    }

    private void fillPages(ByteBuffer bytes, int block) throws ChunkException {
        int length = lengthOf(block);
        long offset = (long) block * BLOCK;
        bytes.clear().limit(alignedLength(block));
        try {
            while (bytes.position() < length) {
                // Only the end of the file stops a read in the middle of a page.
                if (bytes.position() % BlockBuffers.PAGE_BYTES != 0 || readAt(bytes, offset + bytes.position()) < 0) {
                    throw new ChunkException.CorruptChunk(volume.id(), chunk,
                            "it ends before byte " + (offset + length));
                }
            }
            bytes.position(length);
        } catch (IOException e) {
            throw volume.gate().translateError("reading chunk " + chunk, e);
        }
    }

    private void readFully(ByteBuffer bytes, long offset) throws ChunkException {
        int start = bytes.position();
        try {
            while (bytes.hasRemaining()) {
                if (readAt(bytes, offset + bytes.position() - start) < 0) {
                    throw new ChunkException.CorruptChunk(volume.id(), chunk,
                            "it ends before byte " + (offset + bytes.limit()));
                }
            }
        } catch (IOException e) {
            throw volume.gate().translateError("reading chunk " + chunk, e);
        }
    }

    private int readAt(ByteBuffer bytes, long offset) throws IOException {
        return volume.threads().call(() -> file.read(bytes, offset));
    }

    private void verifyBlock(int block, ByteBuffer bytes) throws ChunkException {
        if (!expected.blocks().matches(block, bytes)) {
            throw corruptBlockError(block);
        }
    }

    private ChunkException corruptBlockError(int block) {
        return new ChunkException.CorruptChunk(volume.id(), chunk, "block " + block + " fails its CRC32C");
    }

    /** The block's length, rounded up to whole pages. */
    private int alignedLength(int block) {
        return Math.ceilDiv(lengthOf(block), BlockBuffers.PAGE_BYTES) * BlockBuffers.PAGE_BYTES;
    }

    private int lengthOf(int block) {
        return Math.min(BLOCK, expected.length() - block * BLOCK);
    }

    @Override
    public void close() {
        ByteBuffer buffer = cachedBytes;
        if (buffer != null) {
            cachedBytes = null;
            volume.readBuffers().release(buffer);
        }
        if (sharedFile != null) {
            sharedFile.close();
            sharedFile = null;
        }
        try {
            file.close();
        } catch (IOException e) {
            DirectoryChunkVolume.LOG.warn("Closing chunk {} after reading failed", chunk, e);
        }
    }
}
