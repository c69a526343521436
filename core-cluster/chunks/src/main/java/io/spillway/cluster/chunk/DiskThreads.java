package io.spillway.cluster.chunk;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
/**
 * Keeps a volume's file I/O from occupying the carriers of virtual threads. The JDK adds no carrier for buffered I/O,
 * so a node would have only as many reads in flight as it has cores, and one hanging disk could stop it.
 *
 * <p>A thread switch costs as much as a cached read. So one call per volume stays on its carrier, while half of the
 * carriers remain free.
 */
final class DiskThreads {
    /** The queue depth of a SATA disk. Further callers wait without a carrier. */
    private static final int THREADS = 32;
    private static final Semaphore CARRIER_PERMITS = new Semaphore(Runtime.getRuntime().availableProcessors() / 2);
    private static final Executor POOL = Executors
            .newCachedThreadPool(Thread.ofPlatform().name("chunk-io-", 0).daemon().factory());

    private final Semaphore inline = new Semaphore(1);
    private final Semaphore queueDepth = new Semaphore(THREADS, true);

    @FunctionalInterface
    interface Call<T> {
        T run() throws IOException;
    }

    /** Returns only when the call has ended, since it may use the caller's buffer. */
    <T> T call(Call<T> call) throws IOException {
        if (!Thread.currentThread().isVirtual()) {
            return call.run();
        }
        if (inline.tryAcquire()) {
            boolean hasCarrier = CARRIER_PERMITS.tryAcquire();
            try {
                if (hasCarrier) {
                    return call.run();
                }
            } finally {
                CARRIER_PERMITS.release(hasCarrier ? 1 : 0);
                inline.release();
            }
        }
        return await(start(call));
    }

    /** Returns once the call has a place in the disk's queue. */
    <T> CompletableFuture<T> start(Call<T> call) {
        queueDepth.acquireUninterruptibly();
        return start(call, POOL).whenComplete((_, _) -> queueDepth.release());
    }

    static <T> CompletableFuture<T> start(Call<T> call, Executor thread) {
        return CompletableFuture.supplyAsync(() -> {
            try {
                return call.run();
            } catch (IOException e) {
                throw new CompletionException(e);
            }
        }, thread);
    }

    static <T> T await(CompletableFuture<T> started) throws IOException {
        try {
            return started.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof IOException cause) {
                throw cause;
            }
            throw e;
        }
    }
}
