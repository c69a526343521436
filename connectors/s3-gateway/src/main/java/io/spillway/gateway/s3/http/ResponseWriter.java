package io.spillway.gateway.s3.http;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultFileRegion;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCounted;
import io.netty.util.concurrent.Future;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.VerifiedRegion;
import io.spillway.cluster.api.object.ObjectStoreException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one response in pieces from the request's virtual thread. Data in files is verified and sent zero-copy; other
 * data goes through pooled direct buffers. At most {@value #MAX_PIECES_IN_FLIGHT} pieces are in flight, and a client
 * that reads too slowly is disconnected.
 */
final class ResponseWriter {
    private static final Logger LOG = LoggerFactory.getLogger(ResponseWriter.class);
    /** One piece is being filled, one sent, and one passed between the threads. */
    static final int MAX_PIECES_IN_FLIGHT = 3;
    /** For a smaller response, reopening the file costs more than copying the bytes. */
    private static final int MIN_ZERO_COPY_BYTES = 64 << 10;

    private final Channel channel;
    private final ClientStallDetector stallDetector;
    private final Semaphore writePermits = new Semaphore(MAX_PIECES_IN_FLIGHT);
    /** Bytes written to the socket but not yet reported to the stall detector. */
    private final AtomicInteger unreportedBytes = new AtomicInteger();
    private volatile @Nullable Throwable failure;
    private boolean started;
    private long sentBytes;

    ResponseWriter(Channel channel, ClientStallDetector stallDetector) {
        this.channel = channel;
        this.stallDetector = stallDetector;
    }

    /**
     * Writes an in-memory response and waits until the socket has accepted it. A bodiless response is awaited only if
     * the connection closes after it.
     */
    void write(HttpResponse head, byte[] body) throws IOException {
        submitWrite(Optional.of(head), body, true);
        if (body.length > 0 || !HttpUtil.isKeepAlive(head)) {
            awaitAllSent();
        }
    }

    /**
     * Writes part of a response, preceded by the head if given.
     *
     * @param last whether this ends the response; if so, waits until the socket has accepted everything
     */
    void write(Optional<HttpResponse> head, byte[] bytes, boolean last) throws IOException {
        submitWrite(head, bytes, last);
        if (last) {
            awaitAllSent();
        }
    }

    private void submitWrite(Optional<HttpResponse> head, byte[] bytes, boolean last) throws IOException {
        acquireWritePermit();
        started = true;
        channel.eventLoop().execute(() -> {
            if (head.isPresent()) {
                var _ = channel.write(head.get());
            }
            ByteBuf content = Unpooled.wrappedBuffer(bytes);
            var _ = channel.writeAndFlush(last ? new DefaultLastHttpContent(content) : new DefaultHttpContent(content),
                    releasePermitWhenSent(bytes.length));
        });
    }

    /**
     * Streams an object and waits until the socket has accepted it. The first piece is verified before the head is
     * written, so an unreadable object still gets an error response.
     */
    void write(HttpResponse head, ObjectContent content, long length) throws IOException, ObjectStoreException {
        // Zero-copy transfers cannot use TLS.
        boolean zeroCopy = length >= MIN_ZERO_COPY_BYTES && channel.pipeline().get(SslHandler.class) == null;
        long left = length;
        do {
            acquireWritePermit();
            Piece piece = zeroCopy ? nextPiece(content, left) : readBufferedPiece(content, left);
            left -= piece.bytes();
            boolean withHead = !started;
            boolean last = left == 0;
            started = true;
            submitWrite(piece, () -> {
                if (withHead) {
                    var _ = channel.write(head);
                }
                send(piece, last);
            });
        } while (left > 0);
        awaitAllSent();
    }

    /** A piece of a response body. */
    private sealed interface Piece {
        int bytes();

        ReferenceCounted message();
    }

    private record ZeroCopyPiece(SharedFileRegion message, int bytes) implements Piece {}

    private record BufferedPiece(ByteBuf message, int bytes) implements Piece {}

    private Piece nextPiece(ObjectContent content, long left) throws IOException, ObjectStoreException {
        Optional<VerifiedRegion> stretch = content.nextFileRegion();
        return stretch.isPresent()
                ? new ZeroCopyPiece(new SharedFileRegion(stretch.get()), stretch.get().length())
                : readBufferedPiece(content, left);
    }

    private Piece readBufferedPiece(ObjectContent content, long left) throws IOException, ObjectStoreException {
        ByteBuf buffer = readNextBuffer(content, left);
        return new BufferedPiece(buffer, buffer.readableBytes());
    }

    private void submitWrite(Piece piece, Runnable send) {
        try {
            channel.eventLoop().execute(send);
        } catch (RejectedExecutionException e) {
            piece.message().release();
            throw e;
        }
    }

    private void send(Piece piece, boolean last) {
        switch (piece) {
            case BufferedPiece(ByteBuf buffer, int _) -> {
                HttpContent content = last ? new DefaultLastHttpContent(buffer) : new DefaultHttpContent(buffer);
                var _ = channel.writeAndFlush(content, releasePermitWhenSent(piece.bytes()));
            }
            case ZeroCopyPiece(SharedFileRegion region, int _) when last -> {
                var _ = channel.write(region).addListener(this::recordFailure).addListener(this::logFileFailure);
                var _ = channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT, releasePermitWhenSent(piece.bytes()));
            }
            case ZeroCopyPiece(SharedFileRegion region, int _) -> {
                var _ = channel.writeAndFlush(region, releasePermitWhenSent(piece.bytes()))
                        .addListener(this::logFileFailure);
            }
        }
    }

    /** Returns whether the response has started, so that no error response can replace it. */
    boolean isStarted() {
        return started;
    }

    /** Returns the body bytes known to have been written to the socket. */
    long sentBytes() {
        return sentBytes;
    }

    private ByteBuf readNextBuffer(ObjectContent content, long left) throws IOException, ObjectStoreException {
        int size = (int) Math.min(ObjectContent.PREFERRED_BUFFER, left);
        ByteBuf buffer = channel.alloc().directBuffer(size, size);
        boolean filled = false;
        try {
            ByteBuffer target = buffer.nioBuffer(0, size);
            // Decrypted blocks are a little shorter than stored ones. Topping up would cost every later read a copy and
            // a buffer.
            while (target.hasRemaining() && target.position() <= ObjectContent.PREFERRED_BUFFER / 2) {
                if (content.read(target) < 0) {
                    throw new IOException("the store gave fewer bytes of " + content.stat().ref() + " than it holds");
                }
            }
            buffer.writerIndex(target.position());
            filled = true;
            return buffer;
        } finally {
            if (!filled) {
                buffer.release();
            }
        }
    }

    private ChannelPromise releasePermitWhenSent(int bytes) {
        ChannelPromise promise = channel.newPromise();
        var _ = promise.addListener(sentBytes -> {
            recordFailure(sentBytes);
            unreportedBytes.addAndGet(bytes);
            writePermits.release();
        });
        return promise;
    }

    private void recordFailure(Future<?> sentBytes) {
        if (sentBytes.cause() != null && failure == null) {
            failure = sentBytes.cause();
        }
    }

    /** Logs a file that became unreadable between verification and sending, which nothing else reports. */
    private void logFileFailure(Future<?> sentBytes) {
        Throwable cause = sentBytes.cause();
        if (cause != null && !isConnectionFailure(cause)) {
            LOG.warn("a response to {} was truncated because its file could not be sent: {}", channel.remoteAddress(),
                    cause.getMessage());
        }
    }

    private static boolean isConnectionFailure(Throwable cause) {
        String message = String.valueOf(cause.getMessage());
        return cause instanceof ClosedChannelException || message.contains("Broken pipe")
                || message.contains("Connection reset");
    }

    private void awaitAllSent() throws IOException {
        for (int permit = 0; permit < MAX_PIECES_IN_FLIGHT; permit++) {
            acquireWritePermit();
        }
    }

    private void acquireWritePermit() throws IOException {
        long timeoutNanos = stallDetector.remainingNanos();
        long start = stallDetector.now();
        try {
            if (timeoutNanos <= 0 || !writePermits.tryAcquire(timeoutNanos, TimeUnit.NANOSECONDS)) {
                throw new IOException("the client read the response too slowly");
            }
            stallDetector.recordWaitSince(start);
            int bytes = unreportedBytes.getAndSet(0);
            sentBytes += bytes;
            stallDetector.recordBytes(bytes);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while writing a response: the gateway is shutting down", e);
        }
        Throwable failed = failure;
        if (failed != null) {
            throw new IOException("the response was not sent completely: " + failed.getMessage(), failed);
        }
    }

    /** Sends a file range zero-copy where the transport supports it, then releases the range. */
    private static final class SharedFileRegion extends DefaultFileRegion {
        private final VerifiedRegion stretch;

        SharedFileRegion(VerifiedRegion stretch) {
            super(stretch.file(), stretch.offset(), stretch.length());
            this.stretch = stretch;
        }

        /** Releases the range instead of closing the file, which is shared. */
        @Override
        protected void deallocate() {
            stretch.close();
        }
    }
}
