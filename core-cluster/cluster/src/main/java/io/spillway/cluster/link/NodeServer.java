package io.spillway.cluster.link;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.spillway.cluster.link.NodeCall.Service;

/** Listens to the other nodes. */
public final class NodeServer implements AutoCloseable {
    private static final Duration CLOSING = Duration.ofSeconds(2);
    /** A chunk's checksums and its description stand behind its bytes. */
    private static final int MAX_HEADERS = 16 << 10;
    private static final int MAX_PIECE = 64 << 10;
    private static final int PAGE = 8192;
    /** 8 KiB << 6 = 512 KiB: what the allocator takes from the system at a time. */
    private static final int CHUNK_ORDER = 6;

    private final EventLoopGroup loops;
    private final ExecutorService threads;
    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final CallHandler.Strangers strangers = new CallHandler.Strangers();
    private final Channel listening;

    /** @throws IOException if the address cannot be listened at */
    public NodeServer(NodeAddress address, NodeCertificates certificates, Service service) throws IOException {
        // A node that joins has no certificate yet; each service says whom it answers.
        SslContext tls = SslContextBuilder.forServer(certificates.keyManager())
                .trustManager(certificates.trustManager()).clientAuth(ClientAuth.OPTIONAL)
                .sslProvider(SslProvider.JDK).protocols("TLSv1.3").build();
        this.threads = Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("node-call-", 0).factory());
        this.loops = new MultiThreadIoEventLoopGroup(Math.min(4, Runtime.getRuntime().availableProcessors()),
                new DefaultThreadFactory("node-link"), NioIoHandler.newFactory());
        // Java's TLS works on arrays, and would copy other buffers to and fro.
        PooledByteBufAllocator buffers = new PooledByteBufAllocator(false, 2, 2, PAGE, CHUNK_ORDER, 0, 0, false);
        ChannelFuture bound = new ServerBootstrap().group(loops).channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true).childOption(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.ALLOCATOR, buffers)
                .childOption(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(MAX_PIECE))
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        connections.add(channel);
                        channel.pipeline().addLast(tls.newHandler(channel.alloc()),
                                new HttpRequestDecoder(new HttpDecoderConfig().setMaxHeaderSize(MAX_HEADERS)
                                        .setMaxChunkSize(MAX_PIECE)),
                                new HttpResponseEncoder(), new CallHandler(service, threads, strangers));
                    }
                }).bind(address.socket()).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            end();
            throw new IOException("this node cannot listen at " + address + " for the others (" + bound.cause()
                    .getMessage() + "); choose an address of this machine with a free port by cluster.address",
                    bound.cause());
        }
        this.listening = bound.channel();
    }

    /** Takes no more calls, and ends those that run. */
    @Override
    public void close() {
        listening.close().awaitUninterruptibly();
        connections.close().awaitUninterruptibly(CLOSING.toMillis());
        end();
    }

    private void end() {
        threads.shutdownNow();
        loops.shutdownGracefully(0, CLOSING.toMillis(), TimeUnit.MILLISECONDS).awaitUninterruptibly();
    }
}
