package io.spillway.line;

import java.time.Duration;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * Decides whether a service is so near that one connection serves a long read as well as concurrent ranges, which cost
 * more CPU. A stream is tried if the service answers quickly, and is given up when it falls behind. Thread-safe.
 */
public final class SingleStream {
    /** A shorter read gains little, and is more likely to be repeated from the cache. */
    public static final long MIN_BYTES = 64 << 20;

    /** Public clouds answer more slowly than this, so their reads keep using the cache, which saves egress fees. */
    private static final long LOW_LATENCY_NANOS = Duration.ofMillis(10).toNanos();
    /**
     * The measured rate of range reads excludes verification and caching, so a stream at this fraction is just as fast.
     */
    private static final double REQUIRED_SHARE = 0.75;
    /** A shorter delay may be a pause of this process. */
    private static final long MAX_LAG = Duration.ofSeconds(1).toNanos();
    private static final long RETRY_AFTER = Duration.ofMinutes(10).toNanos();

    private final DoubleSupplier rateOfRanges;
    private final LongSupplier nanos;
    private boolean near;
    private long lag;
    private long givenUpAt;

    SingleStream(DoubleSupplier rateOfRanges, LongSupplier nanos) {
        this.rateOfRanges = rateOfRanges;
        this.nanos = nanos;
        givenUpAt = nanos.getAsLong() - RETRY_AFTER;
    }

    synchronized void noteResponseTime(long took) {
        near |= took < LOW_LATENCY_NANOS;
    }

    public synchronized boolean isPreferred() {
        return near && nanos.getAsLong() - givenUpAt >= RETRY_AFTER && rateOfRanges.getAsDouble() > 0;
    }

    /** Runs one read of a stream, which returns its number of bytes. Time that the client takes is not counted. */
    public <X extends Throwable> void measure(ScopedValue.CallableOp<Integer, X> read) throws X {
        long begun = nanos.getAsLong();
        int bytes = read.call();
        addLag(bytes, nanos.getAsLong() - begun);
    }

    private synchronized void addLag(int bytes, long took) {
        double required = REQUIRED_SHARE * rateOfRanges.getAsDouble();
        lag = Math.max(0, lag + took - (long) (bytes * 1e9 / required));
        if (lag > MAX_LAG) {
            lag = 0;
            near = false;
            givenUpAt = nanos.getAsLong();
        }
    }
}
