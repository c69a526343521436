package io.spillway.gateway.s3.http;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedKeyManager;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Hardware;
import io.spillway.gateway.s3.auth.VerifiedRequest;
import io.spillway.gateway.s3.body.BodyReader;
import io.spillway.gateway.s3.body.HeapBudget;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.form.PostForm;
import io.spillway.gateway.s3.iam.IamEndpoint;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.RequestHead;

/** The listening socket and its connections. */
public final class GatewayServer implements AutoCloseable {
    /** Event loops only move bytes: a few serve many connections. */
    private static final int MAX_EVENT_LOOPS = Hardware.detect().poolSize(8, 32, 64);
    private static final int ALLOCATOR_PAGE_BYTES = 8192;
    /** 8 KiB << 9 = 4 MiB: what the allocator takes from the system at a time. */
    private static final int CHUNK_ORDER = 9;
    private static final int ARENAS = Hardware.detect().poolSize(2, 32, 128);
    private static final int BACKLOG = 1024;

    /** The request handling that the server delegates to. */
    public interface Operations {
        /** Verifies the signature before any of the body is read. It must be fast. */
        VerifiedRequest verify(RequestHead head) throws S3Exception;

        /** Reads and verifies the fields of a form upload; empty for any other request. */
        Optional<PostForm> form(RequestHead head, BodyReader body) throws S3Exception, IOException;

        /** Returns the CORS headers that any response to the request carries. */
        Map<String, String> corsHeaders(RequestHead head);

        /** Determines the operation and resource of a verified request. It must be fast. */
        S3Call route(VerifiedRequest request, BodyReader body, HeapBudget.Share heap, String requestId,
                InetAddress client) throws S3Exception;

        /** Executes the call, blocking until it has a response. */
        S3Response execute(S3Call call) throws S3Exception, ObjectStoreException, IOException;

        /** Returns the endpoint for site replication requests. */
        PeerSiteHandler site();

        /** Returns the endpoint for IAM and STS requests. */
        IamEndpoint iam();
    }

    private final GatewayLimits limits;
    private final RequestRunner runner;
    private final EventLoopGroup loops;
    private final ExecutorService threads;
    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final OpenConnections open;
    private final Optional<SslContext> tls;
    private final Channel listening;
    private final List<Channel> frontendChannels = new CopyOnWriteArrayList<>();
    // A private allocator with few arenas and no thread caches keeps pooled memory small and bounded.
    private final PooledByteBufAllocator buffers = new PooledByteBufAllocator(true, 0, ARENAS, ALLOCATOR_PAGE_BYTES,
            CHUNK_ORDER, 0, 0,
            false);
    private volatile boolean closing;

