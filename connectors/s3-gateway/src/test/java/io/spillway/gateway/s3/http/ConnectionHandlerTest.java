package io.spillway.gateway.s3.http;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** How long a connection stays open after the gateway has refused a large request without reading its body. */
class ConnectionHandlerTest {
    private final EmbeddedChannel channel = new EmbeddedChannel() {
        @Override
        protected SocketAddress remoteAddress0() {
            return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        }
    };
    private final HeadDeadline deadline = new HeadDeadline(GatewayLimits.DEFAULT);
    private final ConnectionHandler handler = new ConnectionHandler(new OpenConnections.Connection(channel), deadline,
            new ReceiveBuffers(), Exchange::keepsAlive, Runnable::run, GatewayLimits.DEFAULT, () -> false);

    @BeforeEach
    void refuseALargeRequest() {
        channel.freezeTime();
        channel.pipeline().addLast(deadline, handler).fireChannelActive();
        HttpRequest request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.PUT, "/bucket/key");
        HttpUtil.setContentLength(request, 100 << 20);
        channel.writeInbound(request);
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    /** Many clients read the response only after they have sent the whole body, and a reset would hide it. */
    @Test
    void theClientHasHalfAMinuteToFinishSending() {
        assertThat(isOpenAfter(29)).isTrue();
        assertThat(isOpenAfter(1)).isFalse();
    }

    @Test
    void aShutdownWaitsForTwoSecondsOnly() {
        handler.closeIfIdle(channel.pipeline().context(handler));

        assertThat(isOpenAfter(1)).isTrue();
        assertThat(isOpenAfter(1)).isFalse();
    }

    private boolean isOpenAfter(int seconds) {
        channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
        channel.runPendingTasks();
        return channel.isOpen();
    }
}
