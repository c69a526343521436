package io.spillway.transfer.job;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadPoolExecutor;

/**
 * Sizes a pool so that about as many of its threads are runnable as there are cores. A slow share gets all threads, and
 * a cached folder gets few: more would only take the processors from clients and from the JIT compiler. Without Linux's
 * scheduler statistics, the pool grows to its maximum.
 */
final class PoolSizer {
    private static final long INTERVAL_NANOS = Duration.ofMillis(100).toNanos();

    private final int cores;
    private final int maxThreads;
    /** The time that each live thread had run or waited for a processor at the last sample, by its statistics file. */
    private final Map<FileChannel, Long> runnableNanos = new ConcurrentHashMap<>();
    private long sampled = System.nanoTime();

    PoolSizer(int cores, int maxThreads) {
        this.cores = cores;
        this.maxThreads = maxThreads;
    }

    int minThreads() {
        return Math.min(maxThreads, Math.max(2, cores));
    }

    /** Runs the body of a new thread, and includes that thread in the samples. */
    void watch(Runnable body) {
        FileChannel statistics;
        try {
            statistics = FileChannel.open(Path.of("/proc/thread-self/schedstat"));
        } catch (IOException _) {
            // The thread counts as blocked.
            body.run();
            return;
        }
        try (statistics) {
            runnableNanos.put(statistics, 0L);
            body.run();
        } catch (IOException _) {
            // A file that was only read loses nothing when closing it fails.
        }
    }

    /** Resizes the pool if a sample is due. For one thread. */
    void adjust(ThreadPoolExecutor pool) {
        long elapsed = System.nanoTime() - sampled;
        if (elapsed < INTERVAL_NANOS) {
            return;
        }
        sampled += elapsed;
        int size = nextSize(pool.getCorePoolSize(), (double) sample() / elapsed);
        if (size < pool.getCorePoolSize()) {
            pool.setCorePoolSize(size);
            pool.setMaximumPoolSize(size);
        } else if (!pool.getQueue().isEmpty()) {
            pool.setMaximumPoolSize(size);
            pool.setCorePoolSize(size);
        }
    }

    /** @param runnable the average number of runnable threads */
    int nextSize(int size, double runnable) {
        if (runnable >= cores / 2.0 && runnable <= cores) {
            return size;
        }
        return Math.clamp(Math.round(size * Math.clamp(0.75 * cores / runnable, 0.5, 2)), minThreads(), maxThreads);
    }

    private long sample() {
        ByteBuffer text = ByteBuffer.allocate(64);
        long sum = 0;
        for (var threads = runnableNanos.entrySet().iterator(); threads.hasNext();) {
            Map.Entry<FileChannel, Long> thread = threads.next();
            try {
                int length = thread.getKey().read(text.clear(), 0);
                String[] fields = new String(text.array(), 0, length, StandardCharsets.US_ASCII).split(" ", 3);
                long total = Long.parseLong(fields[0]) + Long.parseLong(fields[1]);
                sum += total - thread.setValue(total);
            } catch (IOException _) {
                // The thread has ended.
                threads.remove();
            }
        }
        return sum;
    }
}