    private GatewayServer(Operations operations, RequestObserver observer, InetSocketAddress address,
            GatewayLimits limits, TrustedProxies proxies, Optional<X509ExtendedKeyManager> certificate, Clock clock)
            throws IOException {
        this.limits = limits;
        this.open = new OpenConnections(limits.connections(), proxies);
        this.tls = certificate.isPresent() ? Optional.of(createSslContext(certificate.get())) : Optional.empty();
        this.runner = new RequestRunner(operations, limits, proxies, clock);
        this.threads = Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("s3-request-", 0).factory());
        boolean epoll = Epoll.isAvailable();
        IoHandlerFactory handler = epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        this.loops = new MultiThreadIoEventLoopGroup(
                Math.min(MAX_EVENT_LOOPS, Runtime.getRuntime().availableProcessors()),
                new DefaultThreadFactory("s3-gateway"), handler);
        try {
            this.listening = bind(address, exchange -> runner.run(exchange, Optional.empty(), observer));
        } catch (IOException e) {
            shutDownLoops();
            throw new IOException("the S3 gateway " + e.getMessage() + "; choose another address by s3.address", e);
        }
    }

    /**
     * Listens at the address; port 0 takes any free one.
     *
     * @param certificate for each handshake; without it the port speaks plain HTTP
     */
    public static GatewayServer start(Operations operations, RequestObserver observer, InetSocketAddress address,
            GatewayLimits limits, TrustedProxies proxies, Optional<X509ExtendedKeyManager> certificate, Clock clock)
            throws IOException {
        return new GatewayServer(operations, observer, address, limits, proxies, certificate, clock);
    }

    private static SslContext createSslContext(X509ExtendedKeyManager certificate) throws SSLException {
        return SslContextBuilder.forServer(certificate).sslProvider(SslProvider.JDK).protocols("TLSv1.3", "TLSv1.2")
                .build();
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) listening.localAddress();
    }

    /** Serves another API until this server closes, and returns the address that it got. */
    public InetSocketAddress listen(InetSocketAddress address, Frontend frontend, RequestObserver observer)
            throws IOException {
        Channel port = bind(address, exchange -> runner.run(exchange, Optional.of(frontend), observer));
        frontendChannels.add(port);
        return (InetSocketAddress) port.localAddress();
    }

    private Channel bind(InetSocketAddress address, Predicate<Exchange> api) throws IOException {
        Class<? extends ServerChannel> type = Epoll.isAvailable()
                ? EpollServerSocketChannel.class
                : NioServerSocketChannel.class;

        ServerBootstrap bootstrap = new ServerBootstrap().group(loops).channel(type)
                .option(ChannelOption.SO_BACKLOG, BACKLOG).option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true).childOption(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.ALLOCATOR, buffers)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        initConnection(channel, api);
                    }
                });
        ChannelFuture bound = bootstrap.bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException("cannot listen at " + address.getHostString() + ":"
                    + address.getPort() + " (" + bound.cause().getMessage()
                    + ")", bound.cause());
        }
        return bound.channel();
    }

    private void initConnection(Channel channel, Predicate<Exchange> api) {
        Optional<OpenConnections.Connection> connection = open.admit(channel);
        if (connection.isEmpty() || closing) {
            var _ = channel.close();
            return;
        }
        connections.add(channel);
        tls.ifPresent(context -> {
            SslHandler handler = context.newHandler(channel.alloc());
            handler.setHandshakeTimeoutMillis(limits.timeouts().head().toMillis());
            channel.pipeline().addLast(handler);
        });
        HeadDeadline deadline = new HeadDeadline(limits);
        ReceiveBuffers receive = new ReceiveBuffers();
        channel.config().setRecvByteBufAllocator(receive);
        channel.pipeline().addLast(deadline, new StrictRequestDecoder(ReceiveBuffers.MAX_READ_BYTES),
                new VerbatimResponseEncoder(),
                new ConnectionHandler(connection.get(), deadline, receive, api, threads, limits, () -> closing));
    }

    /** Stops accepting connections, waits up to the close timeout for running requests, then closes all connections. */
    @Override
    public void close() {
        closing = true;
        listening.close().awaitUninterruptibly();
        frontendChannels.forEach(port -> port.close().awaitUninterruptibly());
        for (Channel channel : connections) {
            channel.eventLoop().execute(() -> closeIfIdle(channel));
        }
        connections.newCloseFuture().awaitUninterruptibly(limits.timeouts().close().toMillis());
        connections.close().awaitUninterruptibly();
        threads.shutdownNow();
        shutDownLoops();
    }

    private static void closeIfIdle(Channel channel) {
        ChannelHandlerContext context = channel.pipeline().context(ConnectionHandler.class);
        if (context != null && context.handler() instanceof ConnectionHandler handler) {
            handler.closeIfIdle(context);
        }
    }

    private void shutDownLoops() {
        loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    /** Leaves the length of a 204 to {@link ResponseHeads}. */
    private static final class VerbatimResponseEncoder extends HttpResponseEncoder {
        @Override
        protected void sanitizeHeadersBeforeEncode(HttpResponse head, boolean isAlwaysEmpty) {}
    }

    /** Decodes HTTP/1.1 requests within size limits, and rejects ambiguous framing that allows request smuggling. */
    private static final class StrictRequestDecoder extends HttpRequestDecoder {
        StrictRequestDecoder(int maxPiece) {
            super(new HttpDecoderConfig().setMaxInitialLineLength(GatewayLimits.MAX_LINE_BYTES)
                    .setMaxHeaderSize(GatewayLimits.MAX_HEADER_BYTES).setMaxChunkSize(maxPiece)
                    .setHeadersFactory(BoundedHeaders.FACTORY).setTrailersFactory(BoundedHeaders.FACTORY)
                    .setAllowDuplicateContentLengths(false).setStrictLineParsing(true));
        }

        @Override
        protected void handleTransferEncodingChunkedWithContentLength(HttpMessage message) {
            throw new IllegalArgumentException("both Content-Length and Transfer-Encoding");
        }

        /** Validates the framing once a message's headers are decoded, since Netty checks only some cases. */
        @Override
        protected boolean isContentAlwaysEmpty(HttpMessage message) {
            List<String> codings = message.headers().getAll(HttpHeaderNames.TRANSFER_ENCODING);
            if (!codings.isEmpty()) {
                if (!message.protocolVersion().equals(HttpVersion.HTTP_1_1)) {
                    throw new IllegalArgumentException("Transfer-Encoding in a request that is not HTTP/1.1");
                }
                if (codings.size() > 1
                        || !HttpHeaderValues.CHUNKED.contentEqualsIgnoreCase(codings.getFirst().strip())) {
                    throw new IllegalArgumentException("a Transfer-Encoding other than chunked");
                }
            }
            return super.isContentAlwaysEmpty(message);
        }
    }
}
