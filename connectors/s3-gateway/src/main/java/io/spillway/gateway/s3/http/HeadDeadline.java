package io.spillway.gateway.s3.http;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.ScheduledFuture;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection that is idle too long or sends a request head too slowly. It precedes the decoder, to see the
 * head's first byte.
 */
final class HeadDeadline extends ChannelInboundHandlerAdapter {
    private final GatewayLimits limits;
    private State state = State.BUSY;
    private @Nullable ScheduledFuture<?> timer;

    private enum State {
        /** The connection is between requests. */
        IDLE,
        /** Part of a request head has arrived. */
        HEAD,
        /** A request is in progress, and its own timeouts apply. */
        BUSY
    }

    HeadDeadline(GatewayLimits limits) {
        this.limits = limits;
    }

    void awaitRequest(ChannelHandlerContext ctx) {
        state = State.IDLE;
        schedule(ctx, limits.timeouts().idle());
    }

    void onHeadReceived() {
        state = State.BUSY;
        cancel();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object msg) {
        if (state == State.IDLE) {
            state = State.HEAD;
            schedule(ctx, limits.timeouts().head());
        }
        ctx.fireChannelRead(msg);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        cancel();
        ctx.fireChannelInactive();
    }

    private void schedule(ChannelHandlerContext ctx, Duration delay) {
        cancel();
        timer = ctx.executor().schedule(() -> {
            var _ = ctx.close();
        }, delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void cancel() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }
}
