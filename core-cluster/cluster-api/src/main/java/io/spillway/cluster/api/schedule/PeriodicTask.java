package io.spillway.cluster.api.schedule;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Background work that repeats with a fixed delay between runs. One timer serves all tasks of the process, and a task
 * has a thread only while it runs, so a slow task delays no other. Runs of one task never overlap. A run that fails is
 * logged, and the next one follows after a second at the least.
 */
public final class PeriodicTask implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicTask.class);
    private static final ScheduledExecutorService TIMER = Executors
            .newSingleThreadScheduledExecutor(Thread.ofPlatform().name("scheduler").daemon().factory());
    /** Keeps a task with a short interval from spinning on a lasting fault. */
    private static final Duration MIN_RETRY = Duration.ofSeconds(1);
    /** Bounded by the number of tasks. */
    private static final Executor PLATFORM = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());

    private final String name;
    private final Duration interval;
    private final Work work;
    private final Executor threads;
    private @Nullable Future<?> next;
    private @Nullable Thread running;
    private boolean stopped;

    @FunctionalInterface
    public interface Work {
        void run() throws Exception;

        default Work onlyIf(BooleanSupplier condition) {
            return () -> {
                if (condition.getAsBoolean()) {
                    run();
                }
            };
        }
    }

    private PeriodicTask(String name, Duration interval, Work work, Executor threads) {
        this.name = name;
        this.interval = interval;
        this.work = work;
        this.threads = threads;
    }

    /** Defines a task that is brief or waits for the network. It runs on virtual threads once started. */
    public static PeriodicTask of(String name, Duration interval, Work work) {
        return new PeriodicTask(name, interval, work, Thread::startVirtualThread);
    }

    /**
     * Defines a task that works on files. It runs on platform threads, since it would block a carrier that serves
     * clients.
     */
    public static PeriodicTask diskBound(String name, Duration interval, Work work) {
        return new PeriodicTask(name, interval, work, PLATFORM);
    }

    /** Schedules the first run after one interval. Start a task only once. */
    public PeriodicTask start() {
        schedule(interval);
        return this;
    }

    /** Schedules the first run at once. */
    public PeriodicTask startNow() {
        schedule(Duration.ZERO);
        return this;
    }

    private synchronized void schedule(Duration delay) {
        if (!stopped) {
            next = TIMER.schedule(() -> threads.execute(this::run), delay.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void run() {
        if (!begin()) {
            return;
        }
        Duration delay = interval;
        try {
            work.run();
        } catch (Throwable e) {
            delay = interval.compareTo(MIN_RETRY) < 0 ? MIN_RETRY : interval;
            if (!isStopped()) {
                LOG.warn("Background task {} failed; retrying in {} ms", name, delay.toMillis(), e);
            }
        } finally {
            end(delay);
        }
    }

    private synchronized boolean begin() {
        if (!stopped) {
            running = Thread.currentThread();
            running.setName(name);
        }
        return !stopped;
    }

    private synchronized void end(Duration delay) {
        Thread.currentThread().setName("scheduler-idle");
        running = null;
        notifyAll();
        schedule(delay);
    }

    private synchronized boolean isStopped() {
        return stopped;
    }

    private synchronized void cancel() {
        stopped = true;
        if (next != null) {
            next.cancel(false);
        }
    }

    /** Cancels later runs and waits for the current one, which is interrupted if it outlasts the timeout. */
    public synchronized void drain(Duration timeout) {
        cancel();
        long deadline = System.nanoTime() + timeout.toNanos();
        try {
            while (running != null && deadline - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        close();
    }

    /** Drains several tasks within one timeout. */
    public static void drain(List<PeriodicTask> tasks, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        tasks.forEach(PeriodicTask::cancel);
        tasks.forEach(task -> task.drain(Duration.ofNanos(deadline - System.nanoTime())));
    }

    /** Cancels later runs and interrupts the current one, without waiting for it. */
    @Override
    public synchronized void close() {
        cancel();
        if (running != null) {
            running.interrupt();
        }
    }
}
