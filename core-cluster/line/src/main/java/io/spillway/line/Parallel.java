package io.spillway.line;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Processes items on a bounded number of threads, which hides the latency of a target or a share. Each method starts
 * the items in order, and returns or throws only when none is running. Unlike {@code Gatherers.mapConcurrent}, it lets
 * the caller choose platform threads for work that blocks in native code.
 */
public final class Parallel {
    @FunctionalInterface
    public interface Call<T, R> {
        R apply(T item) throws Exception;
    }

    @FunctionalInterface
    public interface Task<T, E extends Exception> {
        void apply(T item) throws E;
    }

    private Parallel() {}

    /**
     * Runs every item, even if others fail, and returns their completed futures in the items' order. An interrupt is
     * passed on to the running items and cancels those that have not started; the calling thread stays interrupted.
     */
    public static <T, R> List<Future<R>> runAll(Collection<T> items, int maxThreads, ThreadFactory threads,
            Call<T, R> call) {
        List<Future<R>> outcomes = new ArrayList<>(items.size());
        try (ExecutorService pool = Executors.newFixedThreadPool(maxThreads, threads)) {
            for (T item : items) {
                outcomes.add(pool.submit(() -> call.apply(item)));
            }
        }
        // An interrupted pool drops its queue without completing the futures in it.
        for (Future<R> outcome : outcomes) {
            boolean _ = outcome.cancel(false);
        }
        return outcomes;
    }

    /**
     * Runs the items until one fails, and throws that failure. An interrupt neither reaches the items nor ends the
     * wait; the calling thread stays interrupted.
     */
    public static <T, E extends Exception> void runUntilFailure(List<T> items, int maxThreads, Executor pool,
            Class<E> failureType, Task<T, E> task) throws E {
        var next = new AtomicInteger();
        var failures = new ConcurrentLinkedQueue<Exception>();
        Runnable worker = () -> {
            try {
                for (int i = next.getAndIncrement(); i < items.size(); i = next.getAndIncrement()) {
                    task.apply(items.get(i));
                }
            } catch (Exception e) {
                failures.add(e);
            } finally {
                next.set(items.size());
            }
        };
        var workers = new CompletableFuture<?>[Math.min(maxThreads, items.size())];
        for (int i = 0; i < workers.length; i++) {
            workers[i] = CompletableFuture.runAsync(worker, pool);
        }
        CompletableFuture.allOf(workers).join();
        Exception first = failures.peek();
        if (first instanceof RuntimeException unchecked) {
            throw unchecked;
        }
        if (first != null) {
            throw failureType.cast(first);
        }
    }
}
