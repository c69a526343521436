package io.spillway.tiering.targets;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.spillway.cloud.api.PacedCloudStore;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.line.meter.Wait;
import io.spillway.line.meter.Work;
import io.spillway.line.pace.RateLimiter;
import io.spillway.line.pace.Ticker;

/**
 * Makes a target's rate limits hold for all nodes together. The root's leader keeps one timeline for each limit, and
 * nodes reserve slices of it. So a busy node gets all that the others leave, and a limit costs at most twenty
 * reservations a second.
 */
final class ClusterRateLimiter {
    private static final long SLICE_NANOS = Duration.ofMillis(50).toNanos();

    private final Peers peers;
    private final Peers.Service<PaceCalls> root;
    /**
     * These maps hold each rate limit's timeline in nanoseconds, and this node's reservation. Each target has two
     * limits.
     */
    private final Map<String, RateLimiter> timelines = new ConcurrentHashMap<>();
    private final Map<String, Share> shares = new ConcurrentHashMap<>();

    interface PaceCalls {
        /** Returns the nanoseconds until the reserved time begins. */
        long reserve(String limit, long nanos);
    }

    ClusterRateLimiter(Peers peers) {
        this.peers = peers;
        this.root = peers.register(PaceCalls.class, this::reserve);
    }

    private long reserve(String limit, long nanos) {
        RateLimiter timeline = timelines.computeIfAbsent(limit,
                _ -> new RateLimiter(() -> 1e9, Duration.ZERO, Ticker.SYSTEM));
        return timeline.nanosUntil(timeline.reserve((double) nanos));
    }

    void await(String target, Supplier<PacedCloudStore.Pace> limits, long bytes, long calls) {
        if (!peers.leadsAll()) {
            PacedCloudStore.Pace pace = limits.get();
            await(target + " bytes", bytes / pace.bytes());
            await(target + " calls", calls / pace.calls());
        }
    }

    private void await(String limit, double seconds) {
        try (var _ = Work.waitFor(Wait.RATE_LIMIT)) {
            if (seconds > 0) {
                TimeUnit.NANOSECONDS
                        .sleep(shares.computeIfAbsent(limit, _ -> new Share()).take(limit, (long) (seconds * 1e9)));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private final class Share {
        private long credit;
        private long begins = System.nanoTime();

        synchronized long take(String limit, long nanos) {
            if (credit < nanos) {
                long slice = Math.max(SLICE_NANOS, nanos - credit);
                Optional<Long> wait;
                try {
                    wait = root.atRoot(node -> node.reserve(limit, slice));
                } catch (IOException _) {
                    // Without the root's leader no new move starts, and running ones finish under a node-local limit.
                    wait = Optional.empty();
                }
                begins = System.nanoTime() + wait.orElseGet(() -> reserve(limit, slice));
                credit += slice;
            }
            credit -= nanos;
            return begins - System.nanoTime();
        }
    }
}
