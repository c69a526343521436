package io.spillway.functions.trigger;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.line.pace.Backoff;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Named tasks that run on virtual threads until they return or are stopped. A task that fails starts again. */
final class Tasks {
    private static final Logger LOG = LoggerFactory.getLogger(Tasks.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final Map<String, Thread> threads = new ConcurrentHashMap<>();

    /** Does nothing if the task is running. */
    void start(String name, PeriodicTask.Work work) {
        Thread thread = Thread.ofVirtual().name(name).unstarted(() -> run(name, work));
        if (threads.putIfAbsent(name, thread) == null) {
            thread.start();
        }
    }

    private void run(String name, PeriodicTask.Work work) {
        Thread self = Thread.currentThread();
        for (int failures = 1; self.equals(threads.get(name)); failures++) {
            try {
                work.run();
                threads.remove(name, self);
            } catch (Throwable e) {
                // A first failure is usually an election, or a bucket that was just deleted.
                if (self.equals(threads.get(name))) {
                    LOG.atLevel(failures > 1 ? Level.WARN : Level.DEBUG).log("{} failed; retrying: {}", name,
                            e.toString());
                    LockSupport.parkNanos(Backoff.STANDARD.after(Math.min(failures, 5)).toNanos());
                }
            }
        }
    }

    /** Interrupts the tasks whose names have a prefix, and waits for them. */
    void stop(String prefix) {
        List<Thread> stopped = threads.values().stream().filter(thread -> thread.getName().startsWith(prefix)).toList();
        threads.values().removeAll(stopped);
        try {
            long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
            for (Thread thread : stopped) {
                // Repeated, because a call to the store may consume an interrupt.
                do {
                    stopped.forEach(Thread::interrupt);
                } while (!thread.join(Duration.ofMillis(100)) && System.nanoTime() - deadline < 0);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
