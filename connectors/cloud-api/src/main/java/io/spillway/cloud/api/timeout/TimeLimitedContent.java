package io.spillway.cloud.api.timeout;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.line.timeout.CallTimeout;
import org.jspecify.annotations.Nullable;

/**
 * A body whose open and reads have a timeout. It reads into buffers of its own, because a read that was given up may
 * still write there. A short body is opened, read and closed in one change of threads; a long one is read one buffer
 * ahead.
 */
public final class TimeLimitedContent implements CloudContent {
    private static final int BUFFER_BYTES = 512 << 10;
    /** Files are read into direct buffers without a further copy. They take 8 MiB at most. */
    private static final Semaphore DIRECT_BUFFER_PERMITS = new Semaphore(16);
    private static final Deque<ByteBuffer> BUFFER_POOL = new ConcurrentLinkedDeque<>();
    /** The heap buffer size, for short bodies and when no direct buffer is free. */
    private static final int HEAP_BYTES = 128 << 10;

    private final CallTimeout timeout;
    private final Runnable onTimeout;
    private final CloudContent content;
    private final long length;
    private ByteBuffer current;
    private @Nullable ByteBuffer spare;
    /** The read into {@link #spare}, which owns that buffer and the next two fields while it runs. */
    private @Nullable CompletableFuture<ByteBuffer> pendingRead;
    private long fetched;
    private @Nullable CloudException failure;
    private boolean closed;

    private TimeLimitedContent(CallTimeout timeout, Runnable onTimeout, CloudContent content) {
        this.timeout = timeout;
        this.onTimeout = onTimeout;
        this.content = content;
        this.length = content.length();
        this.current = fetch(acquireBuffer(length));
    }

    /** @param onTimeout runs when the open or a read times out, which then throws {@link CloudException.Unavailable} */
    public static CloudContent open(CallTimeout timeout, CallTimeout.Call<CloudContent, CloudException> open,
            Runnable onTimeout) throws CloudException {
        try {
            CompletableFuture<CloudContent> opening = timeout
                    .begin(() -> new TimeLimitedContent(timeout, onTimeout, open.invoke()));
            try {
                return timeout.await(opening, CloudException.class);
            } catch (TimeoutException e) {
                var _ = opening.thenAccept(CloudContent::close);
                throw e;
            }
        } catch (TimeoutException e) {
            throw reportTimeout(e, onTimeout);
        }
    }

    private static CloudException reportTimeout(TimeoutException e, Runnable onTimeout) {
        if (!Thread.currentThread().isInterrupted()) {
            onTimeout.run();
        }
        return TimeLimitedCloudStore.unavailable(e);
    }

    private static ByteBuffer acquireBuffer(long wanted) {
        ByteBuffer idle = BUFFER_POOL.pollFirst();
        if (idle != null) {
            return idle;
        }
        return wanted > HEAP_BYTES / 8 && DIRECT_BUFFER_PERMITS.tryAcquire()
                ? ByteBuffer.allocateDirect(BUFFER_BYTES)
                : ByteBuffer.allocate((int) Math.min(wanted, HEAP_BYTES));
    }

    private static void release(@Nullable ByteBuffer buffer) {
        if (buffer != null && buffer.isDirect()) {
            BUFFER_POOL.addFirst(buffer);
        }
    }

    /** A failure is kept until the reader has taken the bytes before it. */
    private ByteBuffer fetch(ByteBuffer into) {
        into.clear();
        try {
            if (fetched < length && content.read(into) < 0) {
                throw new CloudException.Corrupt("the object ended " + (length - fetched) + " bytes early");
            }
        } catch (CloudException e) {
            failure = e;
            return into.limit(0);
        }
        fetched += into.position();
        if (fetched == length) {
            content.close();
        }
        return into.flip();
    }

    @Override
    public long length() {
        return length;
    }

    @Override
    public int read(ByteBuffer target) throws CloudException {
        if (closed) {
            throw new CloudException.Unavailable("the read was closed", Duration.ZERO);
        }
        try {
            readAhead();
            while (!current.hasRemaining() && pendingRead != null) {
                ByteBuffer next = timeout.await(pendingRead, CloudException.class);
                spare = current;
                current = next;
                pendingRead = null;
                readAhead();
            }
        } catch (TimeoutException e) {
            throw reportTimeout(e, onTimeout);
        }
        if (!current.hasRemaining()) {
            if (failure != null) {
                throw failure;
            }
            return -1;
        }
        int count = Math.min(current.remaining(), target.remaining());
        target.put(current.slice(current.position(), count));
        current.position(current.position() + count);
        return count;
    }

    private void readAhead() throws TimeoutException {
        if (pendingRead == null && failure == null && fetched < length) {
            ByteBuffer into = spare == null ? acquireBuffer(length - fetched) : spare;
            spare = into;
            pendingRead = timeout.begin(() -> fetch(into));
        }
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            release(current);
            if (pendingRead == null) {
                closeContent();
            } else {
                var _ = pendingRead.whenComplete((_, _) -> closeContent());
            }
        }
    }

    private void closeContent() {
        release(spare);
        if (fetched < length) {
            CallTimeout.detach(content::close);
        }
    }
}
