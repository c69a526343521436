package io.spillway.policy.forecast;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.DoubleConsumer;

/** The clock of a replay. Events of the same instant happen in the order in which they were scheduled. */
final class SimulatedScheduler {
    private final Queue<Event> events = new PriorityQueue<>(
            Comparator.comparing(Event::at).thenComparingLong(Event::number));
    private final Instant end;
    private Instant now;
    private long scheduled;

    private record Event(Instant at, long number, Runnable action) {}

    SimulatedScheduler(Instant from, Instant end) {
        this.now = from;
        this.end = end;
    }

    Instant now() {
        return now;
    }

    void scheduleAt(Instant instant, Runnable action) {
        if (instant.isBefore(end)) {
            events.add(new Event(instant, scheduled++, action));
        }
    }

    void scheduleAfter(Duration delay, Runnable action) {
        scheduleAt(now.plus(delay), action);
    }

    /**
     * Repeats an action, the first time after one period.
     *
     * @param action told how many periods it stands for, since it runs at most hourly
     */
    void scheduleEvery(Duration period, DoubleConsumer action) {
        Duration step = Collections.max(List.of(period, Duration.ofHours(1)));
        scheduleAfter(step, () -> {
            action.accept((double) step.toMillis() / Math.max(1, period.toMillis()));
            scheduleEvery(period, action);
        });
    }

    void play() {
        for (Event event = events.poll(); event != null; event = events.poll()) {
            now = event.at;
            event.action.run();
        }
    }
}
