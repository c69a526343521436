package io.spillway.line;

import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.LongSupplier;

import io.spillway.line.meter.Wait;
import io.spillway.line.meter.Work;

/**
 * The adaptive number of concurrent requests in one direction of a line.
 *
 * <p>As TCP Vegas does, it compares how long requests take with how long they took before the line was full. While they
 * are no slower, the limit doubles with each round. It settles at about twice the number that fills the line, so that
 * other requests cover each one's round trip. Only finished requests count, because socket buffers hide how fast an
 * upload really is.
 */
public final class Lane {
    public static final int MAX_STREAMS = maxStreams(TransferMemory.NODE.capacity(),
            Runtime.getRuntime().availableProcessors());

    /** This many requests can share 2 MiB/s without a timeout. Only throttling lowers the limit further. */
    private static final int INITIAL_LIMIT = 4;
    private static final double GROW_BELOW = 1.5;
    private static final double SHRINK_ABOVE = 2.2;
    /** A round trip counts as this many bytes, which makes small requests comparable. */
    private static final long ROUND_TRIP_BYTES = 256 << 10;
    /** The bytes in flight must drain within this time, which is below the connections' idle timeout. */
    private static final double MAX_BACKLOG_SECONDS = 20;
    /** Throttling responses within this time halve the limit only once. */
    private static final long THROTTLE_BURST_NANOS = Duration.ofSeconds(1).toNanos();
    /** After throttling, the limit grows by one a round for this long. */
    private static final long SLOW_GROWTH_NANOS = Duration.ofSeconds(30).toNanos();
    private static final int STRAGGLER_FACTOR = 4;
    /** A shorter delay may be a pause of this process. */
    private static final long MIN_STRAGGLER_NANOS = Duration.ofSeconds(2).toNanos();
    /** Successful requests earn straggler retries, so that a general slowdown does not send everything twice. */
    private static final double RETRY_CREDIT_PER_SUCCESS = 0.1;
    private static final double MAX_RETRY_CREDIT = 3;
    private static final double DECAY = 0.9;

    private static final ScopedValue<Slot> CURRENT = ScopedValue.newInstance();

    private final int max;
    private final LongSupplier nanos;
    private final SingleStream singleStream;
    /** The queue is bounded by the callers' threads and buffers. */
    private final Deque<Slot> queue = new ArrayDeque<>();
    /** Transfer times, keyed by the binary logarithm of the request size. */
    private final Map<Integer, TransferTimes> costs = new HashMap<>();
    private double limit = INITIAL_LIMIT;
    private int running;
    private long runningBytes;
    /** The integral of {@link #running} over time, up to {@link #lastTickNanos}. */
    private double streamNanos;
    private long lastTickNanos;
    private double recentBytes;
    private double recentNanos;
    private long throttledAt;
    private double retryCredit = MAX_RETRY_CREDIT;
    private long throttles;
    private long repeated;

    public Lane() {
        this(MAX_STREAMS);
    }

    /** @param max concurrent requests */
    public Lane(int max) {
        this(max, System::nanoTime);
    }

    /** @param nanos a monotonic clock */
    public Lane(int max, LongSupplier nanos) {
        this.max = Math.max(INITIAL_LIMIT, max);
        this.nanos = nanos;
        lastTickNanos = nanos.getAsLong();
        throttledAt = lastTickNanos - SLOW_GROWTH_NANOS;
        singleStream = new SingleStream(() -> state().bytesPerSecond(), nanos);
    }

    /**
     * Each stream has a thread and about a MiB of buffers. A core serves 16; site replication numbers them in a byte.
     */
    static int maxStreams(long transferMemory, int cores) {
        return Math.clamp(transferMemory / (5 << 18), 8, Math.clamp(16L * cores, 64, 256));
    }

    public SingleStream singleStream() {
        return singleStream;
    }

    /**
     * Nanoseconds for each byte, of requests of about one size. Averages are compared, since single requests vary
     * widely.
     */
    private static final class TransferTimes {
        private double recent;
        private double unloaded;
        private long samples;
    }

