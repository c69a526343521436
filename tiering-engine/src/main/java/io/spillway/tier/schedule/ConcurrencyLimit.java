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
    static final int FIRST = 4;
    /** After this long without progress, callers stop waiting for a slot. */
    static final Duration HANGS = Duration.ofSeconds(10);
    /** An added slot is kept if throughput grows by this factor. */
    private static final double WORTH = 1.05;
    /** Throughput is measured for at least this long, and over several moves per slot. */
    private static final Duration COUNTED = Duration.ofSeconds(10);
    private static final int MOVES = 4;
    /** The limit is probed again after this time, because the network or load may have changed. */
    private static final Duration SETTLED = Duration.ofMinutes(10);

    private final int most;
    private final LongSupplier nanos;
    @GuardedBy("this")
    private int slots;
    @GuardedBy("this")
    private int forLine;
    @GuardedBy("this")
    private int taken;
    @GuardedBy("this")
    private long changed;
    /** When the current measurement began. The next three fields hold its totals. */
    @GuardedBy("this")
    private long begun;
    @GuardedBy("this")
    private long arrived;
    @GuardedBy("this")
    private int ended;
    @GuardedBy("this")
    private boolean missed;
    /** Whether the route has stalled and made no progress since. */
    @GuardedBy("this")
    private boolean hung;
    /** Whether a caller gave up waiting, and must be woken after the next progress. */
    @GuardedBy("this")
    private boolean passedOver;
    /** The bytes per nanosecond before the last slot was added. */
    @GuardedBy("this")
    private double before;
    @GuardedBy("this")
    private boolean added;
    @GuardedBy("this")
    private long settled;

    /** @param nanos a monotonic clock */
    ConcurrencyLimit(int most, LongSupplier nanos) {
        this.most = most;
        this.nanos = nanos;
        this.slots = Math.min(FIRST, most);
        this.changed = nanos.getAsLong();
        this.begun = changed;
        this.settled = changed;
    }

    /** Waits for a slot. Returns false on a timeout, or if the route has stalled. */
    synchronized boolean take(Duration limit) throws InterruptedException {
        long end = nanos.getAsLong() + limit.toNanos();
        while (taken >= count()) {
            missed = true;
            long left = Math.min(end - nanos.getAsLong(), untilStandStill());
            if (left <= 0) {
                hung = standStill();
                passedOver = true;
                return false;
            }
            TimeUnit.MILLISECONDS.timedWait(this, 1 + TimeUnit.NANOSECONDS.toMillis(left));
        }
        taken++;
        changed = nanos.getAsLong();
        return true;
    }

    /** Waits until all slots are free. Returns false if the route has stalled. */
    synchronized boolean awaitEnd() throws InterruptedException {
        while (taken > 0) {
            if (standStill()) {
                hung = true;
                passedOver = true;
                return false;
            }
            TimeUnit.MILLISECONDS.timedWait(this, 1 + TimeUnit.NANOSECONDS.toMillis(untilStandStill()));
        }
        return true;
    }

    @GuardedBy("this")
    private long untilStandStill() {
        return hung ? 0 : HANGS.toNanos() - (nanos.getAsLong() - changed);
    }

    synchronized void goesOn() {
        changed = nanos.getAsLong();
        hung = false;
    }

    synchronized boolean hang() {
        return taken >= count() && standStill();
    }

    /** Returns whether running moves have made no progress within the stall timeout. */
    synchronized boolean standStill() {
        return taken > 0 && untilStandStill() <= 0;
    }

    /**
     * Releases a slot.
     *
     * @param work the amount completed; 0 after a failure
     * @return whether a caller that gave up waiting should be woken
     */
    synchronized boolean give(long work) {
        taken--;
        boolean wanted = passedOver && work > 0;
        if (work > 0) {
            hung = false;
            passedOver = false;
        }
        changed = nanos.getAsLong();
        arrived += work;
        ended++;
        if (ended >= MOVES * slots && changed - begun >= COUNTED.toNanos()) {
            if (missed && forLine == 0) {
                compare((double) arrived / (changed - begun));
            }
            begun = changed;
            arrived = 0;
            ended = 0;
            missed = false;
        }
        notifyAll();
        return wanted;
    }

    @GuardedBy("this")
    private void compare(double now) {
        if (now > before * WORTH) {
            before = now;
            added = slots < most;
            slots += added ? 1 : 0;
        } else if (added) {
            added = false;
            slots--;
            settled = changed;
        } else if (changed - settled >= SETTLED.toNanos()) {
            before = 0;
        }
    }

    /** Waits until all slots are free. Returns false on a timeout. */
    synchronized boolean awaitNone(Duration limit) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        while (taken > 0) {
            long left = end - System.nanoTime();
            if (left <= 0) {
                return false;
            }
            TimeUnit.MILLISECONDS.timedWait(this, 1 + TimeUnit.NANOSECONDS.toMillis(left));
        }
        return true;
    }

    synchronized int count() {
        return forLine > 0 ? Math.min(most, forLine) : slots;
    }

    /** @param moves the concurrency that fills the network line; 0 if there is no line */
    synchronized void follow(int moves) {
        forLine = moves;
    }
}
