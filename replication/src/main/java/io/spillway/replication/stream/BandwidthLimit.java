package io.spillway.replication.stream;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.ToDoubleFunction;

import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.line.pace.RateLimiter;
import io.spillway.line.pace.Ticker;
import io.spillway.replication.site.SiteContext;

/**
 * Limits the rate of sections and object data. They wait before their request starts, so that no wait counts as a
 * timeout. Heartbeats, settings and comparisons are never delayed.
 */
public final class BandwidthLimit {
    private final SiteContext context;
    private final StoredRules rules;
    private final RateLimiter limiter = new RateLimiter(this::bytesPerSecond, Duration.ZERO, Ticker.SYSTEM);
    /** One piece of each kind waits for the limiter at a time, so that large objects delay small ones by one piece. */
    private final Lock largeTurn = new ReentrantLock(/* fair= */ true);
    private final Lock smallTurn = new ReentrantLock(/* fair= */ true);
    private final AtomicInteger verifications = new AtomicInteger();
    private volatile boolean switchover;
    private volatile Schedule schedule = new Schedule(Map.of(), _ -> Double.POSITIVE_INFINITY);

    private record Schedule(Map<String, String> settings, ToDoubleFunction<Instant> rate) {}

    BandwidthLimit(SiteContext context, StoredRules rules) {
        this.context = context;
        this.rules = rules;
    }

    /** Returns the present limit, which is infinite while an operator waits for the backlog. */
    double bytesPerSecond() {
        if (switchover || verifications.get() > 0) {
            return Double.POSITIVE_INFINITY;
        }
        Map<String, String> settings = rules.current().limit();
        Schedule known = schedule;
        if (!known.settings.equals(settings)) {
            known = new Schedule(settings, context.targets().parseBandwidth(settings));
            schedule = known;
        }
        return known.rate.applyAsDouble(context.clock().instant());
    }

    /** Lifts the limit for as long as the secondary asks for the primary role. */
    public void setSwitchover(boolean requested) {
        switchover = requested;
    }

    void beginVerification() {
        verifications.incrementAndGet();
    }

    void endVerification() {
        verifications.decrementAndGet();
    }

    void awaitPiece(int bytes, boolean large) {
        if (Double.isFinite(bytesPerSecond())) {
            Lock turn = large ? largeTurn : smallTurn;
            turn.lock();
            try {
                await(bytes);
            } finally {
                turn.unlock();
            }
        }
    }

    void awaitSection(Section section) {
        if (Double.isFinite(bytesPerSecond())) {
            await(Cbor.encode(section, Section.class).length);
        }
    }

    private void await(int bytes) {
        long _ = limiter.await(limiter.reserve(bytes), () -> false);
    }
}
