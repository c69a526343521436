package io.spillway.tier.move;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

import io.spillway.line.BulkInput;
import io.spillway.line.TransferMemory;

/**
 * The bytes of a pack in transit. A long line needs more packs at once than the memory budget holds, so the rest wait
 * in a {@link Spool}. Threads may write and read different parts concurrently.
 */
interface PackBuffer extends AutoCloseable {
    /** Writes all bytes, and returns their number. */
    int write(ByteBuffer bytes, long position) throws IOException;

    /** Copies exactly {@code length} bytes from the stream. */
    default void write(InputStream in, long position, long length) throws IOException {
        byte[] step = new byte[(int) Math.min(length, 64 << 10)];
        for (long done = 0; done < length;) {
            int read = in.readNBytes(step, 0, (int) Math.min(step.length, length - done));
            if (read == 0) {
                throw new EOFException("the object ended " + (length - done) + " bytes early");
            }
            done += write(ByteBuffer.wrap(step, 0, read), position + done);
        }
    }

    /** Reads from the offset to the last byte written. */
    InputStream open(long offset);

    /** Discards the bytes beyond this length. */
    void truncate(long length) throws IOException;

    @Override
    void close() throws IOException;

    /** Allocates a pack buffer, or returns empty if neither the memory budget nor the disk has the space. */
    static Optional<PackBuffer> withinBudget(Path scratch, long capacity) {
        Optional<TransferMemory.Lease> lease = TransferMemory.NODE.reserveSpare(capacity);
        try {
            return lease.isPresent()
                    ? Optional.of(new OffHeap(capacity, lease))
                    : Spool.tryCreate(scratch, capacity).map(PackBuffer.class::cast);
        } catch (IOException _) {
            // Moves must go on when the disk is full.
            return Optional.empty();
        }
    }

    /** Allocates outside the transfer budget, for a caller that holds a reservation of {@link PackMemory}. */
    static PackBuffer inMemory(long capacity) {
        return new OffHeap(capacity, Optional.empty());
    }

    /** On the heap, the bytes would live just long enough to need a full collection, which stops every client. */
    final class OffHeap implements PackBuffer {
        private final Arena arena = Arena.ofShared();
        private final MemorySegment memory;
        private final Optional<TransferMemory.Lease> lease;
        private final AtomicLong length = new AtomicLong();

        private OffHeap(long capacity, Optional<TransferMemory.Lease> lease) {
            this.memory = arena.allocate(capacity);
            this.lease = lease;
        }

        @Override
        public int write(ByteBuffer bytes, long position) {
            memory.asSlice(position).copyFrom(MemorySegment.ofBuffer(bytes));
            length.accumulateAndGet(position + bytes.remaining(), Math::max);
            return bytes.remaining();
        }

        @Override
        public void truncate(long end) {
            length.set(end);
        }

        @Override
        public InputStream open(long offset) {
            ByteBuffer rest = memory.asSlice(offset, length.get() - offset).asByteBuffer();
            return new BulkInput() {
                @Override
                public int read(byte[] into, int from, int wanted) {
                    int some = Math.min(wanted, rest.remaining());
                    rest.get(into, from, some);
                    return some == 0 && wanted > 0 ? -1 : some;
                }
            };
        }

        @Override
        public void close() {
            arena.close();
            lease.ifPresent(TransferMemory.Lease::close);
        }
    }
}
