package io.spillway.tier.schedule;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * The number of concurrent moves on one route: as many as its line asks for. Without a line, it grows by one while
 * throughput rises. A target that hangs
 * blocks only its own slots.
 */
final class ConcurrencyLimit {
    /** That many have never been too many. */
    static final int FIRST = 4;
    /** Where all slots are taken and nothing has ended for so long, nobody waits. */
    static final Duration HANGS = Duration.ofSeconds(10);
    /** One more slot is worth it if so much more arrives. */
    private static final double WORTH = 1.05;
    /** What is compared is counted for at least so long, and over several moves of each slot. */
    private static final Duration COUNTED = Duration.ofSeconds(10);
    private static final int MOVES = 4;
    /** The line, or what goes over it, may have changed by then. */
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
    /** Since the count began: when, how much arrived in how many moves, and whether anybody missed a slot. */
    @GuardedBy("this")
    private long begun;
    @GuardedBy("this")
    private long arrived;
    @GuardedBy("this")
    private int ended;
    @GuardedBy("this")
    private boolean missed;
    /** It stood still, and nothing has arrived since: nobody waits for it. */
    @GuardedBy("this")
    private boolean hung;
    /** Somebody went on without waiting any longer, and wants to know when something arrives. */
    @GuardedBy("this")
    private boolean passedOver;
    /** How much arrived in a nanosecond before the last slot was added. */
    @GuardedBy("this")
    private double before;
    @GuardedBy("this")
    private boolean added;
    @GuardedBy("this")
    private long settled;

    /** @param nanos the clock that only goes on */
    ConcurrencyLimit(int most, LongSupplier nanos) {
        this.most = most;
        this.nanos = nanos;
        this.slots = Math.min(FIRST, most);
        this.changed = nanos.getAsLong();
        this.begun = changed;
        this.settled = changed;
    }

    /** Waits for a slot. Answers false if there was none within the limit, or the target hangs. */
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

    /** Waits until none is taken. Answers false if the target hangs. */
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

    /** Part of what is under way is done. */
    synchronized void goesOn() {
        changed = nanos.getAsLong();
        hung = false;
    }

    /** Whether all are taken by moves that do not end. */
    synchronized boolean hang() {
        return taken >= count() && standStill();
    }

    /** Whether there are moves, and none has begun or ended for a while, or none has arrived since that was so. */
    synchronized boolean standStill() {
        return taken > 0 && untilStandStill() <= 0;
    }

    /**
     * Gives a slot back.
     *
     * @param work that is done; 0 if nothing came of it
     * @return whether somebody went on without a slot, and the target does not hang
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

    /** Waits until none is taken; answers false if that did not come within the limit. */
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

    /** How many there are now. */
    synchronized int count() {
        return forLine > 0 ? Math.min(most, forLine) : slots;
    }

    /** @param moves that fill the line; 0 if there is none to follow */
    synchronized void follow(int moves) {
        forLine = moves;
    }
}
