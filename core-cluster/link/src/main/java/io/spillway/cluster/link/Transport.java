package io.spillway.cluster.link;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.DuplexChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.concurrent.DefaultThreadFactory;
import org.slf4j.LoggerFactory;
/**
 * What both ends of the link share: epoll and BoringSSL where their libraries load, otherwise NIO and the JDK's TLS.
 */
final class Transport {
    /** The maximum size of a socket read, and of a body's unread backlog. It is lower with a small heap. */
    static final int WINDOW_BYTES = Runtime.getRuntime().maxMemory() < 256 << 20 ? 32 << 10 : 256 << 10;

    /** An event loop encrypts about 10 Gbit/s. */
    private static final int EVENT_LOOP_COUNT = Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 16);
    private static final int PAGE_BYTES = 8192;
    /** 8 KiB << 8 = 2 MiB: what the allocator takes from the system at a time. */
    private static final int CHUNK_ORDER = 8;
    /** Small buffers of each size that an event loop keeps for itself. */
    private static final int CACHED_BUFFERS_PER_SIZE = 8;
    private static final int MIN_READ_BYTES = 8 << 10;
    /** A chunk's checksums and description travel in a trailer. */
    private static final int MAX_HEADER_BYTES = 16 << 10;
    /** How long a caller may take to finish sending and read its response. A node closes its side at once. */
    private static final int LINGER_SECONDS = 30;
    private static final ByteBufAllocator BUFFERS = new PooledByteBufAllocator(true, 1, EVENT_LOOP_COUNT, PAGE_BYTES,
            CHUNK_ORDER,
            CACHED_BUFFERS_PER_SIZE, 0, false);

    static {
        if (!OpenSsl.isAvailable()) {
            LoggerFactory.getLogger(Transport.class).info(
                    "BoringSSL did not load, so traffic between nodes uses the JDK's slower TLS: {}",
                    String.valueOf(OpenSsl.unavailabilityCause()));
        }
    }

    private Transport() {}

    static EventLoopGroup newEventLoops(String name) {
        return new MultiThreadIoEventLoopGroup(EVENT_LOOP_COUNT, new DefaultThreadFactory(name, true),
                Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    }

    static Class<? extends ServerChannel> serverChannel() {
        return Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    static Class<? extends Channel> clientChannel() {
        return Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    static SslContext tls(SslContextBuilder builder) throws SSLException {
        // A node is identified by the id in its certificate, not by its host name.
        return builder.sslProvider(OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK).protocols("TLSv1.3")
                .endpointIdentificationAlgorithm(null).build();
    }

    /** Prepares a new channel, which reads only on demand. */
    static SslHandler addTlsHandler(Channel channel, SslContext tls) {
        channel.config().setAutoRead(false).setAllocator(BUFFERS)
                .setRecvByteBufAllocator(new AdaptiveRecvByteBufAllocator(MIN_READ_BYTES, MIN_READ_BYTES, WINDOW_BYTES))
                .setOption(ChannelOption.TCP_NODELAY, true);
        SslHandler handler = tls.newHandler(BUFFERS);
        // Encrypts each buffer as it is. Joining a block with its HTTP framing would copy it, twice if the buffer has
        // to grow.
        handler.setWrapDataSize(0);
        // Each end sets its own limit. With Netty's ten seconds, a server would hang up on a caller that is still
        // waiting.
        handler.setHandshakeTimeoutMillis(0);
        channel.pipeline().addLast(handler);
        return handler;
    }

    /**
     * Closes in stages (RFC 9112, section 9.6): ends the output, and reads until the peer closes. Closing with unread
     * input would reset the connection, and the peer could lose the last response.
     */
    static void linger(Channel channel) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls == null || !(channel instanceof DuplexChannel socket)) {
            var _ = channel.close();
            return;
        }
        var _ = tls.closeOutbound().addListener(_ -> {
            var _ = socket.shutdownOutput();
        });
        Future<?> timeout = channel.eventLoop().schedule(() -> {
            var _ = channel.close();
        }, LINGER_SECONDS, TimeUnit.SECONDS);
        var _ = channel.closeFuture().addListener(_ -> timeout.cancel(false));
        channel.read();
    }

    static HttpDecoderConfig decoderConfig() {
        return new HttpDecoderConfig().setMaxHeaderSize(MAX_HEADER_BYTES).setMaxChunkSize(2 * WINDOW_BYTES);
    }
}