    /**
     * The state of a lane.
     *
     * @param bytesPerSecond while requests were running lately; 0 before the first has finished
     * @param throttles how often the service has asked for fewer requests
     * @param repeated straggling requests that were given up and sent again
     */
    public record State(int limit, int running, double bytesPerSecond, long throttles, long repeated) {}

    public synchronized State state() {
        return new State(limit(), running, rate(), throttles, repeated);
    }

    public synchronized int limit() {
        return (int) limit;
    }

    private double rate() {
        return recentNanos == 0 ? 0 : recentBytes * 1e9 / recentNanos;
    }

    /** The slot whose {@link Slot#call} runs on this thread. It reaches the HTTP client through a vendor's SDK. */
    public static Optional<Slot> currentSlot() {
        return CURRENT.isBound() ? Optional.of(CURRENT.get()) : Optional.empty();
    }

    /** Throttles the lane of the current slot if this HTTP status asks for it. */
    public static void answered(int status) {
        if (status == 429 || status == 503) {
            currentSlot().ifPresent(Slot::markThrottled);
        }
    }

    /**
     * Acquires a slot like {@link #take}, but a small request does not wait: markers and backups must not queue behind
     * packs.
     */
    public Slot takeIfLarge(long bytes) throws InterruptedIOException {
        return bytes < 4 * ROUND_TRIP_BYTES ? takeNow(bytes) : take(bytes);
    }

    /** Waits until a request of this size may start. */
    public Slot take(long bytes) throws InterruptedIOException {
        Slot slot = enqueue(bytes);
        try (var _ = Work.waitFor(Wait.QUEUE)) {
            slot.await();
            return slot;
        } catch (InterruptedException _) {
            slot.close();
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the transfer was stopped");
        }
    }

    /** Takes a slot immediately, even above the limit. */
    public Slot takeNow(long bytes) {
        Slot slot = enqueue(bytes);
        slot.startImmediately();
        return slot;
    }

    synchronized Slot enqueue(long bytes) {
        // A limit that smaller requests have earned would flood the line, and pass for its unloaded state.
        double lastSize = recentBytes * (1 - DECAY) + ROUND_TRIP_BYTES;
        if (running == 0 && bytes > 3 * lastSize) {
            limit = Math.min(limit, Math.max(2 * INITIAL_LIMIT, limit * lastSize / bytes));
        }
        Slot slot = new Slot(bytes);
        queue.add(slot);
        admitQueued();
        return slot;
    }

    /** Halves the limit, because the service has asked for fewer requests. */
    public synchronized void throttled() {
        throttles++;
        if (nanos.getAsLong() - throttledAt >= THROTTLE_BURST_NANOS) {
            throttledAt = nanos.getAsLong();
            limit = Math.max(1, limit / 2);
        }
    }

    private void admitQueued() {
        while (!queue.isEmpty() && running < limit()
                && (running < INITIAL_LIMIT || runningBytes + queue.getFirst().bytes <= MAX_BACKLOG_SECONDS * rate())) {
            queue.removeFirst().start();
        }
    }

    private void tick() {
        long now = nanos.getAsLong();
        streamNanos += (double) running * (now - lastTickNanos);
        lastTickNanos = now;
    }

    private static int sizeClass(long bytes) {
        return Long.numberOfLeadingZeros(bytes + ROUND_TRIP_BYTES);
    }

    /** @param concurrency the average number of requests while this one ran */
    private void adjustLimit(long bytes, long took, double concurrency) {
        recentBytes = DECAY * recentBytes + bytes;
        recentNanos = DECAY * recentNanos + took / concurrency;
        retryCredit = Math.min(MAX_RETRY_CREDIT, retryCredit + RETRY_CREDIT_PER_SUCCESS);
        TransferTimes cost = costs.computeIfAbsent(sizeClass(bytes), _ -> new TransferTimes());
        cost.recent += ((double) took / (bytes + ROUND_TRIP_BYTES) - cost.recent) / Math.min(++cost.samples,
                2 * INITIAL_LIMIT);
        // At the lowest limit we cause no congestion, so a slowdown resets the baseline.
        cost.unloaded = cost.samples <= INITIAL_LIMIT || limit <= INITIAL_LIMIT && concurrency < INITIAL_LIMIT + 1
                ? cost.recent
                : Math.min(cost.unloaded, cost.recent);
        double slowdown = cost.recent / cost.unloaded;
        if (slowdown < GROW_BELOW && 2 * concurrency >= limit) {
            limit = Math.min(max, limit + (lastTickNanos - throttledAt < SLOW_GROWTH_NANOS ? 1 / limit : 1));
        } else if (slowdown > SHRINK_ABOVE && limit > INITIAL_LIMIT) {
            // Requests that began under a higher limit must not lower it again and again.
            limit = Math.clamp(GROW_BELOW * concurrency / slowdown, Math.max(INITIAL_LIMIT, limit - 0.5), limit);
        }
    }

