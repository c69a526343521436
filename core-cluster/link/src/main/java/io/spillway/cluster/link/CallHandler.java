package io.spillway.cluster.link;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLPeerUnverifiedException;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.link.NodeCall.Service;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Handles one inbound connection on its event loop, and dispatches each request to a thread. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel, which ends the call
final class CallHandler extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(CallHandler.class);
    private static final int UNAUTHENTICATED_TIMEOUT_SECONDS = 60;

    private final Service service;
    private final Executor threads;
    private final UnauthenticatedConnections unauthenticated;
    private Optional<NodeId> caller = Optional.empty();
    private @Nullable Future<?> timeoutTask;
    private @Nullable IncomingCall current;
    private boolean dispatchAtEnd;
    /** Whether the connection is closing, so that further requests are discarded. */
    private boolean isDiscarding;

    /**
     * The connections that have not presented a certificate. At the limit the oldest is closed, so that holding many
     * cannot keep a joining node out. Members count until their handshake ends, which can be hundreds in a burst.
     */
    static final class UnauthenticatedConnections {
        static final int MAX_CONNECTIONS = 1024;

        private final Deque<Channel> open = new ArrayDeque<>();

        synchronized void add(Channel channel) {
            open.addLast(channel);
            if (open.size() > MAX_CONNECTIONS) {
                var _ = open.removeFirst().close();
            }
        }

        synchronized void remove(Channel channel) {
            open.remove(channel);
        }
    }

    CallHandler(Service service, Executor threads, UnauthenticatedConnections unauthenticated) {
        this.unauthenticated = unauthenticated;
        this.service = service;
        this.threads = threads;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        unauthenticated.add(context.channel());
        timeoutTask = context.executor().schedule(() -> context.close(), UNAUTHENTICATED_TIMEOUT_SECONDS,
                TimeUnit.SECONDS);
        context.read();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent shaken && shaken.isSuccess()
                && callerOf(context).isPresent()) {
            caller = callerOf(context);
            stopTracking(context);
        }
    }

    private void stopTracking(ChannelHandlerContext context) {
        unauthenticated.remove(context.channel());
        if (timeoutTask != null) {
            boolean _ = timeoutTask.cancel(false);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        isDiscarding |= message instanceof HttpRequest && current != null && current.isLast();
        if (isDiscarding) {
            ReferenceCountUtil.release(message);
            return;
        }
        if (message instanceof HttpRequest request) {
            if (request.decoderResult().isFailure() || !isPathLegal(request)) {
                ReferenceCountUtil.release(message);
                refuse(context);
                return;
            }
            IncomingCall call = new IncomingCall(context, request, caller);
            current = call;
            // Otherwise a quick answer could find the request incomplete, and close the connection.
            dispatchAtEnd = !HttpUtil.isTransferEncodingChunked(request)
                    && HttpUtil.getContentLength(request, 0L) == 0;
            if (!dispatchAtEnd) {
                threads.execute(() -> serve(call));
            }
        }
        if (message instanceof HttpContent content) {
            IncomingCall call = current;
            if (call == null || content.decoderResult().isFailure()) {
                ReferenceCountUtil.release(message);
                var _ = context.close();
                return;
            }
            call.offer(content);
            if (dispatchAtEnd) {
                dispatchAtEnd = false;
                threads.execute(() -> serve(call));
            }
        }
    }

    private static boolean isPathLegal(HttpRequest request) {
        try {
            return !new QueryStringDecoder(request.uri()).path().isEmpty();
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private void refuse(ChannelHandlerContext context) {
        isDiscarding = true;
        var response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.BAD_REQUEST,
                Unpooled.EMPTY_BUFFER);
        HttpUtil.setContentLength(response, 0);
        HttpUtil.setKeepAlive(response, false);
        context.writeAndFlush(response).addListener(_ -> Transport.linger(context.channel()));
    }

    /** Requests more data only after the previous read is processed, so that at most one read is pending. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        IncomingCall call = current;
        if (call == null || call.canAcceptMore()) {
            context.read();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        stopTracking(context);
        IncomingCall call = current;
        if (call != null) {
            call.onDisconnect();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // The peer is typically a port scanner, a node of another cluster, or a killed node.
        LOG.debug("a connection from another node failed", cause);
        var _ = context.close();
    }

    private void serve(IncomingCall call) {
        try {
            service.serve(call);
            call.end();
        } catch (RefusedCall e) {
            call.refuse(e.status(), String.valueOf(e.getMessage()));
        } catch (IOException | RuntimeException e) {
            LOG.atLevel(call.caller().isPresent() ? Level.WARN : Level.DEBUG).setCause(e)
                    .log("{} {} from another node failed", call.method(), call.path());
            call.refuse(RefusedCall.INTERNAL_ERROR, "the request failed on the other node; see that node's log");
        }
    }

    private static Optional<NodeId> callerOf(ChannelHandlerContext context) {
        try {
            return NodeCertificates.nodeOf(
                    context.pipeline().get(SslHandler.class).engine().getSession().getPeerCertificates());
        } catch (SSLPeerUnverifiedException _) {
            return Optional.empty();
        }
    }
}
