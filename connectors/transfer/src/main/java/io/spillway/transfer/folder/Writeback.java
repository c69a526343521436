package io.spillway.transfer.folder;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/**
 * Syncs a large file while it is written. Otherwise the disk would start only when the download is over. For one
 * thread.
 */
final class Writeback {

    private static final int SYNC_INTERVAL_BYTES = 16 << 20;

    private final FileChannel file;
    private Future<?> sync = CompletableFuture.completedFuture(true);
    private long unsynced;

    Writeback(FileChannel file) {
        this.file = file;
    }

    void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            unsynced += file.write(bytes);
        }
        if (unsynced >= SYNC_INTERVAL_BYTES && sync.isDone()) {
            awaitSync();
            unsynced = 0;
            FutureTask<Boolean> next = new FutureTask<>(() -> {
                file.force(false);
                return true;
            });
            Thread.ofPlatform().daemon().name("export-sync").start(next);
            sync = next;
        }
    }

    /** Makes the data and the attributes durable. */
    void finish() throws IOException {
        awaitSync();
        file.force(true);
    }

    /** Linux reports a failed write to one sync only, so no result may be dropped. */
    private void awaitSync() throws IOException {
        try {
            sync.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the export was stopped");
        }
    }
}
