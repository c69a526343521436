package io.spillway.line;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** The budget for bytes in transit. Nobody waits for it: a transfer that gets none streams, or buffers on disk. */
public final class TransferMemory {
    private static final long MIB = 1 << 20;

    /** Shared by all transfers of this process. */
    public static final TransferMemory NODE = new TransferMemory(
            capacityFor(Runtime.getRuntime().maxMemory(), Runtime.getRuntime().availableProcessors()));

    private final long capacity;
    private final AtomicLong used;

    public TransferMemory(long capacity) {
        this(capacity, new AtomicLong());
    }

    private TransferMemory(long capacity, AtomicLong used) {
        this.capacity = capacity;
        this.used = used;
    }

    /**
     * Returns a view of three quarters of the budget. The rest stays free for clients, however long a job holds its
     * buffers.
     */
    public TransferMemory forBulk() {
        return new TransferMemory(capacity * 3 / 4, used);
    }

    /** 80 MiB fill 1 Gbit/s at 60 ms. Each further core can move about as much again, if the heap allows it. */
    static long capacityFor(long heap, int cores) {
        long usable = Math.clamp(80 * MIB * (cores - 1), heap / 16, heap / 4);
        return heap < 200 * MIB ? heap / 6 : Math.min(heap / 3, Math.max(80 * MIB, usable));
    }

    /** Reserves memory, or returns empty if the budget has too little left. */
    public Optional<Lease> reserve(long bytes) {
        return reserve(bytes, capacity);
    }

    /** Reserves only from the first half of the budget, for a caller that could use the disk instead. */
    public Optional<Lease> reserveSpare(long bytes) {
        return reserve(bytes, capacity / 2);
    }

    private Optional<Lease> reserve(long bytes, long limit) {
        long before = used.getAndUpdate(now -> now + bytes <= limit ? now + bytes : now);
        return before + bytes <= limit ? Optional.of(new Lease(bytes)) : Optional.empty();
    }

    public long capacity() {
        return capacity;
    }

    public long used() {
        return used.get();
    }

    /** Reserved bytes. Closing it twice is harmless. */
    public final class Lease implements AutoCloseable {
        private final AtomicLong bytes;

        private Lease(long bytes) {
            this.bytes = new AtomicLong(bytes);
        }

        @Override
        public void close() {
            used.addAndGet(-bytes.getAndSet(0));
        }
    }
}
