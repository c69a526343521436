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
    static final int PAGE = 4096;

    private final Semaphore permits;
    private final Duration patience;
    private final ConcurrentLinkedDeque<ByteBuffer> free = new ConcurrentLinkedDeque<>();

    /**
     * @param bound the maximum number of buffers in use
     * @param patience how long a caller waits for a buffer
     */
    public BlockBuffers(int bound, Duration patience) {
        permits = new Semaphore(bound, true);
        this.patience = patience;
    }

    /** Returns a cleared buffer, or empty on timeout. The caller must release it exactly once. */
    public Optional<ByteBuffer> take() {
        return acquire(1) ? Optional.of(keptOrNew()) : Optional.empty();
    }

    /** Takes all or none, so that callers who need several do not starve each other. */
    public Optional<ByteBuffer[]> take(int count) {
        return acquire(count)
                ? Optional.of(Stream.generate(this::keptOrNew).limit(count).toArray(ByteBuffer[]::new))
                : Optional.empty();
    }

    private boolean acquire(int count) {
        try {
            return permits.tryAcquire(count, patience.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Replaces a buffer that a hanging read may still write to. The caller leaves that one to the garbage collector. */
    public ByteBuffer replaceAbandoned() {
        return keptOrNew();
    }

    /** Returns a cleared buffer if one is free, without waiting. */
    public Optional<ByteBuffer> takeIfFree() {
        return permits.tryAcquire() ? Optional.of(keptOrNew()) : Optional.empty();
    }

    private ByteBuffer keptOrNew() {
        ByteBuffer buffer = free.pollFirst();
        return buffer == null
                ? ByteBuffer.allocateDirect(BlockChecksums.BLOCK_BYTES + PAGE).alignedSlice(PAGE).slice(0,
                        BlockChecksums.BLOCK_BYTES)
                : buffer.clear();
    }

    public void give(ByteBuffer buffer) {
        free.addFirst(buffer);
        permits.release();
    }
}
