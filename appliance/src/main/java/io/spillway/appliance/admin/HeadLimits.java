package io.spillway.appliance.admin;

import java.nio.charset.StandardCharsets;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.ReferenceCountUtil;
import io.spillway.gateway.s3.http.BoundedHeaders;

/** Limits the request line and headers on the admin port, and tells a client which limit it has exceeded. */
final class HeadLimits extends ChannelInboundHandlerAdapter {
    /** Sign-on proxies add whole tokens as cookies and headers, and a Kerberos ticket alone can take 48 KB. */
    private static final int MAX_HEADER_KIB = 64;
    /** A query may have two percent-encoded object keys, or a provider's authorization code. */
    private static final int MAX_LINE_KIB = 16;

    /** Replaces Micronaut's codec, which cannot be told to bound the number of header lines. */
    static HttpServerCodec newCodec() {
        return new HttpServerCodec(new HttpDecoderConfig().setMaxHeaderSize(MAX_HEADER_KIB << 10)
                .setMaxInitialLineLength(MAX_LINE_KIB << 10).setHeadersFactory(BoundedHeaders.FACTORY)
                .setTrailersFactory(BoundedHeaders.FACTORY));
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (!(message instanceof HttpRequest request
                && request.decoderResult().cause() instanceof TooLongFrameException cause)) {
            ctx.fireChannelRead(message);
            return;
        }
        ReferenceCountUtil.release(message);
        if (cause instanceof TooLongHttpLineException) {
            refuse(ctx, HttpResponseStatus.REQUEST_URI_TOO_LONG,
                    "the request line exceeds " + MAX_LINE_KIB + " KiB; shorten the URL");
        } else {
            refuse(ctx, HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE,
                    "the request's headers exceed " + MAX_HEADER_KIB + " KiB or " + BoundedHeaders.MAX_HEADER_LINES
                            + " lines; delete the browser's cookies for this site, or have the proxy send fewer");
        }
    }

    private static void refuse(ChannelHandlerContext ctx, HttpResponseStatus status, String why) {
        var response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status,
                Unpooled.copiedBuffer("{\"error\":\"" + why + "\"}", StandardCharsets.US_ASCII));
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, "application/json")
                .setInt(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes())
                .set(HttpHeaderNames.CONNECTION, "close");
        var _ = ctx.writeAndFlush(response).addListener(_ -> {
            var _ = ctx.close();
        });
    }
}
