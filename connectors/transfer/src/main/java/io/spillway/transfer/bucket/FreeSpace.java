package io.spillway.transfer.bucket;

import java.util.concurrent.TimeUnit;

import io.spillway.transfer.TransferException;

/** Admits an import's writes while the local disks have space, and leaves headroom for clients. */
public final class FreeSpace {
    /** Enough for clients' writes while moves make space. */
    private static final long MAX_HEADROOM = 8L << 30;
    /** The volumes are measured once a second. */
    private static final long MEASURE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** A file system block and the metadata add this many bytes to an object. */
    private static final long OVERHEAD = 4096;

    private final Tiering tiering;
    private final long headroom;
    private long measured = System.nanoTime() - MEASURE_INTERVAL_NANOS;
    private long available;
    private long writing;
    /** Written since the last measurement, which the next one may not show yet. */
    private long written;

    public FreeSpace(Tiering tiering, long headroom) {
        this.tiering = tiering;
        this.headroom = headroom;
    }

    /** A tenth of the disks; less if they are nearly full already, so that a small import still runs. */
    public static long headroom(Tiering.Capacity capacity) {
        return Math.min(Math.min(capacity.total() / 10, MAX_HEADROOM), capacity.free() / 2);
    }

    /** The size of the largest object that empty disks could take. */
    long maxObjectBytes() {
        return tiering.capacity().total() - headroom - OVERHEAD;
    }

    public synchronized boolean fits(long bytes) {
        if (System.nanoTime() - measured >= MEASURE_INTERVAL_NANOS) {
            available = tiering.capacity().free() - headroom - writing - written;
            written = 0;
            measured = System.nanoTime();
        }
        return bytes + OVERHEAD <= available;
    }

    /** Reserves space for a write. The caller must then call {@link #finishWrite}. */
    synchronized void reserve(long bytes) throws TransferException.NoSpace {
        if (!fits(bytes)) {
            throw new TransferException.NoSpace(bytes);
        }
        available -= bytes + OVERHEAD;
        writing += bytes + OVERHEAD;
    }

    synchronized void finishWrite(long bytes) {
        writing -= bytes + OVERHEAD;
        written += bytes + OVERHEAD;
    }
}
