package io.spillway.cluster.link;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import org.jspecify.annotations.Nullable;
/**
 * A chunked body of a request or response, written by one thread. The event loop sends one part while that thread
 * prepares the next.
 */
public final class OutboundBody extends OutputStream {
    /** A body part has the size of one chunk block. */
    private static final int PART_BYTES = 256 << 10;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Channel channel;
    /** A permit for each byte that may wait for the socket. */
    private final Semaphore window = new Semaphore(PART_BYTES);
    private volatile @Nullable Throwable failure;
    private boolean isEnded;

    OutboundBody(Channel channel) {
        this.channel = channel;
    }

    /** Sends a copy of the remaining bytes. */
    public void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            int length = Math.min(PART_BYTES, bytes.remaining());
            reserve(length);
            send(channel.alloc().directBuffer(length, length).writeBytes(bytes.slice(bytes.position(), length)));
            bytes.position(bytes.position() + length);
        }
    }

    /** Puts bytes into a direct buffer, which it must not keep. */
    @FunctionalInterface
    public interface Source<E extends Exception> {
        void fill(ByteBuffer target) throws E;
    }

    /**
     * Sends what the source puts into a buffer of up to {@code most} bytes, without a copy, and returns how many it
     * put.
     */
    public <E extends Exception> int write(int most, Source<E> source) throws E, IOException {
        ByteBuf part = channel.alloc().directBuffer(Math.min(PART_BYTES, most));
        try {
            ByteBuffer target = part.nioBuffer(0, Math.min(PART_BYTES, most));
            source.fill(target);
            reserve(target.position());
            send(part.writerIndex(target.position()).retain());
            return target.position();
        } finally {
            part.release();
        }
    }

    private void send(ByteBuf part) {
        int length = part.readableBytes();
        var _ = channel.writeAndFlush(new DefaultHttpContent(part), channel.newPromise().addListener(sent -> {
            if (!sent.isSuccess()) {
                failure = sent.cause();
                // No later part may follow the gap.
                var _ = channel.close();
            }
            window.release(length);
        }));
    }

    private void reserve(int length) throws IOException {
        try {
            if (!window.tryAcquire(length, TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new SocketTimeoutException("the other node accepted no data for " + TIMEOUT.toSeconds() + " s");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while sending to another node");
        }
        if (failure != null || !channel.isActive()) {
            window.release(length);
            throw new IOException("the other node closed the connection", failure);
        }
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[]{(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        write(ByteBuffer.wrap(bytes, from, length));
    }

    void end(String trailer, String value) {
        LastHttpContent last = new DefaultLastHttpContent(Unpooled.EMPTY_BUFFER);
        last.trailingHeaders().set(trailer, value);
        end(last);
    }

    private void end(LastHttpContent last) {
        if (!isEnded) {
            isEnded = true;
            var _ = channel.writeAndFlush(last);
        }
    }

    boolean isEnded() {
        return isEnded;
    }

    /** Tells the receiver that the body is complete. */
    @Override
    public void close() {
        end(LastHttpContent.EMPTY_LAST_CONTENT);
    }
}
