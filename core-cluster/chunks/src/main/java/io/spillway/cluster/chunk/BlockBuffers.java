package io.spillway.cluster.chunk;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A bounded pool of direct buffers of one block each. Direct memory is slow to make and returned to the system late,
 * so buffers are made once and kept.
 */
public final class BlockBuffers {
    /** Each buffer begins at a multiple of this, as reads past the page cache demand. */
    static final int PAGE_BYTES = 4096;

    private final Semaphore permits;
    private final Duration timeout;
    private final ConcurrentLinkedDeque<ByteBuffer> free = new ConcurrentLinkedDeque<>();

    /**
     * @param bound the maximum number of buffers in use
     * @param timeout how long a caller waits for a buffer
     */
    public BlockBuffers(int bound, Duration timeout) {
        permits = new Semaphore(bound, true);
        this.timeout = timeout;
    }

    /** Returns a cleared buffer, or empty on timeout. The caller must release it exactly once. */
    public Optional<ByteBuffer> borrow() {
        return acquire(1) ? Optional.of(reuseOrAllocate()) : Optional.empty();
    }

    /** Takes all or none, so that callers who need several do not starve each other. */
    public Optional<ByteBuffer[]> borrow(int count) {
        return acquire(count)
                ? Optional.of(Stream.generate(this::reuseOrAllocate).limit(count).toArray(ByteBuffer[]::new))
                : Optional.empty();
    }

    private boolean acquire(int count) {
        try {
            return permits.tryAcquire(count, timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * Replaces a buffer that a hanging read may still write to. The caller leaves that one to the garbage collector.
     */
    public ByteBuffer replaceAbandoned() {
        return reuseOrAllocate();
    }

    /** Returns a cleared buffer if one is free, without waiting. */
    public Optional<ByteBuffer> tryBorrow() {
        return permits.tryAcquire() ? Optional.of(reuseOrAllocate()) : Optional.empty();
    }

    private ByteBuffer reuseOrAllocate() {
        ByteBuffer buffer = free.pollFirst();
        return buffer == null
                ? ByteBuffer.allocateDirect(BlockChecksums.BLOCK_BYTES + PAGE_BYTES).alignedSlice(PAGE_BYTES).slice(0,
                        BlockChecksums.BLOCK_BYTES)
                : buffer.clear();
    }

    public void release(ByteBuffer buffer) {
        free.addFirst(buffer);
        permits.release();
    }
}
