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
import io.spillway.cluster.api.object.ObjectContent.FileStretch;
import io.spillway.cluster.api.object.ObjectStoreException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one response in pieces from the request's virtual thread. Data in files is verified and sent zero-copy; other
 * data goes through pooled direct buffers. At most {@value #IN_FLIGHT} pieces are in flight, and a client that reads
 * too slowly is disconnected.
 */
final class ResponseWriter {
    private static final Logger LOG = LoggerFactory.getLogger(ResponseWriter.class);
    /** One piece is being filled, one sent, and one passed between the threads. */
    static final int IN_FLIGHT = 3;
    /** For a smaller response, reopening the file costs more than copying the bytes. */
    private static final int LEAST_SENT_UNREAD = 64 << 10;

    private final Channel channel;
    private final Pace pace;
    private final Semaphore room = new Semaphore(IN_FLIGHT);
    /** Bytes written to the socket but not yet reported to the stall detector. */
    private final AtomicInteger taken = new AtomicInteger();
    private volatile @Nullable Throwable failure;
    private boolean started;
    private long sent;

    ResponseWriter(Channel channel, Pace pace) {
        this.channel = channel;
        this.pace = pace;
    }

    /**
     * Writes an in-memory response and waits until the socket has accepted it. A bodiless response is awaited only if
     * the connection closes after it.
     */
    void write(HttpResponse head, byte[] body) throws IOException {
        hand(Optional.of(head), body, true);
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
        hand(head, bytes, last);
        if (last) {
            awaitAllSent();
        }
    }

    private void hand(Optional<HttpResponse> head, byte[] bytes, boolean last) throws IOException {
        takeRoom();
        started = true;
        channel.eventLoop().execute(() -> {
            if (head.isPresent()) {
                var _ = channel.write(head.get());
            }
            ByteBuf content = Unpooled.wrappedBuffer(bytes);
            var _ = channel.writeAndFlush(last ? new DefaultLastHttpContent(content) : new DefaultHttpContent(content),
                    giveRoomBack(bytes.length));
        });
    }

    /**
     * Streams an object and waits until the socket has accepted it. The first piece is verified before the head is
     * written, so an unreadable object still gets an error response.
     */
    void write(HttpResponse head, ObjectContent content, long length) throws IOException, ObjectStoreException {
        // Zero-copy transfers cannot use TLS.
        boolean unread = length >= LEAST_SENT_UNREAD && channel.pipeline().get(SslHandler.class) == null;
        long left = length;
        do {
            takeRoom();
            Piece piece = unread ? piece(content, left) : filled(content, left);
            left -= piece.bytes();
            boolean withHead = !started;
            boolean last = left == 0;
            started = true;
            hand(piece, () -> {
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

    private record Unread(StretchRegion message, int bytes) implements Piece {}

    private record Filled(ByteBuf message, int bytes) implements Piece {}

    private Piece piece(ObjectContent content, long left) throws IOException, ObjectStoreException {
        Optional<FileStretch> stretch = content.stretch();
        return stretch.isPresent()
                ? new Unread(new StretchRegion(stretch.get()), stretch.get().length())
                : filled(content, left);
    }

    private Piece filled(ObjectContent content, long left) throws IOException, ObjectStoreException {
        ByteBuf buffer = fill(content, left);
        return new Filled(buffer, buffer.readableBytes());
    }

    private void hand(Piece piece, Runnable send) {
        try {
            channel.eventLoop().execute(send);
        } catch (RejectedExecutionException e) {
            piece.message().release();
            throw e;
        }
    }

    private void send(Piece piece, boolean last) {
        switch (piece) {
            case Filled(ByteBuf buffer, int _) -> {
                HttpContent content = last ? new DefaultLastHttpContent(buffer) : new DefaultHttpContent(buffer);
                var _ = channel.writeAndFlush(content, giveRoomBack(piece.bytes()));
            }
            case Unread(StretchRegion region, int _) when last -> {
                var _ = channel.write(region).addListener(this::noteFailure).addListener(this::warnOfFile);
                var _ = channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT, giveRoomBack(piece.bytes()));
            }
            case Unread(StretchRegion region, int _) -> {
                var _ = channel.writeAndFlush(region, giveRoomBack(piece.bytes())).addListener(this::warnOfFile);
            }
        }
    }

    /** Returns whether the response has started, so that no error response can replace it. */
    boolean isStarted() {
        return started;
    }

    /** Returns the body bytes known to have been written to the socket. */
    long sent() {
        return sent;
    }

    private ByteBuf fill(ObjectContent content, long left) throws IOException, ObjectStoreException {
        int size = (int) Math.min(ObjectContent.PREFERRED_BUFFER, left);
        ByteBuf buffer = channel.alloc().directBuffer(size, size);
        boolean filled = false;
        try {
            ByteBuffer target = buffer.nioBuffer(0, size);
            // Decrypted blocks are a little shorter than stored ones. Topping up would cost every later read a copy and a buffer.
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

    private ChannelPromise giveRoomBack(int bytes) {
        ChannelPromise promise = channel.newPromise();
        var _ = promise.addListener(sent -> {
            noteFailure(sent);
            taken.addAndGet(bytes);
            room.release();
        });
        return promise;
    }

    private void noteFailure(Future<?> sent) {
        if (sent.cause() != null && failure == null) {
            failure = sent.cause();
        }
    }

    /** Logs a file that became unreadable between verification and sending, which nothing else reports. */
    private void warnOfFile(Future<?> sent) {
        Throwable cause = sent.cause();
        if (cause != null && !isOfTheConnection(cause)) {
            LOG.warn("a response to {} was truncated because its file could not be sent: {}", channel.remoteAddress(),
                    cause.getMessage());
        }
    }

    private static boolean isOfTheConnection(Throwable cause) {
        String message = String.valueOf(cause.getMessage());
        return cause instanceof ClosedChannelException || message.contains("Broken pipe")
                || message.contains("Connection reset");
    }

    private void awaitAllSent() throws IOException {
        for (int place = 0; place < IN_FLIGHT; place++) {
            takeRoom();
        }
    }

    private void takeRoom() throws IOException {
        long patience = pace.patience();
        long start = pace.now();
        try {
            if (patience <= 0 || !room.tryAcquire(patience, TimeUnit.NANOSECONDS)) {
                throw new IOException("the client read the response too slowly");
            }
            pace.waitedSince(start);
            int bytes = taken.getAndSet(0);
            sent += bytes;
            pace.moved(bytes);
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
    private static final class StretchRegion extends DefaultFileRegion {
        private final FileStretch stretch;

        StretchRegion(FileStretch stretch) {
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
