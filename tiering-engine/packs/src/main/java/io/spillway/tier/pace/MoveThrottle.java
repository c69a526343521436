package io.spillway.tier.pace;

import java.io.FilterInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.spillway.line.meter.Wait;
import io.spillway.line.meter.Work;
import io.spillway.line.pace.RateLimiter;
import io.spillway.line.pace.Ticker;
import io.spillway.policy.fact.PoolUse;
import io.spillway.tier.pack.PackContent;

/**
 * Throttles moves while clients are active, because they compete for the directory, processors and disks. Moves start
 * at a limited rate, and run in short steps with pauses. The rate is fixed, or follows client latency
 * ({@link AdaptiveRate}).
 */
public final class MoveThrottle {
    private static final ScopedValue<Boolean> FULL_SPEED = ScopedValue.newInstance();
    /** For an engine that has no clients. */
    public static final MoveThrottle UNTHROTTLED = new MoveThrottle(() -> false, 1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    /** A pause lasts this many times as long as its step, which spreads the writes over time. */
    private static final int PAUSE_FACTOR = 4;
    /** Pauses are capped, because a very slow step reflects the disk and not the step's cost. */
    private static final Duration MAX_PAUSE = Duration.ofMillis(50);

    /** Streaming a byte costs an eighth of what a small object's byte does, with its rows and its file. */
    private static final int STREAMING_RATE_FACTOR = 8;
    /**
     * A large object is charged at most one typical pack at its start, so that it does not block other moves for long.
     */
    private static final long MAX_RESERVATION_BYTES = 16 << 20;
    /** The bytes per second that running uploads keep, even when no new move may start. */
    private static final long MIN_STREAMING_RATE = 8 << 20;
    /** One step is about half a millisecond of work. */
    private static final int STEP_BYTES = 256 << 10;

    private final BooleanSupplier inUse;
    private final long perSecond;
    private final Optional<AdaptiveRate> adaptiveRate;
    private final RateLimiter packLimiter;
    private final RateLimiter streamLimiter;

    /**
     * @param inUse whether clients are active
     * @param perSecond the pack bytes per second meanwhile; with 0, no move starts until clients are idle
     */
    public MoveThrottle(BooleanSupplier inUse, long perSecond) {
        this(inUse, perSecond, Optional.empty());
    }

    private MoveThrottle(BooleanSupplier inUse, long perSecond, Optional<AdaptiveRate> adaptiveRate) {
        this.inUse = inUse;
        this.perSecond = perSecond;
        this.adaptiveRate = adaptiveRate;
        this.packLimiter = new RateLimiter(this::rate, Duration.ZERO, Ticker.SYSTEM);
        this.streamLimiter = new RateLimiter(() -> Math.max(MIN_STREAMING_RATE, STREAMING_RATE_FACTOR * rate()),
                Duration.ZERO, Ticker.SYSTEM);
    }

    /** Bytes of small objects that may move in a second while clients are there; infinite if they are not held back. */
    public double rate() {
        return adaptiveRate.map(AdaptiveRate::bytesPerSecond).orElse((double) perSecond);
    }

    public void recordClientRequest(AdaptiveRate.Kind kind, Duration latency) {
        adaptiveRate.ifPresent(rate -> rate.recordClientRequest(kind, latency));
    }

    /**
     * Creates a throttle that stops applying when the disks are nearly full, since failed writes are worse than slow
     * ones. A rate of 0 always applies.
     *
     * @param adaptiveRate whether {@code perSecond} is only the initial rate
     * @param nanos a monotonic clock
     */
    public static MoveThrottle unlessDisksFull(BooleanSupplier inUse, long perSecond, boolean adaptiveRate,
            Supplier<PoolUse> poolUsage,
            LongSupplier nanos) {
        FreeSpaceCheck freeSpace = new FreeSpaceCheck(poolUsage, nanos);
        return new MoveThrottle(() -> inUse.getAsBoolean() && (perSecond == 0 || freeSpace.hasFreeSpace()), perSecond,
                adaptiveRate ? Optional.of(new AdaptiveRate(perSecond, nanos)) : Optional.empty());
    }

    /**
     * Waits until a pack or single object may start. Started together, uploads would each be so slow that the target
     * seemed to hang.
     *
     * @param heartbeat called periodically, so that the wait is not mistaken for a hang
     * @param isCancelled ends the wait early
     */
    public void awaitPermit(boolean isPack, long bytes, Runnable heartbeat, BooleanSupplier isCancelled) {
        pauseToMeasure();
        if (!isThrottling()) {
            return;
        }
        double reservation = perSecond == 0
                ? 0
                : packLimiter.reserve((double) (isPack
                        ? bytes
                        : Math.clamp(bytes / STREAMING_RATE_FACTOR, Math.min(bytes, STEP_BYTES),
                                MAX_RESERVATION_BYTES)));
        while ((perSecond == 0 || packLimiter.nanosUntil(reservation) > 0) && isThrottling()
                && !isCancelled.getAsBoolean()) {
            adaptiveRate.ifPresent(AdaptiveRate::recordWaitingMove);
            try (var _ = Work.waitFor(Wait.CLIENTS)) {
                TimeUnit.NANOSECONDS
                        .sleep(perSecond == 0
                                ? POLL_INTERVAL.toNanos()
                                : Math.min(POLL_INTERVAL.toNanos(),
                                        packLimiter.nanosUntil(reservation)));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return;
            }
            heartbeat.run();
        }
    }

    private static void yieldFor(long nanos) {
        try (var _ = Work.waitFor(Wait.CLIENTS)) {
            LockSupport.parkNanos(nanos);
        }
    }

    private void pauseToMeasure() {
        if (adaptiveRate.isPresent() && inUse.getAsBoolean()) {
            // A thread's earlier unpark may end a park at once.
            while (adaptiveRate.get().remainingPauseNanos() > 0 && !Thread.currentThread().isInterrupted()) {
                yieldFor(adaptiveRate.get().remainingPauseNanos());
            }
        }
    }

    /** Whether clients use the store now, and moves have to give way to them. */
    public boolean isThrottling() {
        boolean throttling = inUse.getAsBoolean() && Double.isFinite(rate());
        if (!throttling) {
            // Clear the reservations, so that packs that start early do not delay later ones.
            packLimiter.clear();
        }
        return throttling;
    }

    /**
     * Pauses for a multiple of a step's duration, if clients are active.
     *
     * @param begun the step's start, by {@link System#nanoTime}
     */
    public void pauseAfterStep(long begun) {
        adaptiveRate.ifPresent(rate -> rate.recordMovedBytes(0));
        if (inUse.getAsBoolean()) {
            // Pauses shrink as the adaptive rate grows, or they alone would limit moves to a fifth of full speed.
            double pauseFactor = adaptiveRate.isEmpty() ? PAUSE_FACTOR : PAUSE_FACTOR * Math.min(1, perSecond / rate());
            yieldFor(Math.min((long) (pauseFactor * (System.nanoTime() - begun)), MAX_PAUSE.toNanos()));
        }
    }

    /**
     * Throttles reads of the content while clients are active, which also slows its compression, encryption and upload.
     *
     * @param timeout when throttling stops, so that a very large upload does not time out
     */
    public PackContent throttled(PackContent content, Duration timeout) {
        if (FULL_SPEED.isBound()) {
            return content;
        }
        long end = System.nanoTime() + timeout.toNanos();
        return offset -> new FilterInputStream(content.open(offset)) {
            private int read;

            @Override
            public int read(byte[] into, int from, int length) throws IOException {
                if (read >= STEP_BYTES) {
                    if (System.nanoTime() - end < 0) {
                        pauseToMeasure();
                        if (isThrottling()) {
                            yieldFor(streamLimiter.nanosUntil(streamLimiter.reserve(read)));
                        }
                    }
                    adaptiveRate.ifPresent(rate -> rate.recordMovedBytes(read));
                    read = 0;
                }
                int more = in.read(into, from, length);
                read += Math.max(0, more);
                return more;
            }
        };
    }

    /** Caches whether the disks have free space, because every step asks. */
    private static final class FreeSpaceCheck {
        private static final double FULL_THRESHOLD = 0.9;
        private static final Duration CACHE_TTL = Duration.ofSeconds(5);

        private final Supplier<PoolUse> poolUsage;
        private final LongSupplier nanos;
        private boolean hasFreeSpace;
        private long knownUntil;

        FreeSpaceCheck(Supplier<PoolUse> poolUsage, LongSupplier nanos) {
            this.poolUsage = poolUsage;
            this.nanos = nanos;
            this.knownUntil = nanos.getAsLong();
        }

        synchronized boolean hasFreeSpace() {
            if (nanos.getAsLong() - knownUntil >= 0) {
                hasFreeSpace = poolUsage.get().used() < FULL_THRESHOLD;
                knownUntil = nanos.getAsLong() + CACHE_TTL.toNanos();
            }
            return hasFreeSpace;
        }
    }

    /** Runs an upload that must keep up with the clients, and so does not give way to them. */
    public static <T> T atFullSpeed(Supplier<T> upload) {
        return ScopedValue.where(FULL_SPEED, true).call(upload::get);
    }
}
