package io.spillway.cluster.store;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.TransferMemory;

/** Puts the pieces of a metachunk back in order. Not thread-safe. */
final class PieceSequence implements AutoCloseable {
    /** A slice of this size stays in the CPU cache between checksumming and the kernel's copy. */
    private static final int WRITTEN_AT_ONCE = 128 << 10;

    private final Sink sink;
    private final Map<Long, Early> early = new HashMap<>();
    private long length;

    interface Sink {
        void write(ByteBuffer bytes) throws ObjectStoreException;
    }

    private record Early(ByteBuffer bytes, TransferMemory.Lease lease) {}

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
            if (!early.containsKey(at)) {
                memory.reserve(bytes.remaining()).ifPresent(lease -> early.put(at, new Early(bytes, lease)));
            }
            return early.containsKey(at);
        }
        if (at == length) {
            write(bytes);
            for (Early next = early.remove(length); next != null; next = early.remove(length)) {
                next.lease.close();
                write(next.bytes);
            }
        }
        return true;
    }

    private void write(ByteBuffer bytes) throws ObjectStoreException {
        for (int at = bytes.position(); at < bytes.limit(); at += WRITTEN_AT_ONCE) {
            sink.write(bytes.slice(at, Math.min(WRITTEN_AT_ONCE, bytes.limit() - at)));
        }
        length += bytes.remaining();
    }

    @Override
    public void close() {
        early.values().forEach(piece -> piece.lease.close());
        early.clear();
    }
}
