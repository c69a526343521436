package io.spillway.line.pace;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/** The monotonic clock, and waiting by it. A test's ticker advances instead of waiting. */
public interface Ticker {
    Ticker SYSTEM = System::nanoTime;

    /** Returns a time in nanoseconds that is meaningful only relative to another reading. */
    long nanos();

    /** Waits. It may return early, and does so at once if the thread is interrupted. */
    default void park(long nanos) {
        LockSupport.parkNanos(nanos);
    }

    default Duration since(long begun) {
        return Duration.ofNanos(nanos() - begun);
    }

    /** Waits until no time is left or the thread is interrupted. It asks at least ten times a second. */
    default void await(LongSupplier nanosLeft) {
        for (long left; (left = nanosLeft.getAsLong()) > 0 && !Thread.currentThread().isInterrupted();) {
            park(Math.min(left, TimeUnit.MILLISECONDS.toNanos(100)));
        }
    }
}
