package io.spillway.cluster.directory.sqlite;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads pages into the operating system's cache in parallel, ahead of a file's writer, which would wait for them one at
 * a time.
 */
final class Prefetcher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Prefetcher.class);
    private static final int THREADS_PER_FILE = 2;
    /** Platform threads, since SQLite blocks in native code. {@link WriterTuning} bounds the number of files. */
    private static final Executor THREADS = Executors
            .newCachedThreadPool(Thread.ofPlatform().name("directory-prefetch").daemon().factory());

    private final Supplier<Database> connectionFactory;
    /** These connections are separate from the file's readers, so that no client waits for a prefetch. */
    private final Queue<Database> idleConnections = new ConcurrentLinkedQueue<>();

    Prefetcher(Supplier<Database> connectionFactory) {
        this.connectionFactory = connectionFactory;
    }

    /**
     * Runs the queries while the work lasts, and drops the rest. No read transaction outlives the call, so none blocks
     * the flusher's checkpoint.
     */
    <T> T prefetchDuring(List<Consumer<Database>> queries, Supplier<T> work) {
        Queue<Consumer<Database>> pending = new ConcurrentLinkedQueue<>(queries);
        List<CompletableFuture<Void>> workers = new ArrayList<>();
        try {
            while (workers.size() < Math.min(THREADS_PER_FILE, queries.size())) {
                workers.add(
                        CompletableFuture.runAsync(() -> runPendingQueries(pending), THREADS).exceptionally(failure -> {
                            LOG.debug("a prefetch failed; the writer reports any damage that affects it", failure);
                            return null;
                        }));
            }
            return work.get();
        } finally {
            pending.clear();
            workers.forEach(CompletableFuture::join);
        }
    }

    private void runPendingQueries(Queue<Consumer<Database>> pending) {
        Database kept = idleConnections.poll();
        Database reader = kept == null ? connectionFactory.get() : kept;
        boolean reusable = false;
        try {
            reader.update("BEGIN");
            for (Consumer<Database> query = pending.poll(); query != null; query = pending.poll()) {
                query.accept(reader);
            }
            reader.update("COMMIT");
            reusable = true;
        } finally {
            if (reusable) {
                idleConnections.add(reader);
            } else {
                reader.close();
            }
        }
    }

    /** Closes the connections. A later prefetch opens new ones. */
    @Override
    public void close() {
        for (Database reader = idleConnections.poll(); reader != null; reader = idleConnections.poll()) {
            reader.close();
        }
    }
}
