package io.spillway.mount.s3;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;

import org.jspecify.annotations.Nullable;
/**
 * Reads an object with read-ahead. While reads are sequential, each GET asks for a longer range, which the server
 * streams ahead of the reader into the socket's buffer. A random read fetches only its own bytes.
 */
public final class RangeReader implements AutoCloseable {
    private static final long MAX_RANGE = 256 << 20;
    private static final int GROWTH = 8;
    /** Skipping this much costs less than a new request. */
    private static final int MAX_SKIP = 1 << 20;
    /** How often one read resumes a response that broke off. */
    private static final int MAX_RESUMES = 3;
    private static final ThreadLocal<byte[]> BUFFER = ThreadLocal.withInitial(() -> new byte[128 << 10]);

    /** Bounds the responses that idle descriptors keep open on the server. */
    private static final Semaphore READ_AHEADS = new Semaphore(16);

    private final Bucket bucket;
    private boolean readsAhead;
    private @Nullable Connection response;
    private String etag = "";
    private long runStart;
    private long position;
    private long end;

    public RangeReader(Bucket bucket) {
        this.bucket = bucket;
    }

    /** The first {@code length} bytes of the object with this ETag. */
    public record Source(String key, String etag, long length) {}

    /**
     * Fills the buffer, which must not reach beyond the source. Fails with ESTALE if the object was replaced or
     * deleted.
     */
    public synchronized void read(Source source, long offset, ByteBuffer into) throws IOException {
        if (!etag.equals(source.etag) || offset < position || offset > Math.min(end, position + MAX_SKIP)) {
            close();
            etag = source.etag;
            runStart = offset;
        }
        long last = offset + into.remaining();
        byte[] buffer = BUFFER.get();
        for (int resumes = 0; into.hasRemaining();) {
            long at = last - into.remaining();
            Connection current = response == null ? request(source, at, last) : response;
            try {
                current.body.skipNBytes(at - position);
                int count = (int) Math.min(buffer.length, Math.min(last, end) - at);
                if (current.body.readNBytes(buffer, 0, count) < count) {
                    throw new EOFException("the response for " + source.key + " ended early");
                }
                into.put(buffer, 0, count);
                position = at + count;
                if (position == end) {
                    bucket.endpoints.release(current);
                    response = null;
                    close();
                }
            } catch (IOException e) {
                close();
                if (++resumes > MAX_RESUMES) {
                    throw e;
                }
            }
        }
    }

    private Connection request(Source source, long at, long last) throws IOException {
        position = at;
        readsAhead = readsAhead || READ_AHEADS.tryAcquire();
        end = readsAhead ? Math.min(source.length, last + Math.min(MAX_RANGE, (at - runStart) * GROWTH)) : last;
        try {
            response = bucket.endpoints.open(bucket.request("GET", source.key).expecting(etag)
                    .header("range", "bytes=" + at + "-" + (end - 1)), opened -> {
                        if (opened.status != 206 && at > 0) {
                            throw new ErrnoException(Errno.EIO, "the store ignored the range of " + source.key);
                        }
                        return opened;
                    });
            return response;
        } catch (ErrnoException e) {
            throw e.isConflict()
                    ? new ErrnoException(Errno.ESTALE,
                            "another client replaced or deleted the open file; open it again")
                    : e;
        }
    }

    @Override
    public synchronized void close() {
        if (readsAhead) {
            READ_AHEADS.release();
            readsAhead = false;
        }
        if (response != null) {
            response.close();
            response = null;
        }
    }
}
