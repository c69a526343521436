package io.spillway.cluster.link;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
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
    /**
     * The timeout for a body that stops arriving. A fragment gets data once per stripe, which takes the slowest client
     * over four minutes.
     */
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(6);
    /** The timeout for a body that the service does not read. */
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(1);

    private final ChannelHandlerContext context;
    private final String method;
    private final QueryStringDecoder uri;
    private final Optional<NodeId> caller;
    private final InboundBody body;
    /** Set before the response is written, so that the event loop knows it when the next request arrives. */
    private volatile boolean isLast;

    // Used by the event loop only.
    private @Nullable Future<?> stallCheck;
    private OptionalLong pausedAt = OptionalLong.empty();

    // Used by the serving thread only.
    private final List<ByteBuf> buffers = new ArrayList<>();
    private boolean isContinueAwaited;
    private boolean isAnswered;
    private @Nullable OutboundBody streamed;

    IncomingCall(ChannelHandlerContext context, HttpRequest request, Optional<NodeId> caller) {
        this.context = context;
        this.method = request.method().name();
        this.uri = new QueryStringDecoder(request.uri());
        this.caller = caller;
        // Without a certificate, one request is allowed: that of a node that joins.
        this.isLast = caller.isEmpty();
        this.isContinueAwaited = HttpUtil.is100ContinueExpected(request);
        this.body = new InboundBody(context.channel(), IDLE_TIMEOUT);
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

    /** Takes ownership of the content. The event loop calls it. */
    void offer(HttpContent content) {
        if (content instanceof LastHttpContent) {
            stopWatching();
        }
        body.offer(content);
    }

    /** Whether the connection closes after this call, and so must not serve another. */
    boolean isLast() {
        return isLast;
    }

    /** Whether the event loop may read on. */
    boolean canAcceptMore() {
        boolean hasRoom = body.canAcceptMore();
        if (!hasRoom && stallCheck == null) {
            stallCheck = context.executor().scheduleWithFixedDelay(this::endIfStalled, STALL_TIMEOUT.toNanos(),
                    STALL_TIMEOUT.toNanos(),
                    TimeUnit.NANOSECONDS);
        }
        return hasRoom;
    }

    /** Releases the caller if a disk hangs here. */
    private void endIfStalled() {
        OptionalLong before = pausedAt;
        pausedAt = body.pausedAt();
        if (pausedAt.isPresent() && pausedAt.equals(before)) {
            context.close();
        }
    }

    private void stopWatching() {
        if (stallCheck != null) {
            boolean _ = stallCheck.cancel(false);
        }
    }

    /** Drops the unread part of the body, since its caller has given up. */
    void onDisconnect() {
        stopWatching();
        body.close();
    }

    @Override
    public ByteBuffer buffer(int capacity) {
        buffers.add(context.alloc().directBuffer(capacity, capacity));
        return buffers.getLast().nioBuffer(0, capacity);
    }

    @Override
    public InboundBody body() {
        if (isContinueAwaited) {
            isContinueAwaited = false;
            context.writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE,
                    Unpooled.EMPTY_BUFFER));
        }
        return body;
    }

    @Override
    public Optional<String> trailer(String name) {
        return body.trailer(name);
    }

    @Override
    public void respond(int status, byte[] bytes) {
        var response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status),
                Unpooled.wrappedBuffer(bytes));
        response.headers().set(HttpHeaderNames.CONTENT_LENGTH, bytes.length);
        context.writeAndFlush(beginAnswer(response));
    }

    @Override
    public OutboundBody respond() {
        var response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        HttpUtil.setTransferEncodingChunked(response, true);
        context.write(beginAnswer(response));
        streamed = new OutboundBody(context.channel());
        return streamed;
    }

    /** Decides whether the connection outlives this call, and says so in the response. */
    private HttpResponse beginAnswer(HttpResponse response) {
        isAnswered = true;
        isLast = caller.isEmpty() || !body.isConsumed();
        response.headers().set(HttpHeaderNames.CONNECTION,
                isLast ? HttpHeaderValues.CLOSE : HttpHeaderValues.KEEP_ALIVE);
        return response;
    }

    /** Runs after the service. Closes the connection if the response has announced that, or is incomplete. */
    void end() {
        if (!isAnswered) {
            respond(200, new byte[0]);
        }
        body.close();
        buffers.forEach(ByteBuf::release);
        buffers.clear();
        if (isLast || (streamed != null && !streamed.isEnded())) {
            context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> Transport.linger(context.channel()));
        }
    }

    void refuse(int status, String why) {
        if (!isAnswered) {
            respond(status, why.getBytes(StandardCharsets.UTF_8));
        }
        end();
    }
}
