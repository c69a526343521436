package io.spillway.cluster.chunk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
/**
 * Makes the sealed chunks of one volume durable together. Each sync of a file flushes the disk's cache, of which a hard
 * disk does about a hundred a second; one sync of the file system covers them all. A client's write joins a batch only
 * when the disk is busy, and ends its gathering.
 */
final class SharedSync {
    /** A sync of the file system takes about four flushes, so fewer files are synced one by one. */
    static final int MIN_BATCH_SIZE = 4;
    /** A batch of bulk writes stops gathering at this size. */
    static final int FULL_BATCH_SIZE = 96;
    /** Bulk writers that pause for this long are taken to be all waiting here. */
    static final Duration GATHER_TIMEOUT = Duration.ofMillis(20);

    private final Disk disk;
    private final Path root;
    private final Duration pause;
    private final Semaphore singleSyncPermits = new Semaphore(MIN_BATCH_SIZE);
    /** Held while a batch gathers and syncs. */
    private final ReentrantLock batchLock = new ReentrantLock();
    private Batch open = new Batch();

    private static final class Batch {
        /** True if the file system was synced; false if each member has to sync its own file. */
        private final CompletableFuture<Boolean> synced = new CompletableFuture<>();
        private final CountDownLatch due = new CountDownLatch(1);
        private final AtomicInteger size = new AtomicInteger();
    }

    SharedSync(Disk disk, Path root, Duration pause) {
        this.disk = disk;
        this.root = root;
        this.pause = pause;
    }

    /** Returns when the file and its name are durable. Not for a thread that may be interrupted. */
    void awaitDurable(FileChannel file, Path name, ChunkVolume.Urgency urgency) throws IOException {
        if (urgency == ChunkVolume.Urgency.CLIENT && !batchLock.isLocked() && singleSyncPermits.tryAcquire()) {
            try {
                disk.sync(file);
                return;
            } finally {
                singleSyncPermits.release();
            }
        }
        Batch batch;
        int place;
        synchronized (this) {
            batch = open;
            place = batch.size.incrementAndGet();
        }
        if (urgency == ChunkVolume.Urgency.CLIENT || place >= FULL_BATCH_SIZE) {
            batch.due.countDown();
        }
        if (place == 1) {
            syncBatch(batch, file);
        }
        if (!DiskThreads.await(batch.synced) || !disk.confirmWritten(name)) {
            disk.sync(file);
        }
    }

    private void syncBatch(Batch batch, FileChannel file) {
        batchLock.lock();
        try {
            waitForBatchToFill(batch);
            boolean together = batch.size.get() >= MIN_BATCH_SIZE && disk.syncFileSystem(root);
            if (together) {
                // Older kernels report success for a failed journal, and ext4 without one flushes before its last
                // writes.
                disk.sync(file);
            }
            batch.synced.complete(together);
        } catch (IOException | RuntimeException | Error e) {
            batch.synced.completeExceptionally(e);
        } finally {
            batchLock.unlock();
        }
    }

    /** Each round needs a new member, so this takes at most {@link #FULL_BATCH_SIZE} pauses. */
    private void waitForBatchToFill(Batch batch) {
        try {
            int before;
            do {
                before = batch.size.get();
            } while (!batch.due.await(pause.toNanos(), TimeUnit.NANOSECONDS) && batch.size.get() > before);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        // A sync covers only what was written before it began.
        synchronized (this) {
            open = new Batch();
        }
    }
}
