package io.spillway.tier.pace;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Adapts the rate of moves to client latency. The goal is a p99 of at most 1.5 times the baseline, that is, fewer than
 * one request in a hundred above that limit. The rate follows an error budget: each request earns a little credit, and
 * each slow one costs one. Every second, the rate rises if there is credit, and halves if it is overdrawn. Unlike a
 * per-second p99, this works at low request rates too.
 *
 * <p>The baseline comes from requests that overlapped no move. If there were none for a while, moves pause for a few
 * seconds.
 */
public final class AdaptiveRate {

    /** Requests whose latencies are compared with each other. */
    public enum Kind {
        READ, WRITE, BUCKET, DOWNLOAD, UPLOAD
    }

    private static final double MAX_SLOWDOWN = 1.5;
    /** Clients do not notice a smaller slowdown beside their network and processing time. */
    private static final long MIN_SLOWDOWN_NANOS = Duration.ofMillis(1).toNanos();
    /** The share of requests that may be slow, with a margin below one in a hundred. */
    private static final double SLOW_REQUEST_BUDGET = 0.008;
    /** Credit that can be saved: one stall of the disk meets several requests, and must not halve the rate. */
    private static final double MAX_CREDIT = 8;
    /**
     * Debt is forgiven beyond this many seconds of earnings, so that the rate recovers from trouble that was not the
     * moves'.
     */
    private static final int MAX_DEBT_SECONDS = 10;
    private static final int MIN_SAMPLES = 20;

    /** Below this rate, in bytes per second, a pack would wait too long. */
    private static final double MIN_RATE = 1 << 20;
    /** At this rate, in bytes per second, throttling stops. */
    private static final double UNTHROTTLED_RATE = 1 << 30;
    private static final double CAUTIOUS_RISE = 1.25;

    private static final long WINDOW_NANOS = Duration.ofSeconds(1).toNanos();
    /** What a move wrote keeps the disk busy for about this long. */
    private static final long DISK_SETTLE_NANOS = Duration.ofMillis(500).toNanos();
    /** Pauses to measure cost moves a tenth of their time. */
    private static final long MEASURING_PAUSE_NANOS = Duration.ofSeconds(3).toNanos();
    private static final long PAUSE_EVERY = Duration.ofSeconds(30).toNanos();
    /** After this long without a request, any active clients use other nodes, so their latency is unknown. */
    private static final long IDLE_TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();

    private final double initialRate;
    private final LongSupplier nanoClock;
    private final Map<Kind, LatencyBudget> latencyBudgets = new EnumMap<>(Kind.class);
    private double rate;
    /** The rate doubles until clients are slowed for the first time. */
    private double growthFactor = 2;
    private long windowBegin;
    private long bytesInWindow;
    private long lastWork;
    private long lastMoveDemand;
    private long lastRequest;
    private long lastQuiet;
    private long pauseEnd;

    /** Each kind has a budget of its own, or many fast reads would hide slow writes. */
    private static final class LatencyBudget {
        private final BaselineLatency baseline = new BaselineLatency();
        private long limit = Long.MAX_VALUE;
        private double credit = MAX_CREDIT / 2;
        private int requests;
        private int slowRequests;

        /** Returns whether slow requests of the window have overdrawn the credit. */
        boolean closeWindow() {
            // The longest of n quiet requests is exceeded by one in n, whatever the moves do.
            double earned = requests * Math.max(SLOW_REQUEST_BUDGET, 1 / Math.max(1, baseline.samples()));
            credit = Math.clamp(credit + (requests == 0 ? 1.0 / MAX_DEBT_SECONDS : earned) - slowRequests,
                    -Math.max(1, MAX_DEBT_SECONDS * earned), MAX_CREDIT + earned);
            boolean overdrawn = credit < 0 && slowRequests > earned;
            requests = 0;
            slowRequests = 0;
            long p99 = baseline.p99();
            limit = baseline.samples() < MIN_SAMPLES
                    ? Long.MAX_VALUE
                    : Math.max((long) (MAX_SLOWDOWN * p99), p99 + MIN_SLOWDOWN_NANOS);
            return overdrawn;
        }
    }

