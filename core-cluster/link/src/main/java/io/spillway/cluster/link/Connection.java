package io.spillway.cluster.link;

import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestEncoder;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.spillway.cluster.api.name.NodeId;
import org.jspecify.annotations.Nullable;
/** A connection to another node. It carries one call at a time, for a thread that blocks. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel, which ends the call
final class Connection extends ChannelInboundHandlerAdapter {
    static final int CONTINUE = 100;

    /** Shared by all clients of the process. */
    private static final EventLoopGroup LOOPS = Transport.newEventLoops("node-client");
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    /** This is too short for a node to have restarted. */
    private static final long RECENT_UPLOAD_NANOS = Duration.ofMillis(500).toNanos();

    private final Channel channel;
    /**
     * The queue holds at most "100 Continue", the final response, and an empty element for the end of the connection.
     */
    private final BlockingQueue<Optional<Response>> responses = new ArrayBlockingQueue<>(3);
    private volatile Duration timeout = CONNECT_TIMEOUT;
    private volatile @Nullable InboundBody body;
    private volatile @Nullable Throwable failure;
    private volatile boolean staysOpen;
    private long idleSince;
    private boolean hasResponded;
    private boolean hasUploaded;

    record Response(int status, InboundBody body) {}

    private Connection(Channel channel) {
        this.channel = channel;
    }

    /** Connects, and completes the TLS handshake. */
    static Connection open(NodeAddress address, SslContext tls, Duration timeout) throws IOException {
        // Resolved here, because a slow DNS server must not block the event loop.
        InetAddress host = InetAddress.getByName(address.host());
        CompletableFuture<Connection> secured = new CompletableFuture<>();
        ChannelFuture connecting = new Bootstrap().group(LOOPS).channel(Transport.clientChannel())
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS,
                        Math.clamp(timeout.toMillis(), 1, (int) CONNECT_TIMEOUT.toMillis()))
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        Connection connection = new Connection(channel);
                        SslHandler handler = Transport.addTlsHandler(channel, tls);
                        handler.setHandshakeTimeoutMillis(Math.max(1, timeout.toMillis()));
                        handler.handshakeFuture().addListener(done -> {
                            boolean _ = done.isSuccess()
                                    ? secured.complete(connection)
                                    : secured.completeExceptionally(done.cause());
                        });
                        channel.pipeline().addLast(new HttpResponseDecoder(Transport.decoderConfig()),
                                new HttpRequestEncoder(), connection);
                    }
                }).connect(host, address.port());
        try {
            connecting.get();
            return secured.get();
        } catch (ExecutionException e) {
            connecting.channel().close();
            // BoringSSL wraps the reason for which a trust manager rejected the certificate.
            Throwable cause = e;
            while (cause.getCause() != null) {
                cause = cause.getCause();
            }
            throw new IOException(Objects.requireNonNullElse(cause.getMessage(), "it closed the connection"), e);
        } catch (InterruptedException _) {
            connecting.channel().close();
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while connecting");
        }
    }

    /** The node that the peer's certificate names. */
    Optional<NodeId> peer() throws IOException {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls == null) {
            throw closedError();
        }
        return NodeCertificates.nodeOf(tls.engine().getSession().getPeerCertificates());
    }

    void whenClosed(Runnable action) {
        channel.closeFuture().addListener(_ -> action.run());
    }

    void send(String method, String path, byte[] content, Duration responseTimeout) {
        HttpRequest request = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.valueOf(method), path,
                Unpooled.wrappedBuffer(content));
        HttpUtil.setContentLength(request, content.length);
        channel.writeAndFlush(begin(request, responseTimeout));
    }

    /** Begins an upload whose body waits for "100 Continue". */
    void beginUploadExpectingContinue(String path, Duration responseTimeout) {
        HttpRequest request = uploadRequest(path);
        HttpUtil.set100ContinueExpected(request, true);
        channel.writeAndFlush(begin(request, responseTimeout));
    }

    /** Begins an upload whose head leaves with the first bytes of its body. */
    void beginUpload(String path, Duration responseTimeout) {
        channel.write(begin(uploadRequest(path), responseTimeout));
    }

    private static HttpRequest uploadRequest(String path) {
        HttpRequest request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.PUT, path);
        HttpUtil.setTransferEncodingChunked(request, true);
        return request;
    }

    private HttpRequest begin(HttpRequest request, Duration responseTimeout) {
        hasResponded = false;
        hasUploaded = false;
        timeout = responseTimeout;
        request.headers().set(HttpHeaderNames.HOST, "spillway");
        return request;
    }

    OutboundBody uploadBody() {
        return new OutboundBody(channel);
    }

    Response response() throws IOException {
        try {
            Optional<Response> next = responses.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
            if (next == null) {
                discardUnsent();
                throw new SocketTimeoutException("the other node did not answer within " + timeout.toMillis() + " ms");
            }
            hasResponded |= next.isPresent();
            return next.orElseThrow(this::closedError);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            discardUnsent();
            throw new InterruptedIOException("interrupted while waiting for another node");
        }
    }

    /** The response that has already arrived, if any. */
    Optional<Response> earlyResponse() {
        return Objects.requireNonNullElse(responses.peek(), Optional.empty());
    }

    /**
     * Makes closing reset the connection. The kernel would otherwise deliver an abandoned request once a partition
     * heals, minutes late.
     */
    private void discardUnsent() {
        channel.eventLoop().execute(() -> {
            if (channel.isOpen()) {
                channel.config().setOption(ChannelOption.SO_LINGER, 0);
            }
        });
    }

    private IOException closedError() {
        Throwable cause = failure;
        return cause == null
                ? new EOFException("the other node closed the connection")
                : new IOException("the connection to the other node failed: " + cause.getMessage(), cause);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        InboundBody current = body;
        if (!(message instanceof HttpObject http) || http.decoderResult().isFailure()) {
            ReferenceCountUtil.release(message);
            abort();
        } else if (message instanceof HttpResponse head) {
            InboundBody next = new InboundBody(channel, timeout);
            body = next;
            staysOpen = HttpUtil.isKeepAlive(head);
            if (current != null) {
                current.close();
            }
            if (!responses.offer(Optional.of(new Response(head.status().code(), next)))) {
                close();
            }
        } else if (current != null) {
            current.offer((HttpContent) message);
        }
    }

    /** Whether the other node keeps the connection open after its last response. */
    boolean staysOpen() {
        return staysOpen;
    }

    /** Also reads while idle, to notice when the other node closes the connection. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        InboundBody current = body;
        if (current == null || current.canAcceptMore()) {
            context.read();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        responses.offer(Optional.empty());
        Optional.ofNullable(body).ifPresent(current -> current.fail(closedError()));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        failure = cause;
        abort();
    }

    /** Whether a response has come since the last request. */
    boolean hasResponded() {
        return hasResponded;
    }

    void markUploaded() {
        hasUploaded = true;
    }

    /** Returns whether the last call was an upload that the peer has just accepted. */
    boolean hasJustUploaded() {
        return hasUploaded && System.nanoTime() - idleSince < RECENT_UPLOAD_NANOS;
    }

    void markIdle() {
        idleSince = System.nanoTime();
    }

    boolean isReusable(long maxIdleNanos) {
        return channel.isActive() && System.nanoTime() - idleSince < maxIdleNanos;
    }

    /** Fails the running call. Bypasses TLS, whose closing message would wait behind unsent data. */
    void abort() {
        ChannelHandlerContext tls = channel.pipeline().firstContext();
        if (tls != null) {
            tls.close();
        }
    }

    void close() {
        abort();
        // Queued behind the events of closing, which may still deliver a response.
        whenClosed(() -> channel.eventLoop().execute(() -> Optional.ofNullable(body).ifPresent(InboundBody::close)));
    }
}
