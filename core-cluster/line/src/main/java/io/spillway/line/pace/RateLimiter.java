package io.spillway.line.pace;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;

import io.spillway.line.meter.Wait;
import io.spillway.line.meter.Work;

/**
 * Grants reservations in order at a given rate. Queue positions are amounts, not times, so a new rate also applies to
 * waiting callers.
 */
public final class RateLimiter {
    private final DoubleSupplier perSecond;
    private final Duration burst;
    private final Ticker ticker;
    private double reserved;
    private double served;
    private long servedAt;

    /**
     * @param perSecond infinite for no limit
     * @param burst how much idle time callers may make up for
     */
    public RateLimiter(DoubleSupplier perSecond, Duration burst, Ticker ticker) {
        this.perSecond = perSecond;
        this.burst = burst;
        this.ticker = ticker;
        this.servedAt = ticker.nanos();
    }

    /**
     * Reserves an amount, and returns the queue position at which it starts. It ends at that position plus the amount.
     */
    public synchronized double reserve(double amount) {
        double _ = advance();
        double position = reserved;
        reserved += amount;
        return position;
    }

    public synchronized long nanosUntil(double position) {
        double rate = advance();
        return (long) (Math.max(0, position - served) * 1e9 / rate);
    }

    /**
     * Waits for a queue position, unless the thread is interrupted or the caller cancels. Returns the nanoseconds
     * waited.
     */
    public long await(double position, BooleanSupplier cancelled) {
        if (nanosUntil(position) == 0) {
            return 0;
        }
        long begun = ticker.nanos();
        try (var _ = Work.waitFor(Wait.RATE_LIMIT)) {
            ticker.await(() -> cancelled.getAsBoolean() ? 0 : nanosUntil(position));
        }
        return ticker.nanos() - begun;
    }

    /** Lets all reserved amounts pass. */
    public synchronized void clear() {
        served = reserved;
    }

    private double advance() {
        double rate = perSecond.getAsDouble();
        long now = ticker.nanos();
        served = Double.isInfinite(rate)
                ? reserved
                : Math.min(reserved + rate * burst.toNanos() / 1e9, served + rate * (now - servedAt) / 1e9);
        servedAt = now;
        return rate;
    }
}
