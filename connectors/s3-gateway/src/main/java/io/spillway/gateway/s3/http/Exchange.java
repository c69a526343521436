package io.spillway.gateway.s3.http;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.ssl.SslHandler;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.request.Headers;
import io.spillway.gateway.s3.request.RequestHead;

/**
 * A request and its connection, as seen by the virtual thread that serves it.
 *
 * @param closing whether the gateway is shutting down, so that the connection closes after the response
 */
record Exchange(Channel channel, OpenConnections.Connection connection, HttpRequest request, IncomingBody body,
        Closing closing) {
    /** An unread body up to this size is discarded to keep the connection; beyond it, reconnecting is cheaper. */
    private static final long MAX_DISCARDED_BYTES = 64 << 10;

    interface Closing {
        boolean isClosing();
    }

    boolean isHead() {
        return request.method().name().equals("HEAD");
    }

    /** Returns whether the connection can be reused after this response. */
    boolean keepsAlive() {
        return HttpUtil.isKeepAlive(request) && request.decoderResult().isSuccess() && !closing.isClosing()
                && !body.isContinueExpected()
                && (body.isEnded() || announcedLength().orElse(Long.MAX_VALUE) <= MAX_DISCARDED_BYTES);
    }

    Optional<Long> announcedLength() {
        if (HttpUtil.isTransferEncodingChunked(request)) {
            return Optional.empty();
        }
        return Optional.of(HttpUtil.getContentLength(request, 0L));
    }

    void requireWellFormedHttp() throws S3Exception {
        if (request.decoderResult().isSuccess()) {
            return;
        }
        throw switch (request.decoderResult().cause()) {
            case TooLongHttpLineException _,TooLongHttpHeaderException _ -> new S3Exception(
                    S3ErrorCode.REQUEST_HEADER_SECTION_TOO_LARGE,
                    "Your request header and query parameters exceed the maximum allowed size.")
                    .withDetail("MaxSizeAllowed", Integer.toString(GatewayLimits.MAX_HEADER_BYTES));
            case Throwable malformed -> new S3Exception(S3ErrorCode.BAD_REQUEST,
                    "An error occurred when parsing the HTTP request: " + malformed.getMessage());
        };
    }

    RequestHead parseRequestHead(String target) throws S3Exception {
        List<Map.Entry<String, String>> entries = new ArrayList<>(request.headers().size());
        request.headers().forEach(entries::add);
        return RequestHead.parse(request.method().name(), target,
                new Headers(entries, Optional.ofNullable(channel.pipeline().get(SslHandler.class))
                        .map(tls -> tls.engine().getSession().getProtocol().replace("TLSv", ""))));
    }
}
