package io.spillway.cluster.link;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.LastHttpContent;
import org.jspecify.annotations.Nullable;
/**
 * The body of a request or response. The event loop delivers it, one thread reads it, and the socket pauses while that
 * thread lags.
 */
public final class InboundBody extends InputStream {
    /** Bounds the queue if the peer sends tiny pieces. */
    private static final int MAX_QUEUED_BUFFERS = 64;

    private final Channel channel;
    private final Duration timeout;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final ArrayDeque<ByteBuf> pieces = new ArrayDeque<>();
    private long received;
    private long consumed;
    private boolean isPaused;
    private boolean isClosed;
    /** The buffer of a waiting reader. The event loop fills it, so that the reader wakes only once. */
    private @Nullable ByteBuffer readerBuffer;
    /** The position in that buffer at which the reader wakes. */
    private int wakePosition;
    /** Set at the end of the body. */
    private volatile @Nullable HttpHeaders trailers;
    private @Nullable IOException failure;

    /** @param timeout for a peer that sends nothing */
    InboundBody(Channel channel, Duration timeout) {
        this.channel = channel;
        this.timeout = timeout;
    }

    /** Takes ownership of the content. */
    void offer(HttpContent content) {
        lock.lock();
        try {
            received += content.content().readableBytes();
            if (!isClosed && content.content().isReadable()) {
                pieces.add(content.content());
            } else {
                content.release();
            }
            if (content instanceof LastHttpContent last) {
                trailers = last.trailingHeaders();
            }
            if (readerBuffer != null && drain(readerBuffer)) {
                changed.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Whether the event loop may read on. If not, the reader resumes it later. */
    boolean canAcceptMore() {
        lock.lock();
        try {
            isPaused = !isClosed && trailers == null
                    && (received - consumed >= Transport.WINDOW_BYTES || pieces.size() >= MAX_QUEUED_BUFFERS);
            return !isPaused;
        } finally {
            lock.unlock();
        }
    }

    /** The bytes read so far, if the socket is paused. */
    OptionalLong pausedAt() {
        lock.lock();
        try {
            return isPaused ? OptionalLong.of(consumed) : OptionalLong.empty();
        } finally {
            lock.unlock();
        }
    }

    /** Whether the reader has taken the whole body, so that the connection can be reused. */
    boolean isConsumed() {
        lock.lock();
        try {
            return trailers != null && consumed == received;
        } finally {
            lock.unlock();
        }
    }

    Optional<String> trailer(String name) {
        return Optional.ofNullable(trailers).map(lines -> lines.get(name));
    }

    /** Fails the reader once it has taken what arrived before. */
    void fail(IOException reason) {
        lock.lock();
        try {
            failure = reason;
            changed.signal();
        } finally {
            lock.unlock();
        }
    }

    /** Reads until the buffer is full or the body ends, and returns the number of bytes. */
    public int fill(ByteBuffer target) throws IOException {
        return transfer(target, target.remaining());
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
        int read = transfer(ByteBuffer.wrap(into, from, length), Math.min(1, length));
        return read == 0 && length > 0 ? -1 : read;
    }

    private int transfer(ByteBuffer target, int least) throws IOException {
        int start = target.position();
        lock.lock();
        try {

            wakePosition = start + least;
            readerBuffer = target;
            while (!drain(target)) {
                if (isClosed) {
                    throw new IOException("the other node closed the connection, or the call has ended");
                }
                if (failure != null) {
                    throw new IOException(failure.getMessage(), failure);
                }
                long before = received;
                if (changed.awaitNanos(timeout.toNanos()) <= 0 && received == before && trailers == null) {
                    throw new SocketTimeoutException("the other node sent nothing for " + timeout.toMillis() + " ms");
                }
            }
            return target.position() - start;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while reading from another node");
        } finally {
            readerBuffer = null;
            lock.unlock();
        }
    }

    /** Moves queued bytes to the target, and returns whether the reader can go on. */
    private boolean drain(ByteBuffer target) {
        int limit = target.limit();
        while (target.hasRemaining() && !pieces.isEmpty()) {
            ByteBuf piece = pieces.getFirst();
            int length = Math.min(target.remaining(), piece.readableBytes());
            piece.readBytes(target.limit(target.position() + length));
            target.limit(limit);
            consumed += length;
            if (!piece.isReadable()) {
                pieces.removeFirst().release();
            }
        }
        if (isPaused && pieces.isEmpty() && failure == null && !isClosed) {
            isPaused = false;
            channel.read();
        }
        return target.position() >= wakePosition || trailers != null && consumed == received;
    }

    /** Discards the rest. */
    @Override
    public void close() {
        lock.lock();
        try {
            isClosed = true;
            pieces.forEach(ByteBuf::release);
            pieces.clear();
            changed.signal();
        } finally {
            lock.unlock();
        }
    }
}
