package io.spillway.mount.file;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.mount.s3.Errno;
import io.spillway.mount.s3.ErrnoException;
/**
 * The write cache: a fixed number of slots in one unlinked file, so a killed mount leaves nothing behind. The lowest
 * free slot is used first, which keeps the working set small enough for the page cache.
 */
public final class BlockCache {
    static final int BLOCK = 1 << 20;

    private final FileChannel file;
    private final int slots;
    private final BitSet used = new BitSet();

    public BlockCache(Path folder, long bytes) throws IOException {
        try {
            file = FileChannel.open(Files.createTempFile(Files.createDirectories(folder), "spillway-mount", ".cache"),
                    StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
        } catch (IOException e) {
            throw new IOException(
                    "cannot create the cache in " + folder + "; choose another folder with --cache: "
                            + FileErrors.describe(e),
                    e);
        }
        slots = Math.clamp(bytes / BLOCK, 1, Integer.MAX_VALUE);
    }

    /** No slot is free. The operation can be repeated after files have given some up. */
    static final class FullException extends IOException {
        private static final long serialVersionUID = 1;
    }

    synchronized Block allocate() throws FullException {
        int slot = used.nextClearBit(0);
        if (slot >= slots) {
            throw new FullException();
        }
        used.set(slot);
        return new Block(slot);
    }

    synchronized boolean isFull() {
        return used.nextClearBit(0) >= slots;
    }

    static void fillWithZeros(ByteBuffer buffer) {
        if (buffer.hasRemaining()) {
            MemorySegment.ofBuffer(buffer).fill((byte) 0);
            buffer.position(buffer.limit());
        }
    }

    /** One block of a file. Beyond its length it reads as zeros, whatever the slot held before. */
    final class Block {
        boolean dirty;
        private final int slot;
        private int length;

        private Block(int slot) {
            this.slot = slot;
        }

        void write(int offset, ByteBuffer bytes) throws IOException {
            if (offset > length) {
                write(length, ByteBuffer.allocate(offset - length));
            }
            int end = offset + bytes.remaining();
            try {
                while (bytes.hasRemaining()) {
                    file.write(bytes, (long) slot * BLOCK + end - bytes.remaining());
                }
            } catch (IOException e) {
                throw new ErrnoException(Errno.ENOSPC,
                        "cannot write to the cache; check its disk, or lower --cache-size: " + e.getMessage());
            }
            length = Math.max(length, end);
        }

        void read(int offset, ByteBuffer into) throws IOException {
            ByteBuffer stored = into.slice(into.position(), Math.clamp((long) length - offset, 0, into.remaining()));
            while (stored.hasRemaining()) {
                if (file.read(stored, (long) slot * BLOCK + offset + stored.position()) < 0) {
                    throw new ErrnoException(Errno.EIO, "the cache file was truncated");
                }
            }
            fillWithZeros(into.position(into.position() + stored.limit()));
        }

        void truncate(int limit) {
            length = Math.min(length, limit);
        }

        void free() {
            synchronized (BlockCache.this) {
                used.clear(slot);
            }
        }
    }
}
