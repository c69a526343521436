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
import io.spillway.cluster.api.access.Client;
import io.spillway.gateway.s3.access.RelayedClient;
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

    /** Returns the original sender, if the request has come through a trusted proxy or the admin API. */
    Client findClient(TrustedProxies proxies) {
        return Optional.ofNullable(request.headers().get(RelayedClient.HEADER))
                .flatMap(value -> RelayedClient.of(new Headers(List.of(Map.entry(RelayedClient.HEADER, value)))))
                .map(relayed -> new Client(relayed.address(), relayed.secure()))
                .orElseGet(() -> proxies.resolve(peer(), request.headers()::getAll));
    }

    private Client peer() {
        return new Client(connection.client().getAddress(), channel.pipeline().get(SslHandler.class) != null);
    }

    RequestHead parseRequestHead(String target, Client client) throws S3Exception {
        List<Map.Entry<String, String>> entries = new ArrayList<>(request.headers().size());
        request.headers().forEach(entries::add);
        return RequestHead.parse(request.method().name(), target, new Headers(entries, tlsVersionOf(client)));
    }

    /** The version of a client that is not the peer is unknown, and taken to be the oldest that any port accepts. */
    private Optional<String> tlsVersionOf(Client client) {
        if (!client.secure()) {
            return Optional.empty();
        }
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        return Optional.of(tls != null && client.equals(peer()) && !request.headers().contains(RelayedClient.HEADER)
                ? tls.engine().getSession().getProtocol().replace("TLSv", "")
                : "1.2");
    }
}
