package io.spillway.demo;

import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/** Runs a task on each item of a collection, with bounded concurrency. */
final class ParallelTasks {
    /** This is enough for writes to share fsyncs, and few enough for a small machine. */
    private static final int CONCURRENCY = 8;

    private ParallelTasks() {}

    interface Task<T> {
        void accept(T one) throws DemoException;
    }

    /** Waits for all tasks. After a failure, starts no further task and throws that failure. */
    static <T> void forEach(Collection<T> items, Task<T> task) throws DemoException, InterruptedException {
        AtomicReference<Optional<DemoException>> failure = new AtomicReference<>(Optional.empty());
        ExecutorService workers = Executors.newFixedThreadPool(CONCURRENCY, Thread.ofVirtual().factory());
        try (workers) {
            for (T one : items) {
                workers.execute(() -> {
                    if (failure.get().isEmpty()) {
                        runCatchingFailure(one, task).ifPresent(problem -> failure.compareAndSet(Optional.empty(),
                                Optional.of(problem)));
                    }
                });
            }
            workers.shutdown();
            while (!workers.awaitTermination(1, TimeUnit.MINUTES)) {
                // Each task is bounded by its client's timeouts.
            }
        }
        if (failure.get().isPresent()) {
            throw failure.get().get();
        }
    }

    private static <T> Optional<DemoException> runCatchingFailure(T one, Task<T> task) {
        try {
            task.accept(one);
            return Optional.empty();
        } catch (DemoException e) {
            return Optional.of(e);
        } catch (RuntimeException e) {
            return Optional.of(new DemoException("internal error of the demo at " + one + ": " + e, e));
        }
    }
}
