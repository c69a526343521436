package io.spillway.gateway.s3.http;

import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles one connection on its event loop: starts a thread for each request, delivers its body on demand, and reads
 * the next request only after the response. Further messages decoded from the same receive buffer are queued here; the
 * rest stays in the socket.
 */
final class ConnectionHandler extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionHandler.class);
    /**
     * Limits queued messages. One receive buffer can decode to thousands of tiny requests or chunks, each far larger in
     * memory than on the wire; no S3 client sends those.
     */
    private static final int MAX_QUEUED_MESSAGES = 1024;
    private static final int MAX_QUEUED_REQUESTS = 256;
    /** How long a connection stays open after its last response, for the client to read it. */
    private static final long LINGER_SECONDS = 2;
    /** How long the rest of a refused body is discarded. Many clients read only after they have sent it all. */
    private static final long LINGER_FOR_BODY_SECONDS = 30;

    private final OpenConnections.Connection connection;
    private final HeadDeadline deadline;
    private final ReceiveBuffers receive;
    /** Serves a request, and returns whether the connection can be reused. */
    private final Predicate<Exchange> runner;
    private final Executor threads;
    private final GatewayLimits limits;
    private final Exchange.Closing closing;
    private final ArrayDeque<Object> waiting = new ArrayDeque<>();
    private int waitingRequests;
    private boolean overrun;
    private State state = State.WAITING;
    /** Whether a message has been requested and not yet delivered. */
    private boolean messageRequested;
    private Optional<IncomingBody> body = Optional.empty();

    private enum State {
        /** The connection is waiting for a request. */
        WAITING,
        /** A request is in progress. */
        SERVING,
        /** The response is sent, and the rest of a short body is being discarded before the next request. */
        SKIPPING,
        /** The final response is sent, and input is discarded until the client closes. */
        LINGERING
    }

    ConnectionHandler(OpenConnections.Connection connection, HeadDeadline deadline, ReceiveBuffers receive,
            Predicate<Exchange> runner, Executor threads,
            GatewayLimits limits, Exchange.Closing closing) {
        this.connection = connection;
        this.deadline = deadline;
        this.receive = receive;
        this.runner = runner;
        this.threads = threads;
        this.limits = limits;
        this.closing = closing;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        awaitRequest(ctx);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (message instanceof HttpRequest) {
            waitingRequests++;
        }
        if (overrun || waiting.size() >= MAX_QUEUED_MESSAGES || waitingRequests > MAX_QUEUED_REQUESTS) {
            overrun = true;
            ReferenceCountUtil.release(message);
            var _ = ctx.close();
            return;
        }
        waiting.add(message);
        deliverQueuedMessage(ctx);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (messageRequested) {
            // Only part of a message has arrived.
            read(ctx);
        }
    }

    /** Requests the next message in a separate task, so that many small messages cannot overflow the stack. */
    private void readNext(ChannelHandlerContext ctx) {
        messageRequested = true;
        ctx.executor().execute(() -> {
            deliverQueuedMessage(ctx);
            if (messageRequested) {
                read(ctx);
            }
        });
    }

    private void read(ChannelHandlerContext ctx) {
        receive.setReadingBody(body.isPresent() && body.get().isBeingRead());
        ctx.read();
    }

    private void deliverQueuedMessage(ChannelHandlerContext ctx) {
        Object message = messageRequested ? waiting.poll() : null;
        if (message != null) {
            if (message instanceof HttpRequest) {
                waitingRequests--;
            }
            messageRequested = false;
            handleMessage(ctx, message);
        }
    }

    private void handleMessage(ChannelHandlerContext ctx, Object message) {
        switch (state) {
            case WAITING -> startRequest(ctx, message);
            case SERVING -> receiveContent(message);
            case SKIPPING -> {
                boolean last = message instanceof LastHttpContent;
                ReferenceCountUtil.release(message);
                if (last) {
                    awaitRequest(ctx);
                } else {
                    readNext(ctx);
                }
            }
            case LINGERING -> {
                ReferenceCountUtil.release(message);
                readNext(ctx);
            }
        }
    }

    private void startRequest(ChannelHandlerContext ctx, Object message) {
        if (!(message instanceof HttpRequest request)) {
            // The end of a request that the decoder gave up on.
            ReferenceCountUtil.release(message);
            var _ = ctx.close();
            return;
        }
        deadline.onHeadReceived();
        state = State.SERVING;
        boolean continueExpected = HttpUtil.is100ContinueExpected(request);
        IncomingBody incoming = new IncomingBody(new SocketPort(ctx), ClientStallDetector.begin(limits),
                continueExpected);
        body = Optional.of(incoming);
        Exchange exchange = new Exchange(ctx.channel(), connection, request,
                incoming, closing);
        threads.execute(() -> serve(ctx, exchange));
        if (request instanceof LastHttpContent whole) {
            // The decoder delivers a malformed request as a single message.
            incoming.offer(whole.content(), true);
        } else if (!continueExpected) {
            incoming.prefetch();
        }
    }

    private void serve(ChannelHandlerContext ctx, Exchange exchange) {
        boolean keepAlive = false;
        try {
            keepAlive = runner.test(exchange);
        } finally {
            boolean again = keepAlive;
            try {
                ctx.executor().execute(() -> finishRequest(ctx, exchange, again));
            } catch (RejectedExecutionException _) {
                // The gateway has stopped, and has closed the connection.
            }
        }
    }

    private void receiveContent(Object message) {
        if (!(message instanceof HttpContent content)) {
            ReferenceCountUtil.release(message);
            throw new IllegalStateException("a request came before the end of the one before it");
        }
        IncomingBody incoming = body.orElseThrow();
        if (content.decoderResult().isFailure()) {
            content.release();
            incoming.fail(new EOFException("the body's chunked encoding is malformed"));
            return;
        }
        incoming.offer(content.content(), content instanceof LastHttpContent);
    }

    private void finishRequest(ChannelHandlerContext ctx, Exchange exchange, boolean keepAlive) {
        boolean ended = exchange.body().isEnded();
        body = Optional.empty();
        if (!ctx.channel().isActive()) {
            return;
        }
        if (!ctx.channel().isWritable()) {
            // Writes of bodiless responses are not awaited, and this client keeps sending requests without reading
            // responses.
            var _ = ctx.close();
            return;
        }
        if (!keepAlive) {
            startLingeringClose(ctx, ended || closing.isClosing() ? LINGER_SECONDS : LINGER_FOR_BODY_SECONDS);
        } else if (ended) {
            awaitRequest(ctx);
        } else {
            state = State.SKIPPING;
            deadline.awaitRequest(ctx.pipeline().context(deadline));
            readNext(ctx);
        }
    }

    /**
     * Half-closes the connection and keeps reading for a while. Closing with unread bytes would reset it, and the
     * client might lose the error response.
     */
    private void startLingeringClose(ChannelHandlerContext ctx, long seconds) {
        state = State.LINGERING;
        SslHandler tls = ctx.pipeline().get(SslHandler.class);
        if (tls != null) {
            // The TLS close_notify marks the response as complete; the socket is closed below.
            var _ = tls.closeOutbound();
        } else if (ctx.channel() instanceof DuplexChannel duplex) {
            var _ = duplex.shutdownOutput();
        }
        closeAfter(ctx, seconds);
        readNext(ctx);
    }

    private static void closeAfter(ChannelHandlerContext ctx, long seconds) {
        Future<?> timeout = ctx.executor().schedule(() -> {
            var _ = ctx.close();
        }, seconds, TimeUnit.SECONDS);
        var _ = ctx.channel().closeFuture().addListener(_ -> timeout.cancel(false));
    }

    private void awaitRequest(ChannelHandlerContext ctx) {
        if (closing.isClosing()) {
            var _ = ctx.close();
            return;
        }
        state = State.WAITING;
        deadline.awaitRequest(ctx.pipeline().context(deadline));
        readNext(ctx);
    }

    /** At shutdown, closes an idle connection now. Busy connections close after their response. */
    void closeIfIdle(ChannelHandlerContext ctx) {
        if (state == State.WAITING) {
            var _ = ctx.close();
        } else if (state == State.LINGERING) {
            closeAfter(ctx, LINGER_SECONDS);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        body.ifPresent(incoming -> incoming.fail(new EOFException("the client disconnected during its request")));
        waiting.forEach(ReferenceCountUtil::release);
        waiting.clear();
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        // After a client reset, a TLS failure or a bug, the connection is unusable.
        if (cause instanceof IOException || cause.getCause() instanceof IOException) {
            LOG.debug("a connection failed: {}", cause.getMessage());
        } else {
            LOG.warn("a connection was closed because of an internal error", cause);
        }
        body.ifPresent(incoming -> incoming.fail(new EOFException("the connection failed: " + cause.getMessage())));
        var _ = ctx.close();
    }

    private final class SocketPort implements IncomingBody.Port {
        private final ChannelHandlerContext ctx;

        SocketPort(ChannelHandlerContext ctx) {
            this.ctx = ctx;
        }

        @Override
        public void requestPiece() {
            ctx.executor().execute(() -> {
                if (state == State.SERVING) {
                    readNext(ctx);
                }
            });
        }

        @Override
        public void sendContinue() {
            var _ = ctx.channel()
                    .writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE,
                            Unpooled.EMPTY_BUFFER));
        }
    }
}
