package io.spillway.appliance.admin;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;

/**
 * Refuses plain HTTP on a port with TLS, before any route sees it. Health checks pass, since they carry no secret and
 * load balancers would otherwise drop the node. There is no redirect, which would hide that a client sends its token
 * unencrypted.
 */
final class RequireTls extends ChannelInboundHandlerAdapter {
    private static final Pattern HEALTH_CHECK = Pattern.compile("(GET|HEAD) /health/(live|ready|primary)/?(\\?.*)?");
    private static final String REFUSAL = """
            {"error":"this port requires TLS; use https://, or set admin.tls.enabled to no behind a proxy"}""";

    private boolean refused;

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (!refused && message instanceof HttpRequest request && ctx.pipeline().get(SslHandler.class) == null
                && !HEALTH_CHECK.matcher(request.method() + " " + request.uri()).matches()) {
            refused = true;
            refuse(ctx);
        }
        if (!refused) {
            ctx.fireChannelRead(message);
            return;
        }
        ReferenceCountUtil.release(message);
        // Closing before the whole request is read would reset the connection, and the client would miss the answer.
        if (message instanceof LastHttpContent) {
            var _ = ctx.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        } else {
            ctx.read();
        }
    }

    private static void refuse(ChannelHandlerContext ctx) {
        var response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.BAD_REQUEST,
                Unpooled.copiedBuffer(REFUSAL, StandardCharsets.US_ASCII));
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, "application/json")
                .setInt(HttpHeaderNames.CONTENT_LENGTH, REFUSAL.length()).set(HttpHeaderNames.CONNECTION, "close");
        var _ = ctx.writeAndFlush(response);
    }
}
