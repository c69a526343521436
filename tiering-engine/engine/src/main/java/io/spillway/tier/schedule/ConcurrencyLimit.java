package io.spillway.tier.schedule;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Limits the concurrent moves on one route to what its network line needs. Without a line, the limit grows by one while
 * throughput rises. A target that hangs blocks only its own slots.
 */
final class ConcurrencyLimit {
    /** This concurrency is safe for any target. */
    static final int INITIAL_SLOTS = 4;
    /** After this long without progress, callers stop waiting for a slot. */
    static final Duration STALL_TIMEOUT = Duration.ofSeconds(10);
    /** An added slot is kept if throughput grows by this factor. */
    private static final double MIN_THROUGHPUT_GAIN = 1.05;
    /** Throughput is measured for at least this long, and over several moves per slot. */
    private static final Duration MIN_SAMPLE_TIME = Duration.ofSeconds(10);
    private static final int MIN_MOVES_PER_SLOT = 4;
    /** The limit is probed again after this time, because the network or load may have changed. */
    private static final Duration REPROBE_INTERVAL = Duration.ofMinutes(10);

    private final int maxSlots;
    private final LongSupplier nanoClock;
    @GuardedBy("this")
    private int slots;
    @GuardedBy("this")
    private int lineConcurrency;
    @GuardedBy("this")
    private int slotsInUse;
    @GuardedBy("this")
    private long lastActivityNanos;
    /** When the current measurement began. The next three fields hold its totals. */
    @GuardedBy("this")
    private long sampleStartNanos;
    @GuardedBy("this")
    private long sampleBytes;
    @GuardedBy("this")
    private int sampleMoves;
    @GuardedBy("this")
    private boolean wasSaturated;
    /** Whether the route has stalled and made no progress since. */
    @GuardedBy("this")
    private boolean hung;
    /** Whether a caller gave up waiting, and must be woken after the next progress. */
    @GuardedBy("this")
    private boolean callerGaveUp;
    /** The bytes per nanosecond before the last slot was added. */
    @GuardedBy("this")
    private double previousThroughput;
    @GuardedBy("this")
    private boolean slotAdded;
    @GuardedBy("this")
    private long settledAtNanos;

    /** @param nanoClock a monotonic clock */
    ConcurrencyLimit(int maxSlots, LongSupplier nanoClock) {
        this.maxSlots = maxSlots;
        this.nanoClock = nanoClock;
        this.slots = Math.min(INITIAL_SLOTS, maxSlots);
        this.lastActivityNanos = nanoClock.getAsLong();
        this.sampleStartNanos = lastActivityNanos;
        this.settledAtNanos = lastActivityNanos;
    }

    /** Waits for a slot. Returns false on a timeout, or if the route has stalled. */
    synchronized boolean tryAcquire(Duration limit) throws InterruptedException {
        long end = nanoClock.getAsLong() + limit.toNanos();
        while (slotsInUse >= currentLimit()) {
            wasSaturated = true;
            long left = Math.min(end - nanoClock.getAsLong(), nanosUntilStall());
            if (left <= 0) {
                hung = isStalled();
                callerGaveUp = true;
                return false;
            }
            TimeUnit.MILLISECONDS.timedWait(this, 1 + TimeUnit.NANOSECONDS.toMillis(left));
        }
        slotsInUse++;
        lastActivityNanos = nanoClock.getAsLong();
        return true;
    }

    /** Waits until all slots are free. Returns false if the route has stalled. */
    synchronized boolean awaitIdleUnlessStalled() throws InterruptedException {
        while (slotsInUse > 0) {
            if (isStalled()) {
                hung = true;
                callerGaveUp = true;
                return false;
            }
            TimeUnit.MILLISECONDS.timedWait(this, 1 + TimeUnit.NANOSECONDS.toMillis(nanosUntilStall()));
        }
        return true;
    }

    @GuardedBy("this")
    private long nanosUntilStall() {
        return hung ? 0 : STALL_TIMEOUT.toNanos() - (nanoClock.getAsLong() - lastActivityNanos);
    }

    synchronized void recordProgress() {
        lastActivityNanos = nanoClock.getAsLong();
        hung = false;
    }

    synchronized boolean isFullAndStalled() {
        return slotsInUse >= currentLimit() && isStalled();
    }

    /** Returns whether running moves have made no progress within the stall timeout. */
    synchronized boolean isStalled() {
        return slotsInUse > 0 && nanosUntilStall() <= 0;
    }

    /**
     * Releases a slot.
     *
     * @param work the amount completed; 0 after a failure
     * @return whether a caller that gave up waiting should be woken
     */
    synchronized boolean release(long work) {
        slotsInUse--;
        boolean shouldWake = callerGaveUp && work > 0;
        if (work > 0) {
            hung = false;
            callerGaveUp = false;
        }
        lastActivityNanos = nanoClock.getAsLong();
        sampleBytes += work;
        sampleMoves++;
        if (sampleMoves >= MIN_MOVES_PER_SLOT * slots
                && lastActivityNanos - sampleStartNanos >= MIN_SAMPLE_TIME.toNanos()) {
            if (wasSaturated && lineConcurrency == 0) {
                adjustLimit((double) sampleBytes / (lastActivityNanos - sampleStartNanos));
            }
            sampleStartNanos = lastActivityNanos;
            sampleBytes = 0;
            sampleMoves = 0;
            wasSaturated = false;
        }
        notifyAll();
        return shouldWake;
    }

    @GuardedBy("this")
    private void adjustLimit(double throughput) {
        if (throughput > previousThroughput * MIN_THROUGHPUT_GAIN) {
            previousThroughput = throughput;
            slotAdded = slots < maxSlots;
            slots += slotAdded ? 1 : 0;
        } else if (slotAdded) {
            slotAdded = false;
            slots--;
            settledAtNanos = lastActivityNanos;
        } else if (lastActivityNanos - settledAtNanos >= REPROBE_INTERVAL.toNanos()) {
            previousThroughput = 0;
        }
    }

    /** Waits until all slots are free. Returns false on a timeout. */
    synchronized boolean awaitIdle(Duration limit) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        while (slotsInUse > 0) {
            long left = end - System.nanoTime();
            if (left <= 0) {
                return false;
            }
            TimeUnit.MILLISECONDS.timedWait(this, 1 + TimeUnit.NANOSECONDS.toMillis(left));
        }
        return true;
    }

    synchronized int currentLimit() {
        return lineConcurrency > 0 ? Math.min(maxSlots, lineConcurrency) : slots;
    }

    /** @param moves the concurrency that fills the network line; 0 if there is no line */
    synchronized void setLineConcurrency(int moves) {
        lineConcurrency = moves;
    }
}
