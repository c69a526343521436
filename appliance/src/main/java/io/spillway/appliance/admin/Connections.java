package io.spillway.appliance.admin;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.micronaut.context.event.BeanCreatedEvent;
import io.micronaut.context.event.BeanCreatedEventListener;
import io.micronaut.http.netty.channel.ChannelPipelineCustomizer;
import io.micronaut.http.server.netty.NettyServerCustomizer;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.util.concurrent.Future;
import jakarta.inject.Singleton;
import org.jspecify.annotations.Nullable;

/**
 * Limits connections to the admin port. At the limit, a new connection evicts another, preferring unauthenticated ones
 * from the network with the most, so that a flood cannot lock out administrators. A connection has 30 seconds to send
 * each whole request; authenticated ones may idle for longer.
 */
@Singleton
public final class Connections implements BeanCreatedEventListener<NettyServerCustomizer.Registry> {
    static final int MAX_CONNECTIONS = 256;
    /**
     * A request that meets the closing of its connection fails, so clients must close idle ones first: Java's does
     * after 30 seconds and Go's after 90. Micronaut closes all after five minutes.
     */
    private static final Duration TRUSTED_IDLE = Duration.ofSeconds(270);
    /** Extra loopback connections, for when remote administrators occupy all others. */
    private static final int LOOPBACK_RESERVE = 32;
    /** An IPv6 client controls a whole /64 network. */
    private static final int IPV6_NETWORK_BYTES = 8;

    private final AdminServer.ConnectionRules rules;
    /** Holds at most {@link #MAX_CONNECTIONS} open connections, plus those from the local machine. */
    private final Set<Connection> openConnections = new HashSet<>();

    Connections(AdminServer.ConnectionRules rules) {
        this.rules = rules;
    }

    @Override
    public NettyServerCustomizer.Registry onCreated(BeanCreatedEvent<NettyServerCustomizer.Registry> event) {
        event.getBean().register(new NettyServerCustomizer() {
            @Override
            public NettyServerCustomizer specializeForChannel(Channel channel, ChannelRole role) {
                return role == ChannelRole.CONNECTION ? new Admission(channel) : this;
            }
        });
        return event.getBean();
    }

    /** Notes whether the last request of this client showed a valid token. */
    synchronized void recordAuthentication(InetSocketAddress client, boolean token) {
        openConnections.stream().filter(each -> each.client.equals(client)).forEach(each -> each.trusted = token);
    }

    /**
     * Closes a response's body when its connection ends. Micronaut does not, if the client leaves before the response
     * begins.
     */
    public void closeWith(InetSocketAddress client, Closeable body) throws IOException {
        Optional<Connection> connection;
        synchronized (this) {
            connection = openConnections.stream().filter(each -> each.client.equals(client)).findAny();
        }
        if (connection.isPresent()) {
            var _ = connection.get().channel.closeFuture().addListener(_ -> body.close());
        } else {
            body.close();
        }
    }

    private synchronized boolean tryAdmit(Connection added) {
        if (openConnections.size() >= MAX_CONNECTIONS) {
            Optional<Connection> leaves = evictionCandidate();
            leaves.ifPresent(one -> {
                openConnections.remove(one);
                var _ = one.channel.close();
            });
            boolean here = added.client.getAddress().isLoopbackAddress();
            if (leaves.isEmpty() && !(here && openConnections.size() < MAX_CONNECTIONS + LOOPBACK_RESERVE)) {
                return false;
            }
        }
        return openConnections.add(added);
    }

    /** Returns empty if every connection is serving an authenticated request. */
    private Optional<Connection> evictionCandidate() {
        Map<ByteBuffer, Long> strangers = openConnections.stream().filter(each -> !each.trusted)
                .collect(Collectors.groupingBy(Connection::network, Collectors.counting()));
        long now = System.nanoTime();
        return openConnections.stream().filter(each -> !each.trusted || !each.busy)
                .max(Comparator.<Connection, Boolean>comparing(each -> !each.trusted)
                        .thenComparing(each -> !each.busy)
                        .thenComparingLong(each -> each.trusted ? 0 : strangers.getOrDefault(each.network(), 0L))
                        .thenComparingLong(each -> now - each.idleSince));
    }

