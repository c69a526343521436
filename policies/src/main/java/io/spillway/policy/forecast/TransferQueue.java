package io.spillway.policy.forecast;

import java.time.Duration;
import java.time.Instant;
import java.util.function.ToDoubleFunction;

import io.spillway.policy.Window;

/**
 * Sends bytes over one direction of a line, one move after the other, within the policy's window and the target's
 * budget.
 */
final class TransferQueue {
    /** The interval at which rates and windows are looked up again. */
    private static final long STEP_SECONDS = 15 * 60;

    private final ToDoubleFunction<Instant> rate;
    private final Window window;
    private final BudgetUse budget;
    private final Instant end;
    private Instant nextFreeAt = Instant.MIN;

    /** The number of a cohort's objects that were sent, and when they arrive. */
    record Sent(double count, Instant arrival) {}

    TransferQueue(ToDoubleFunction<Instant> rate, Window window, BudgetUse budget, Instant end) {
        this.rate = rate;
        this.window = window;
        this.budget = budget;
        this.end = end;
    }

    /**
     * Sends a cohort, or about as many of its objects as go within a time. An arrival at the end or later means "not in
     * time".
     */
    Sent send(Cohort cohort, Instant now, Duration maxDuration) {
        nextFreeAt = window.nextOpenTime(nextFreeAt.isAfter(now) ? nextFreeAt : now);
        Instant pause = nextFreeAt.plus(maxDuration);
        double size = cohort.bytes / cohort.count;
        double count = cohort.count;
        double sent = 0;
        while (count * size - sent > Math.ulp(cohort.bytes) && nextFreeAt.isBefore(end)) {
            Instant next = Instant.ofEpochSecond((nextFreeAt.getEpochSecond() / STEP_SECONDS + 1) * STEP_SECONDS);
            double speed = rate.applyAsDouble(nextFreeAt);
            double left = count * size - sent;
            double bytes = budget.reserveBytes(Math.min(left, speed * Duration.between(nextFreeAt,
                    next).toNanos() / 1e9), nextFreeAt);
            sent += bytes;
            if (bytes == left) {
                nextFreeAt = nextFreeAt.plusNanos((long) (bytes / speed * 1e9));
                break;
            }
            // A single move that has begun continues after the window closes.
            nextFreeAt = count <= 1 && bytes > 0 ? next : window.nextOpenTime(next);
            if (nextFreeAt.isAfter(pause)) {
                count = Math.min(count, Math.floor(sent / size) + 1);
            }
        }
        return new Sent(count, nextFreeAt);
    }
}
