package io.spillway.appliance.admin;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection in stages after its last response (RFC 9112, section 9.6): ends the output, and discards input
 * until the client closes. Micronaut closes at once, which resets the connection if the request is still arriving, so
 * that the client can lose the response. A second close, as for an eviction, takes effect immediately.
 */
final class LingeringClose extends ChannelDuplexHandler {
    private final Duration timeout;
    private boolean isLastResponse;
    private @Nullable ChannelFuture lastWrite;
    private boolean isLingering;

    /** @param timeout for the client to close its side */
    LingeringClose(Duration timeout) {
        this.timeout = timeout;
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (message instanceof HttpResponse response) {
            isLastResponse = !HttpUtil.isKeepAlive(response);
        }
        if (isLastResponse && message instanceof LastHttpContent) {
            lastWrite = ctx.write(message, promise.unvoid());
        } else {
            var _ = ctx.write(message, promise);
        }
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        if (isLingering || lastWrite == null || !lastWrite.isSuccess()
                || !(ctx.channel() instanceof DuplexChannel socket)) {
            var _ = ctx.close(promise);
            return;
        }
        isLingering = true;
        SslHandler tls = ctx.pipeline().get(SslHandler.class);
        ChannelFuture flushed = tls == null ? ctx.newSucceededFuture() : tls.closeOutbound();
        var _ = flushed.addListener(_ -> {
            var _ = socket.shutdownOutput();
        });
        Future<?> deadline = ctx.executor().schedule(() -> {
            var _ = ctx.close();
        }, timeout.toMillis(), TimeUnit.MILLISECONDS);
        var _ = socket.closeFuture().addListener(_ -> {
            deadline.cancel(false);
            promise.trySuccess();
        });
        ctx.read();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (isLingering) {
            ReferenceCountUtil.release(message);
        } else {
            ctx.fireChannelRead(message);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (isLingering) {
            ctx.read();
        }
        ctx.fireChannelReadComplete();
    }
}
