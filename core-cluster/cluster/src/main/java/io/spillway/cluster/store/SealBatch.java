package io.spillway.cluster.store;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.directory.Metachunk;

/**
 * Seals many metachunks concurrently while the caller writes the next ones, so that their volumes can share syncs. For
 * one thread.
 */
final class SealBatch implements AutoCloseable {
    /** Each running seal holds a thread, and a file or a connection for each copy. */
    private static final Semaphore GLOBAL_SEAL_PERMITS = new Semaphore(2 * ChunkVolume.BULK_WRITES);

    private final LocalNode node;
    private final int maxRunning;
    private final Semaphore running;

    SealBatch(LocalNode node) {
        this.node = node;
        maxRunning = node.conscience().bulkWriteConcurrency();
        running = new Semaphore(maxRunning);
    }

    /** Starts {@link MetachunkWriter#seal}, and closes the writer afterwards. Waits only if too many seals run. */
    CompletableFuture<Metachunk> seal(MetachunkWriter writer, MetachunkWriter.MetachunkDescriptor descriptor) {
        running.acquireUninterruptibly();
        GLOBAL_SEAL_PERMITS.acquireUninterruptibly();
        return start(node, writer, descriptor).whenComplete((_, _) -> {
            GLOBAL_SEAL_PERMITS.release();
            running.release();
        });
    }

    /** Seals and closes one writer on another thread. */
    static CompletableFuture<Metachunk> start(LocalNode node, MetachunkWriter writer,
            MetachunkWriter.MetachunkDescriptor descriptor) {
        try {
            return CompletableFuture.supplyAsync(() -> {
                try (writer) {
                    return writer.seal(descriptor);
                } catch (ObjectStoreException e) {
                    throw new CompletionException(e);
                }
            }, node.threads());
        } catch (RejectedExecutionException e) {
            writer.close();
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Returns the metachunk once its chunk files are durable. */
    static Metachunk await(CompletableFuture<Metachunk> sealing) throws ObjectStoreException {
        try {
            return sealing.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof ObjectStoreException cause) {
                throw cause;
            }
            throw e;
        }
    }

    /** Waits for all seals. It reports no failure, and deletes no chunk. */
    @Override
    public void close() {
        running.acquireUninterruptibly(maxRunning);
        running.release(maxRunning);
    }
}