    /**
     * @param initialRate bytes a second at first, and while the clients' latency is not known
     * @param nanoClock a monotonic clock
     */
    public AdaptiveRate(long initialRate, LongSupplier nanoClock) {
        this.initialRate = (double) initialRate;
        this.rate = (double) initialRate;
        this.nanoClock = nanoClock;
        this.windowBegin = nanoClock.getAsLong();
        this.lastWork = windowBegin - PAUSE_EVERY;
        this.lastMoveDemand = lastWork;
        this.lastRequest = lastWork;
        this.lastQuiet = lastWork;
        this.pauseEnd = lastWork;
    }

    public synchronized void recordClientRequest(Kind kind, Duration latency) {
        long now = advance();
        long took = latency.toNanos();
        LatencyBudget budget = latencyBudgets.computeIfAbsent(kind, _ -> new LatencyBudget());
        lastRequest = now;
        if (now - took - lastWork > DISK_SETTLE_NANOS) {
            budget.baseline.add(took);
            lastQuiet = now;
        }
        // The time between two packs counts too: clients judge all their requests together.
        if (now - lastMoveDemand < WINDOW_NANOS) {
            budget.requests++;
            budget.slowRequests += took > budget.limit ? 1 : 0;
        }
    }

    synchronized void recordMovedBytes(long bytes) {
        lastWork = advance();
        lastMoveDemand = lastWork;
        bytesInWindow += bytes;
    }

    synchronized void recordWaitingMove() {
        lastMoveDemand = advance();
    }

    /** Bytes of small objects that may move in a second; infinite at full speed. */
    public synchronized double bytesPerSecond() {
        long now = advance();
        return now - lastRequest > IDLE_TIMEOUT_NANOS
                ? initialRate
                : rate >= UNTHROTTLED_RATE
                        ? Double.POSITIVE_INFINITY
                        : rate;
    }

    /** Returns how many nanoseconds moves must pause for a baseline measurement. */
    synchronized long remainingPauseNanos() {
        long now = advance();
        return Math.max(0, pauseEnd - now);
    }

    private long advance() {
        long now = nanoClock.getAsLong();
        if (now - windowBegin >= WINDOW_NANOS) {
            adjustRate(now);
            windowBegin = now;
            bytesInWindow = 0;
        }
        return now;
    }

    private void adjustRate(long now) {
        boolean overdrawn = false;
        boolean inDebt = false;
        for (LatencyBudget budget : latencyBudgets.values()) {
            overdrawn |= budget.closeWindow();
            inDebt |= budget.credit < 0;
        }
        if (now - lastMoveDemand > IDLE_TIMEOUT_NANOS) {
            // After an idle period the load may differ, so restart with doubling, as TCP does.
            rate = Math.max(rate, initialRate);
            growthFactor = 2;
        }
        if (now - lastRequest > IDLE_TIMEOUT_NANOS || lastWork - windowBegin < 0) {
            return;
        }
        if (overdrawn) {
            // Halve the measured throughput, because the limit may be far above what the disks and target achieve.
            double moved = bytesInWindow * 1e9 / (now - windowBegin);
            rate = Math.max(MIN_RATE, Math.min(rate, moved > 0 ? Math.max(moved, rate / 8) : rate) / 2);
            growthFactor = CAUTIOUS_RISE;
        } else if (!inDebt) {
            rate = Math.min(UNTHROTTLED_RATE, rate * growthFactor);
        }
        if (now - lastQuiet >= PAUSE_EVERY && now - pauseEnd >= PAUSE_EVERY) {
            pauseEnd = now + MEASURING_PAUSE_NANOS;
        }
    }
}
