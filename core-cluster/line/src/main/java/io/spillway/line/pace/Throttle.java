package io.spillway.line.pace;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

import io.spillway.line.meter.Work;

/**
 * Limits the rate of one job and stops its threads. It stops them without interrupts, which would close the store's
 * file channels.
 */
public final class Throttle {
    /** Progress is counted in steps of this. */
    private static final int STEP_BYTES = 256 << 10;
    /** A short pause between two objects is made up for. */
    private static final Duration BURST = Duration.ofMillis(50);

    private final LongAdder passed = new LongAdder();
    private final Ticker ticker;
    private final RateLimiter limiter;
    private volatile double bytesPerSecond = Double.POSITIVE_INFINITY;
    private volatile boolean stopped;

    public Throttle(Ticker ticker) {
        this.ticker = ticker;
        this.limiter = new RateLimiter(() -> bytesPerSecond, BURST, ticker);
    }

    /** Sets the rate; 0 is no limit. */
    public void setRate(long rate) {
        bytesPerSecond = rate == 0 ? Double.POSITIVE_INFINITY : rate;
    }

    /** Infinite without a limit. */
    public double bytesPerSecond() {
        return bytesPerSecond;
    }

    public void stop() {
        stopped = true;
    }

    public boolean isStopped() {
        return stopped;
    }

    /** The bytes that have passed so far. */
    public long bytesTransferred() {
        return passed.sum();
    }

    /** Waits as long as these bytes take at the rate limit, or until the job is stopped. */
    public void acquire(long bytes) {
        if (Double.isFinite(bytesPerSecond)) {
            long _ = limiter.await(limiter.reserve((double) bytes) + bytes, this::isStopped);
        }
    }

    /** Spends bytes that are copied, meters them, and {@linkplain #throwIfStopped checks} for a stop. */
    public void throttleAndCount(long bytes) {
        throwIfStopped();
        for (long left = bytes; left > 0; left -= STEP_BYTES) {
            long step = Math.min(left, STEP_BYTES);
            acquire(step);
            throwIfStopped();
            passed.add(step);
            Work.recordBytes(Work.Point.COPY, step);
        }
    }

    /** Waits for a time, a condition or a stop, whichever comes first. */
    public void pauseUntil(Duration time, BooleanSupplier until) {
        long end = ticker.nanos() + time.toNanos();
        ticker.await(() -> stopped || until.getAsBoolean() ? 0 : end - ticker.nanos());
    }

    /** Waits for a time, and {@linkplain #throwIfStopped checks} for a stop. */
    public void sleep(Duration time) {
        pauseUntil(time, () -> false);
        throwIfStopped();
    }

    /** Throws {@link CancellationException} if the job was stopped. */
    public void throwIfStopped() {
        if (stopped) {
            throw new CancellationException("the job was stopped");
        }
    }
}
