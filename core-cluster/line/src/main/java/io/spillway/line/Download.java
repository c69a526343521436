package io.spillway.line;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;

import io.spillway.line.meter.Wait;
import io.spillway.line.meter.Work;
import org.jspecify.annotations.Nullable;

/**
 * One range that is fetched into memory in the background, and can be read while it arrives. Thread-safe. The buffer is
 * off the heap, where it would live just long enough to cause full collections.
 */
public final class Download implements AutoCloseable {
    private static final int READ_BYTES = 64 << 10;
    /** How often a waiting reader looks whether the request straggles. */
    private static final long POLL_MILLIS = 250;
    /** Closing an arena stops every thread briefly, which costs more than a small array. */
    private static final int MAX_HEAP_BUFFER_BYTES = 256 << 10;
    private static final ThreadFactory THREADS = Thread.ofVirtual().name("download-", 0).factory();

    private final int length;
    private final Source source;
    private final Lane.Slot slot;
    private final TransferMemory.Lease lease;
    private final Arena arena = Arena.ofShared();
    private MemorySegment buffer = MemorySegment.NULL;
    private int filled;
    private @Nullable Thread attempt;
    private @Nullable IOException failure;
    private boolean closed;

    /** Remote bytes that do not change. */
    @FunctionalInterface
    public interface Source {
        /** Requests a range. Closing the stream early must not download the rest. */
        InputStream open(long offset, long length) throws IOException;
    }

    private Download(int length, Source source, Lane.Slot slot, TransferMemory.Lease lease) {
        this.length = length;
        this.source = source;
        this.slot = slot;
        this.lease = lease;
    }

    /** Queues a download of the source's first bytes; empty if there is no memory for it. */
    public static Optional<Download> start(Lane lane, TransferMemory memory, int length, Source source) {
        Optional<Download> download = memory.reserve(length)
                .map(lease -> new Download(length, source, lane.enqueue(length), lease));
        download.ifPresent(Download::newAttempt);
        return download;
    }

    public int length() {
        return length;
    }

    public synchronized boolean hasArrived(int end) {
        return filled >= end;
    }

    public synchronized boolean hasFailed() {
        return failure != null;
    }

    /**
     * Waits for bytes at this offset, and copies as many as have arrived and fit. A download that is waited for leaves
     * the queue.
     *
     * @throws IOException of the source, once all bytes before the failure were read
     */
    public synchronized int read(int offset, ByteBuffer target) throws IOException {
        while (filled <= offset || closed) {
            if (failure != null) {
                throw failure;
            }
            slot.startImmediately();
            if (slot.repeatAsStraggler()) {
                newAttempt();
            }
            try (var _ = Work.waitFor(Wait.LINE)) {
                wait(POLL_MILLIS);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the read was interrupted");
            }
        }
        int count = Math.min(filled - offset, target.remaining());
        target.put(buffer.asSlice(offset, count).asByteBuffer());
        return count;
    }

    /**
     * A repeat asks only for what is missing. The earlier attempt ends at its next bytes or its timeout. It is not
     * interrupted, which would count as a failure of the service.
     */
    private synchronized void newAttempt() {
        int from = filled;
        attempt = THREADS.newThread(() -> fetch(from));
        attempt.start();
    }

    private synchronized boolean isCurrentAttempt() {
        return Thread.currentThread().equals(attempt);
    }

    private void fetch(int from) {
        try (var _ = Work.enterPrefetch()) {
            slot.await();
            if (!isCurrentAttempt()) {
                return;
            }
            byte[] step = new byte[Math.min(READ_BYTES, length - from)];
            try (InputStream in = slot.call(() -> source.open(from, (long) length - from))) {
                for (int left = length - from; left > 0;) {
                    int read = in.readNBytes(step, 0, Math.min(step.length, left));
                    if (read == 0) {
                        throw new EOFException("the answer ended " + left + " bytes early");
                    }
                    if (!append(step, read)) {
                        return;
                    }
                    left -= read;
                }
            }
        } catch (IOException e) {
            fail(e);
        } catch (InterruptedException | RuntimeException | Error e) {
            fail(new IOException("the download failed: " + e, e));
        }
    }

    /** Appends received bytes. Returns false if this attempt was superseded or cancelled. */
    private synchronized boolean append(byte[] bytes, int count) {
        if (!isCurrentAttempt()) {
            return false;
        }
        if (filled == 0) {
            buffer = length <= MAX_HEAP_BUFFER_BYTES ? MemorySegment.ofArray(new byte[length]) : arena.allocate(length);
        }
        MemorySegment.copy(MemorySegment.ofArray(bytes), 0, buffer, filled, count);
        filled += count;
        if (filled == length) {
            slot.succeeded();
        }
        notifyAll();
        return true;
    }

    private synchronized void fail(IOException e) {
        if (isCurrentAttempt() && filled < length) {
            failure = e;
            slot.close();
            notifyAll();
        }
    }

    /** Cancels the request, and frees the memory. */
    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            failure = new IOException("the download was cancelled");
            attempt = null;
            slot.close();
            if (length > MAX_HEAP_BUFFER_BYTES && filled > 0) {
                arena.close();
            }
            lease.close();
            notifyAll();
        }
    }
}