    /** The permission for one request. Close it in any case. */
    public final class Slot implements AutoCloseable {
        private final long bytes;
        private final CountDownLatch admitted = new CountDownLatch(1);
        private boolean isRunning;
        private boolean wasRepeated;
        private boolean wasThrottled;
        private long begun;
        private double streamNanosBefore;

        private Slot(long bytes) {
            this.bytes = bytes;
        }

        /** The client will pause and repeat the request, which must not make it a straggler. */
        private void markThrottled() {
            synchronized (Lane.this) {
                wasThrottled = true;
                throttled();
            }
        }

        /** Makes a request with this as the {@link #currentSlot}. */
        public <T, X extends Throwable> T call(ScopedValue.CallableOp<T, X> request) throws X {
            long sent = nanos.getAsLong();
            T response = ScopedValue.where(CURRENT, this).call(request);
            singleStream.noteResponseTime(nanos.getAsLong() - sent);
            return response;
        }

        /** Makes a request that carries the slot's bytes, and ends the slot if it succeeds. */
        public <T, X extends Throwable> T send(ScopedValue.CallableOp<T, X> request) throws X {
            T answer = call(request);
            succeeded();
            return answer;
        }

        private void start() {
            tick();
            running++;
            runningBytes += bytes;
            isRunning = true;
            begun = lastTickNanos;
            streamNanosBefore = streamNanos;
            admitted.countDown();
        }

        boolean isAdmitted() {
            return admitted.getCount() == 0;
        }

        void await() throws InterruptedException {
            admitted.await();
        }

        /** Lets the request start above the limit. */
        void startImmediately() {
            synchronized (Lane.this) {
                if (!isAdmitted() && queue.remove(this)) {
                    start();
                }
            }
        }

        /**
         * Whether the caller should give this request up and send it again, as it is far slower than others. True once
         * at most.
         */
        public boolean repeatAsStraggler() {
            synchronized (Lane.this) {
                if (!isRunning || wasRepeated || wasThrottled || retryCredit < 1 || costs.isEmpty()) {
                    return false;
                }
                var nearest = Collections.min(costs.entrySet(),
                        Comparator.comparingInt(each -> Math.abs(each.getKey() - sizeClass(bytes))));
                // Far smaller requests have measured the round trip, not the rate.
                if (nearest.getKey() - sizeClass(bytes) > 2) {
                    return false;
                }
                TransferTimes usual = nearest.getValue();
                wasRepeated = nanos.getAsLong() - begun > Math.max(MIN_STRAGGLER_NANOS,
                        (long) (STRAGGLER_FACTOR * usual.recent * (bytes + ROUND_TRIP_BYTES)));
                if (wasRepeated) {
                    retryCredit--;
                    repeated++;
                }
                return wasRepeated;
            }
        }

        /** Ends a request whose bytes have all arrived, and learns from its duration. */
        public void succeeded() {
            synchronized (Lane.this) {
                if (isRunning && !wasRepeated) {
                    tick();
                    long took = Math.max(1, lastTickNanos - begun);
                    adjustLimit(bytes, took, Math.max(1, (streamNanos - streamNanosBefore) / took));
                }
                close();
            }
        }

        @Override
        public void close() {
            synchronized (Lane.this) {
                if (isRunning) {
                    tick();
                    isRunning = false;
                    running--;
                    runningBytes -= bytes;
                } else if (!isAdmitted()) {
                    queue.remove(this);
                    admitted.countDown();
                }
                admitQueued();
            }
        }
    }
}
