package io.spillway.line;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;

import org.jspecify.annotations.Nullable;

/**
 * A long range as one stream, fetched by concurrent requests. Without memory it falls back to one request at a time.
 */
public final class ParallelRead extends BulkInput {
    /** An unbuffered request ends after so much, and memory is tried again. */
    private static final int MAX_UNBUFFERED_BYTES = 4 * ReadAheadWindow.MAX_RANGE;
    /**
     * Consecutive failures without a byte between them. The source retries a request, but not a body that breaks off.
     */
    private static final int MAX_RESUMES = 2;

    private final Lane lane;
    private final TransferMemory memory;
    private final Download.Source source;
    private final long end;
    private final ReadAheadWindow window = new ReadAheadWindow();
    private final Deque<Download> prefetched = new ArrayDeque<>();
    private long position;
    private long requested;
    /** The current range, which is read from its download, or else from a request of its own. */
    private long rangeStart;
    private long rangeEnd;
    private @Nullable Download buffered;
    private @Nullable InputStream unbuffered;

    /** Requests nothing before the first read. Failures of the source pass through unchanged. */
    public ParallelRead(Lane lane, TransferMemory memory, Download.Source source, long offset, long length) {
        this.lane = lane;
        this.memory = memory;
        this.source = source;
        position = offset;
        requested = offset;
        rangeEnd = offset;
        end = offset + length;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, target.length);
        if (length == 0 || position == end) {
            return length == 0 ? 0 : -1;
        }
        if (position == rangeEnd) {
            nextRange();
        }
        int read = readResuming(target, offset, (int) Math.min(length, rangeEnd - position));
        position += read;
        if (position == rangeEnd) {
            closeRange();
        }
        return read;
    }

    private int readResuming(byte[] target, int offset, int length) throws IOException {
        for (int resumes = 0;; resumes++) {
            if (buffered == null && unbuffered == null) {
                unbuffered = source.open(position, rangeEnd - position);
            }
            try {
                int read = buffered != null
                        ? buffered.read((int) (position - rangeStart), ByteBuffer.wrap(target, offset, length))
                        : Objects.requireNonNull(unbuffered).read(target, offset, length);
                if (read < 0) {
                    throw new EOFException("the answer ended " + (rangeEnd - position) + " bytes early");
                }
                return read;
            } catch (IOException e) {
                closeRange();
                if (resumes == MAX_RESUMES || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
        }
    }

    private void nextRange() {
        Download next = prefetched.peek();
        if (next != null && !next.hasArrived(next.length())) {
            window.grow(next.length(), ReadAheadWindow.max(lane, memory));
        }
        while (requested < end && requested - position < window.bytes()) {
            long from = requested;
            Optional<Download> started = Download.start(lane, memory.forBulk(),
                    (int) Math.min(window.nextRange(), end - from),
                    (offset, length) -> source.open(from + offset, length));
            if (started.isEmpty()) {
                window.shrink();
                break;
            }
            prefetched.add(started.get());
            requested += started.get().length();
        }
        buffered = prefetched.poll();
        rangeStart = position;
        rangeEnd = position + (buffered == null ? Math.min(MAX_UNBUFFERED_BYTES, end - position) : buffered.length());
        requested = Math.max(requested, rangeEnd);
    }

    private void closeRange() {
        try (Download _ = buffered; InputStream _ = unbuffered) {
            buffered = null;
            unbuffered = null;
        } catch (IOException _) {
            // No byte is wanted from this request any more.
        }
    }

    @Override
    public void close() {
        prefetched.reversed().forEach(Download::close);
        prefetched.clear();
        closeRange();
    }
}
