package io.spillway.transfer.export;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

import io.spillway.transfer.folder.SourceFile;

/**
 * Syncs a large file while it is written. Otherwise the disk would start only when the download is over. For one
 * thread.
 */
final class Writeback {

    private static final int SYNC_INTERVAL_BYTES = 16 << 20;
    private static final ByteBuffer ZEROS = ByteBuffer.allocate(SourceFile.MIN_HOLE_BYTES);

    private final FileChannel file;
    private final boolean sparse;
    private long position;
    private Future<?> sync = CompletableFuture.completedFuture(true);
    private long unsynced;

    /** @param sparse whether blocks of zeros become holes */
    Writeback(FileChannel file, boolean sparse) {
        this.sparse = sparse;
        this.file = file;
    }

    void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            int length = sparse ? measureRun(bytes, /* zeros= */ true) : 0;
            if (length == 0) {
                length = file.write(bytes.slice(bytes.position(),
                        sparse ? measureRun(bytes, /* zeros= */ false) : bytes.remaining()), position);
                unsynced += length;
            }
            position += length;
            bytes.position(bytes.position() + length);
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

    /** Returns the length of the leading blocks that all hold only zeros, or that all hold data. */
    private int measureRun(ByteBuffer bytes, boolean zeros) {
        int length = 0;
        while (length < bytes.remaining()) {
            int block = Math.min(bytes.remaining() - length,
                    ZEROS.limit() - (int) ((position + length) % ZEROS.limit()));
            if (bytes.slice(bytes.position() + length, block).equals(ZEROS.slice(0, block)) != zeros) {
                break;
            }
            length += block;
        }
        return length;
    }

    /** Gives the file its size if its last bytes were skipped. A channel can only truncate, so it first overshoots. */
    void endWithHole() throws IOException {
        if (sparse && file.size() < position) {
            file.write(ByteBuffer.allocate(1), position + ZEROS.limit());
            file.truncate(position);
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
