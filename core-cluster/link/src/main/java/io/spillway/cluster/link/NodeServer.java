package io.spillway.cluster.link;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.spillway.cluster.link.NodeCall.Service;

/** The HTTPS server for calls from other nodes. */
public final class NodeServer implements AutoCloseable {
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(2);

    private final EventLoopGroup loops;
    private final ExecutorService threads;
    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final CallHandler.UnauthenticatedConnections unauthenticated = new CallHandler.UnauthenticatedConnections();
    private final Channel listening;

    /** @throws IOException if the address cannot be bound */
    public NodeServer(NodeAddress address, NodeCertificates certificates, Service service) throws IOException {
        // Client certificates are optional, because a joining node has none. Each service checks its callers.
        SslContext tls = Transport.tls(SslContextBuilder.forServer(certificates.keyManager())
                .trustManager(certificates.trustManager()).clientAuth(ClientAuth.OPTIONAL));
        this.threads = Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("node-call-", 0).factory());
        this.loops = Transport.newEventLoops("node-link");
        ChannelFuture bound = new ServerBootstrap().group(loops).channel(Transport.serverChannel())
                .option(ChannelOption.SO_REUSEADDR, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        connections.add(channel);
                        SslHandler _ = Transport.addTlsHandler(channel, tls);
                        channel.pipeline().addLast(new HttpRequestDecoder(Transport.decoderConfig()),
                                new HttpResponseEncoder(), new CallHandler(service, threads, unauthenticated));
                    }
                }).bind(address.socket()).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            stopThreads();
            throw new IOException("this node cannot listen at " + address + " for cluster traffic (" + bound.cause()
                    .getMessage() + "); set cluster.address to an address of this machine with a free port",
                    bound.cause());
        }
        this.listening = bound.channel();
    }

    /** Takes no more calls, and ends those that run. */
    @Override
    public void close() {
        if (loops.isShuttingDown()) {
            return;
        }
        listening.close().awaitUninterruptibly();
        connections.close().awaitUninterruptibly(SHUTDOWN_TIMEOUT.toMillis());
        stopThreads();
    }

    private void stopThreads() {
        threads.shutdownNow();
        loops.shutdownGracefully(0, SHUTDOWN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).awaitUninterruptibly();
    }
}