    private synchronized void removeConnection(Connection gone) {
        openConnections.remove(gone);
    }

    /** The mutable fields are guarded by the lock of {@link Connections}. */
    private static final class Connection {
        private final Channel channel;
        private final InetSocketAddress client;
        private boolean trusted;
        /** Whether a whole request has come in and its answer has not left. */
        private boolean busy;
        private long idleSince = System.nanoTime();

        Connection(Channel channel) {
            this.channel = channel;
            this.client = (InetSocketAddress) channel.remoteAddress();
        }

        private ByteBuffer network() {
            byte[] address = client.getAddress().getAddress();
            return ByteBuffer.wrap(address, 0, Math.min(address.length, IPV6_NETWORK_BYTES));
        }
    }

    private final class Admission implements NettyServerCustomizer {
        private final Channel channel;

        Admission(Channel channel) {
            this.channel = channel;
        }

        @Override
        public void onInitialPipelineBuilt() {
            Connection connection = new Connection(channel);
            if (!tryAdmit(connection)) {
                var _ = channel.close();
                return;
            }
            var _ = channel.closeFuture().addListener(_ -> removeConnection(connection));
            channel.pipeline().replace(ChannelPipelineCustomizer.HANDLER_HTTP_SERVER_CODEC,
                    ChannelPipelineCustomizer.HANDLER_HTTP_SERVER_CODEC,
                    HeadLimits.newCodec());
            channel.pipeline().addAfter(ChannelPipelineCustomizer.HANDLER_HTTP_SERVER_CODEC, "head-limits",
                    new HeadLimits());
            channel.pipeline().addAfter(ChannelPipelineCustomizer.HANDLER_HTTP_SERVER_CODEC, "request-deadline",
                    new RequestDeadline(connection));
            channel.pipeline().addAfter(ChannelPipelineCustomizer.HANDLER_HTTP_SERVER_CODEC, "lingering-close",
                    new LingeringClose(rules.timeout()));
            rules.tls().ifPresent(tls -> channel.pipeline().addFirst("tls", new OptionalSslHandler(tls))
                    .addAfter(ChannelPipelineCustomizer.HANDLER_HTTP_SERVER_CODEC, "require-tls", new RequireTls()));
        }
    }

    /** Runs while a request is awaited or coming in, and not while it is being answered. */
    private final class RequestDeadline extends ChannelDuplexHandler {
        private final Connection connection;
        /** Counts fully received requests minus responses. A rejection may be sent before its request is complete. */
        private int pendingRequests;
        private @Nullable Future<?> deadline;

        RequestDeadline(Connection connection) {
            this.connection = connection;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            restartTimeout(ctx);
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            if (message instanceof LastHttpContent) {
                pendingRequests++;
                restartTimeout(ctx);
            }
            ctx.fireChannelRead(message);
        }

        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            boolean interim = message instanceof HttpResponse response
                    && response.status().codeClass() == HttpStatusClass.INFORMATIONAL;
            if (message instanceof LastHttpContent && !interim) {
                pendingRequests--;
                restartTimeout(ctx);
            }
            var _ = ctx.write(message, promise);
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            cancel();
            ctx.fireChannelInactive();
        }

        private void restartTimeout(ChannelHandlerContext ctx) {
            cancel();
            Duration timeout;
            synchronized (Connections.this) {
                timeout = connection.trusted && pendingRequests == 0 ? TRUSTED_IDLE : rules.timeout();
                connection.busy = pendingRequests > 0;
                connection.idleSince = System.nanoTime();
            }
            if (pendingRequests <= 0) {
                deadline = ctx.executor().schedule(() -> {
                    var _ = ctx.close();
                }, timeout.toMillis(), TimeUnit.MILLISECONDS);
            }
        }

        private void cancel() {
            if (deadline != null) {
                deadline.cancel(false);
                deadline = null;
            }
        }
    }
}
