package io.spillway.policy.forecast;

import java.time.Duration;
import java.time.Instant;
import java.util.function.ToDoubleFunction;

import io.spillway.policy.Window;

/** Sends bytes over one direction of a line, one move after the other, within the policy's window and the target's budget. */
final class TransferQueue {
    /** The interval at which rates and windows are looked up again. */
    private static final long STEP = 15 * 60;

    private final ToDoubleFunction<Instant> rate;
    private final Window window;
    private final BudgetUse budget;
    private final Instant end;
    private Instant free = Instant.MIN;

    /** The number of a cohort's objects that were sent, and when they arrive. */
    record Sent(double count, Instant arrival) {}

    TransferQueue(ToDoubleFunction<Instant> rate, Window window, BudgetUse budget, Instant end) {
        this.rate = rate;
        this.window = window;
        this.budget = budget;
        this.end = end;
    }

    /** Sends a cohort, or about as many of its objects as go within a time. An arrival at the end or later means "not in time". */
    Sent send(Cohort cohort, Instant now, Duration most) {
        free = window.opens(free.isAfter(now) ? free : now);
        Instant pause = free.plus(most);
        double size = cohort.bytes / cohort.count;
        double count = cohort.count;
        double sent = 0;
        while (count * size - sent > Math.ulp(cohort.bytes) && free.isBefore(end)) {
            Instant next = Instant.ofEpochSecond((free.getEpochSecond() / STEP + 1) * STEP);
            double speed = rate.applyAsDouble(free);
            double left = count * size - sent;
            double bytes = budget.takeBytes(Math.min(left, speed * Duration.between(free, next).toNanos() / 1e9), free);
            sent += bytes;
            if (bytes == left) {
                free = free.plusNanos((long) (bytes / speed * 1e9));
                break;
            }
            // A single move that has begun goes on after the window closes.
            free = count <= 1 && bytes > 0 ? next : window.opens(next);
            if (free.isAfter(pause)) {
                count = Math.min(count, Math.floor(sent / size) + 1);
            }
        }
        return new Sent(count, free);
    }
}
