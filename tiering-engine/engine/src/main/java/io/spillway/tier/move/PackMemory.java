package io.spillway.tier.move;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.spillway.line.meter.Wait;
import io.spillway.line.meter.Work;
import io.spillway.tier.targets.Target;

/**
 * Bounds the batches that are encoded, decoded or held in memory at once. If routes that hang have taken the whole
 * budget, one more batch may run on another route. A route that has failed gets one batch until a batch succeeds.
 */
final class PackMemory {
    /** If no batch has started or ended for this long, the running ones may hang. One more does no harm if not. */
    static final Duration STALL_TIMEOUT = Duration.ofSeconds(5);

    private final long capacity;
    private final long minReservation;
    private final Path scratchPath;
    private final LongSupplier nanoClock;
    @GuardedBy("this")
    private final Map<String, Integer> batchesByRoute = new HashMap<>();
    @GuardedBy("this")
    private final Set<String> failedRoutes = new HashSet<>();
    @GuardedBy("this")
    private long reserved;
    @GuardedBy("this")
    private boolean overdrawn;
    @GuardedBy("this")
    private long lastChangeNanos;

    PackMemory(long capacity, int maxBatches, Path scratchPath, LongSupplier nanoClock) {
        this.capacity = capacity;
        this.minReservation = capacity / maxBatches;
        this.scratchPath = scratchPath;
        this.nanoClock = nanoClock;
        this.lastChangeNanos = nanoClock.getAsLong();
    }

    /** Returns a reservation that takes no memory until it is acquired. */
    Reservation reservation(String route, long bytes) {
        return new Reservation(route, Math.clamp(bytes, minReservation, capacity));
    }

    /** One batch's part of the memory budget. It can be acquired again after it was closed. Not thread-safe. */
    final class Reservation implements AutoCloseable {
        private final String route;
        private final long bytes;
        private OptionalLong granted = OptionalLong.empty();

        private Reservation(String route, long bytes) {
            this.route = route;
            this.bytes = bytes;
        }

        void acquire() {
            if (granted.isEmpty()) {
                granted = OptionalLong.of(awaitMemory(route, bytes));
            }
        }

        /** Allocates a buffer that must be closed before this reservation. */
        PackBuffer allocate(long size) {
            acquire();
            return PackBuffer.inMemory(size);
        }

        /** Allocates a buffer that needs no reservation, since a long line needs many. A folder needs none. */
        Optional<PackBuffer> allocateSpare(Target target, long size) {
            return target.store().line().flatMap(_ -> PackBuffer.withinBudget(scratchPath, size));
        }

        @Override
        public void close() {
            granted.ifPresent(taken -> release(route, taken));
            granted = OptionalLong.empty();
        }
    }

    synchronized void recordFailure(String route) {
        failedRoutes.add(route);
    }

    synchronized void recordSuccess(String route) {
        failedRoutes.remove(route);
    }

    /** Returns the bytes that were taken from the budget, or 0 for the one batch that may overdraw it. */
    private synchronized long awaitMemory(String route, long bytes) {
        boolean interrupted = false;
        while (true) {
            long untilStall = STALL_TIMEOUT.toNanos() - (nanoClock.getAsLong() - lastChangeNanos);
            boolean idleRoute = !batchesByRoute.containsKey(route);
            boolean fits = reserved + bytes <= capacity && (idleRoute || !failedRoutes.contains(route));
            if (fits || idleRoute && !overdrawn && untilStall <= 0) {
                batchesByRoute.merge(route, 1, Integer::sum);
                if (fits) {
                    reserved += bytes;
                    lastChangeNanos = nanoClock.getAsLong();
                } else {
                    overdrawn = true;
                }
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
                return fits ? bytes : 0;
            }
            try (var _ = Work.waitFor(Wait.QUEUE)) {
                TimeUnit.NANOSECONDS.timedWait(this, untilStall > 0 ? untilStall : STALL_TIMEOUT.toNanos());
            } catch (InterruptedException _) {
                interrupted = true;
            }
        }
    }

    private synchronized void release(String route, long bytes) {
        batchesByRoute.computeIfPresent(route, (_, batches) -> batches == 1 ? null : batches - 1);
        if (bytes > 0) {
            reserved -= bytes;
            lastChangeNanos = nanoClock.getAsLong();
        } else {
            overdrawn = false;
        }
        notifyAll();
    }
}
