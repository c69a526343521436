package io.spillway.cluster.store;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.TransferMemory;

/** Puts the pieces of a metachunk back in order. Not thread-safe. */
final class PieceSequence implements AutoCloseable {
    /** A slice of this size stays in the CPU cache between checksumming and the kernel's copy. */
    private static final int WRITE_SLICE_BYTES = 128 << 10;

    private final Sink sink;
    private final Map<Long, OutOfOrderPiece> outOfOrder = new HashMap<>();
    private long length;

    interface Sink {
        void write(ByteBuffer bytes) throws ObjectStoreException;
    }

    private record OutOfOrderPiece(ByteBuffer bytes, TransferMemory.Lease lease) {}

    PieceSequence(Sink sink) {
        this.sink = sink;
    }

    /** The bytes that were written. */
    long length() {
        return length;
    }

    /** Ignores a repeated piece, and keeps the buffer of an early one. False if there is no memory for that. */
    boolean add(long at, ByteBuffer bytes, TransferMemory memory) throws ObjectStoreException {
        if (at > length) {
            if (!outOfOrder.containsKey(at)) {
                memory.reserve(bytes.remaining()).ifPresent(lease -> outOfOrder.put(at, new OutOfOrderPiece(bytes,
                        lease)));
            }
            return outOfOrder.containsKey(at);
        }
        if (at == length) {
            write(bytes);
            for (OutOfOrderPiece next = outOfOrder.remove(length); next != null; next = outOfOrder.remove(length)) {
                next.lease.close();
                write(next.bytes);
            }
        }
        return true;
    }

    private void write(ByteBuffer bytes) throws ObjectStoreException {
        for (int at = bytes.position(); at < bytes.limit(); at += WRITE_SLICE_BYTES) {
            sink.write(bytes.slice(at, Math.min(WRITE_SLICE_BYTES, bytes.limit() - at)));
        }
        length += bytes.remaining();
    }

    @Override
    public void close() {
        outOfOrder.values().forEach(piece -> piece.lease.close());
        outOfOrder.clear();
    }
}
