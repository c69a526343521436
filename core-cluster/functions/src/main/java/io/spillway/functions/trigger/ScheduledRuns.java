package io.spillway.functions.trigger;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;

import com.cronutils.model.time.ExecutionTime;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.state.TypedTable;
import io.spillway.functions.api.FunctionException;

/**
 * Runs a function at the times of a cron expression. Times missed during an outage or a long run cause one invocation,
 * for the latest of them.
 *
 * @param name of the text that holds the instant up to which all runs are finished
 */
record ScheduledRuns(String name, String cron, TypedTable<Instant> rows, Delivery delivery,
        Clock clock) implements PeriodicTask.Work {
    static final RowCodec<Instant> ROWS = RowLayout.SCHEDULE.ofTime();
    /** The interval is short, because the clock may be adjusted. */
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    @Override
    public void run() throws FunctionException, ObjectStoreException, InterruptedException {
        ExecutionTime times = Triggers.cron(cron);
        Instant finished = rows.find(name).orElseThrow();
        while (true) {
            ZonedDateTime due = times.nextExecution(finished.truncatedTo(ChronoUnit.SECONDS).atZone(ZoneOffset.UTC))
                    .orElseThrow();
            while (clock.instant().isBefore(due.toInstant())) {
                Thread.sleep(CHECK_INTERVAL);
            }
            ZonedDateTime minute = clock.instant().truncatedTo(ChronoUnit.MINUTES).atZone(ZoneOffset.UTC);
            finished = times.lastExecution(minute.plusMinutes(1)).filter(due::isBefore).orElse(due).toInstant();
            boolean _ = delivery.deliver(FunctionEvent.of("Schedule", finished, ""));
            rows.put(name, finished);
        }
    }
}
