package io.spillway.cluster.chunk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
/**
 * Writes the whole blocks of one chunk past the page cache, while its writer prepares the next ones. The cache would
 * allocate, fill and write back a page for every 4 KiB, and evict what clients read. Blocks that arrive during a write
 * leave together in the next, so a slow disk gets long writes.
 */
final class DirectWrites {
    private static final int BLOCK = BlockChecksums.BLOCK_BYTES;
    /** 1 MiB: below it, system calls and interrupts cost more than the bytes. */
    private static final int MIN_BLOCKS_PER_WRITE = 4;
    /** 4 MiB: a hard disk writes this much for longer than it seeks. */
    private static final int MAX_BLOCKS_PER_WRITE = 16;
    /**
     * All volumes share these buffers, which take at most a sixteenth of the heap's size and are allocated on first
     * use. Writers that get none use the page cache.
     */
    private static final BlockBuffers BUFFERS = new BlockBuffers((int) (Runtime.getRuntime().maxMemory() / 16 / BLOCK),
            Duration.ZERO);

    private final Disk disk;
    private final DiskThreads threads;
    private final Path path;
    private final List<ByteBuffer> queuedBlocks = new ArrayList<>();
    private long queuedOffset;
    private CompletableFuture<?> running = CompletableFuture.completedFuture(0);

    DirectWrites(Disk disk, DiskThreads threads, Path path) {
        this.disk = disk;
        this.threads = threads;
        this.path = path;
    }

    /**
     * Takes a copy of the bytes, if they are one whole block and a buffer is free. Otherwise the caller must
     * {@link #flush}, and write them itself.
     *
     * @throws IOException if an earlier block could not be written
     */
    boolean tryQueueBlock(long offset, ByteBuffer bytes) throws IOException {
        Optional<ByteBuffer> buffer = offset % BLOCK == 0 && bytes.remaining() == BLOCK
                ? BUFFERS.tryBorrow()
                : Optional.empty();
        if (buffer.isEmpty()) {
            return false;
        }
        if (queuedBlocks.isEmpty()) {
            queuedOffset = offset;
        }
        queuedBlocks.add(buffer.get().put(bytes).flip());
        if (queuedBlocks.size() >= (running.isDone() ? MIN_BLOCKS_PER_WRITE : MAX_BLOCKS_PER_WRITE)) {
            var _ = DiskThreads.await(running);
            running = threads.start(takeQueued());
        }
        return true;
    }

    /** Waits until every block is written, without making any durable. After one failure, every later call fails. */
    void flush() throws IOException {
        var _ = DiskThreads.await(running);
        if (!queuedBlocks.isEmpty()) {
            DiskThreads.Call<?> write = takeQueued();
            running = Thread.currentThread().isVirtual()
                    ? threads.start(write)
                    : DiskThreads.start(write, Runnable::run);
            var _ = DiskThreads.await(running);
        }
    }

    private DiskThreads.Call<?> takeQueued() {
        ByteBuffer[] blocks = queuedBlocks.toArray(ByteBuffer[]::new);
        long offset = queuedOffset;
        queuedBlocks.clear();
        return () -> {
            try {
                disk.writeDirectly(path, offset, blocks);
                return offset;
            } finally {
                Arrays.stream(blocks).forEach(BUFFERS::release);
            }
        };
    }

    boolean hasFailed() {
        return running.isCompletedExceptionally();
    }

    /** Drops the blocks that wait. A running write returns its own buffers. */
    void discard() {
        queuedBlocks.forEach(BUFFERS::release);
        queuedBlocks.clear();
    }
}
