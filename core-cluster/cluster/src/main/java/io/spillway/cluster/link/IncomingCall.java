package io.spillway.cluster.link;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.spillway.cluster.api.name.NodeId;
import org.jspecify.annotations.Nullable;

/** A call between its connection's event loop, which brings the body, and the thread that serves it. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel, which ends the call
final class IncomingCall implements NodeCall {
    /** Pieces that wait; each is one record of TLS, of 16 KiB at most. */
    private static final int WAITING = 8;
    /** Of a node that sends without asking. Those are few, while there may be a call for each client. */
    private static final int WAITING_UNASKED = 24;
    private static final int PART = 64 << 10;
    /** For a body that stops coming, and for a body or an answer that nobody takes. */
    private static final long PATIENCE = TimeUnit.MINUTES.toNanos(1);

    private final ChannelHandlerContext context;
    private final String method;
    private final QueryStringDecoder uri;
    private final Optional<NodeId> caller;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final ArrayDeque<ByteBuf> pieces = new ArrayDeque<>();
    private final int mostWaiting;
    private boolean isContinueAwaited;
    private boolean isWhole;
    private boolean isPaused;
    /** Whether the serving thread has taken a piece since the watch last looked. */
    private boolean hasTaken;
    private @Nullable Future<?> watch;
    private @Nullable HttpHeaders trailers;
    private @Nullable IOException failure;
    /** Of the serving thread alone. */
    private boolean isAnswered;
    private boolean isBroken;
    private final Body body = new Body();

    IncomingCall(ChannelHandlerContext context, HttpRequest request, Optional<NodeId> caller) {
        this.context = context;
        this.method = request.method().name();
        this.uri = new QueryStringDecoder(request.uri());
        this.caller = caller;
        this.isContinueAwaited = HttpUtil.is100ContinueExpected(request);
        this.mostWaiting = caller.isPresent() && method.equals("PUT") && !isContinueAwaited ? WAITING_UNASKED : WAITING;
    }

    @Override
    public String method() {
        return method;
    }

    @Override
    public String path() {
        return uri.path();
    }

    @Override
    public Optional<String> parameter(String name) {
        return Optional.ofNullable(uri.parameters().get(name)).map(values -> values.getFirst());
    }

    @Override
    public Optional<NodeId> caller() {
        return caller;
    }

    /** From the event loop; takes the content over. */
    void offer(HttpContent content) {
        lock.lock();
        try {
            if (failure == null && content.content().isReadable()) {
                pieces.add(content.content());
            } else {
                content.release();
            }
            if (content instanceof LastHttpContent last) {
                isWhole = true;
                trailers = last.trailingHeaders();
                changed.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * The event loop calls this after a read. Answers whether it may read on. If not, the serving thread wakes up, takes all pieces, and asks
     * for more.
     */
    boolean hasRoom() {
        lock.lock();
        try {
            isPaused = pieces.size() >= mostWaiting;
            if (isPaused) {
                changed.signalAll();
                if (watch == null) {
                    watch = context.executor().scheduleWithFixedDelay(this::endIfStalled, PATIENCE, PATIENCE,
                            TimeUnit.NANOSECONDS);
                }
            }
            return !isPaused;
        } finally {
            lock.unlock();
        }
    }

    /** A disk that hangs would otherwise keep the caller too: a socket has no time limit for sending. */
    private void endIfStalled() {
        lock.lock();
        try {
            if (isPaused && !hasTaken) {
                var _ = context.close();
            }
            hasTaken = false;
        } finally {
            lock.unlock();
        }
    }

    /** Under the lock. */
    private void stopWatching() {
        if (watch != null) {
            boolean _ = watch.cancel(false);
        }
    }

    void wake() {
        lock.lock();
        try {
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    void fail(IOException reason) {
        lock.lock();
        try {
            if (failure == null) {
                failure = reason;
                pieces.forEach(ByteBuf::release);
                pieces.clear();
                stopWatching();
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public InputStream body() {
        if (isContinueAwaited) {
            isContinueAwaited = false;
            context.writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE,
                    Unpooled.EMPTY_BUFFER));
        }
        return body;
    }

    @Override
    public Optional<String> trailer(String name) {
        lock.lock();
        try {
            return Optional.ofNullable(trailers).map(lines -> lines.get(name));
        } finally {
            lock.unlock();
        }
    }

    /** The next piece; null at the end. */
    private @Nullable ByteBuf take() throws IOException {
        boolean more = false;
        lock.lock();
        try {
            await(() -> !pieces.isEmpty() || isWhole);
            ByteBuf piece = pieces.poll();
            hasTaken = true;
            if (isPaused && pieces.size() <= mostWaiting / 2) {
                isPaused = false;
                more = true;
            }
            return piece;
        } finally {
            lock.unlock();
            if (more) {
                context.channel().eventLoop().execute(context::read);
            }
        }
    }

    /** Under the lock. */
    private void await(BooleanSupplier condition) throws IOException {
        long left = PATIENCE;
        try {
            while (failure == null && !condition.getAsBoolean()) {
                if (left <= 0) {
                    throw new IOException("the calling node has stopped in the middle");
                }
                left = changed.awaitNanos(left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("this node stops");
        }
        IOException broken = failure;
        if (broken != null) {
            throw new IOException(broken.getMessage(), broken);
        }
    }

    @Override
    public void answer(int status, byte[] bytes) {
        isAnswered = true;
        var response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status),
                Unpooled.wrappedBuffer(bytes));
        response.headers().set(HttpHeaderNames.CONTENT_LENGTH, bytes.length);
        context.writeAndFlush(response);
    }

    @Override
    public OutputStream answer() {
        isAnswered = true;
        isBroken = true;
        var response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        HttpUtil.setTransferEncodingChunked(response, true);
        context.write(response);
        return new Answer();
    }

    /** After the service: a caller that has not been heard to its end cannot use the connection again. */
    void end() {
        body.close();
        if (!isAnswered) {
            answer(200, new byte[0]);
        }
        lock.lock();
        try {
            isBroken |= !isWhole || !pieces.isEmpty();
            stopWatching();
        } finally {
            lock.unlock();
        }
        if (isBroken) {
            hangUp();
        }
    }

    void refuse(int status, String why) {
        if (!isAnswered) {
            answer(status, why.getBytes(StandardCharsets.UTF_8));
            end();
        } else {
            hangUp();
        }
    }

    private void hangUp() {
        body.close();
        fail(new IOException("the call is over"));
        context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> context.close());
    }

    private final class Body extends InputStream {
        private @Nullable ByteBuf piece;

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] into, int from, int length) throws IOException {
            if (length == 0) {
                return 0;
            }
            if (piece == null) {
                piece = take();
            }
            ByteBuf next = piece;
            if (next == null) {
                return -1;
            }
            int read = Math.min(length, next.readableBytes());
            next.readBytes(into, from, read);
            if (!next.isReadable()) {
                next.release();
                piece = null;
            }
            return read;
        }

        @Override
        public void close() {
            if (piece != null) {
                piece.release();
                piece = null;
            }
        }
    }

    private final class Answer extends OutputStream {
        private boolean isClosed;

        @Override
        public void write(int one) throws IOException {
            write(new byte[]{(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            for (int at = from; at < from + length; at += PART) {
                awaitRoom();
                int part = Math.min(PART, from + length - at);
                context.writeAndFlush(new DefaultHttpContent(context.alloc().buffer(part).writeBytes(bytes, at, part)));
            }
        }

        private void awaitRoom() throws IOException {
            lock.lock();
            try {
                await(context.channel()::isWritable);
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void close() {
            if (!isClosed) {
                isClosed = true;
                isBroken = false;
                context.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
            }
        }
    }
}
