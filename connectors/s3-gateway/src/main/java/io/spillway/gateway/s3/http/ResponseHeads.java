package io.spillway.gateway.s3.http;

import java.time.Clock;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.gateway.s3.date.HttpDates;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.xml.XmlOutput;

/** Builds response heads, with the headers common to all responses. */
final class ResponseHeads {
    /** S3 identifies the host here; a fixed value hides which node responded. */
    private static final String HOST_ID = "spillway";

    /** The Date header of the latest second. */
    private static volatile Map.Entry<Long, String> lastDate = Map.entry(Long.MIN_VALUE, "");

    private final PeerSiteHandler site;
    private final Clock clock;
    private final NamespaceName namespace;
    private final Optional<Frontend> frontend;
    private final Map<String, String> extraHeaders;

    ResponseHeads(PeerSiteHandler site, Clock clock, Map<String, String> extraHeaders) {
        this(site, clock, extraHeaders, Optional.empty(), NamespaceName.DEFAULT);
    }

    private ResponseHeads(PeerSiteHandler site, Clock clock, Map<String, String> extraHeaders,
            Optional<Frontend> frontend,
            NamespaceName namespace) {
        this.namespace = namespace;
        this.frontend = frontend;
        this.extraHeaders = extraHeaders;
        this.site = site;
        this.clock = clock;
    }

    /** Returns heads that also carry these headers, on success and on failure. */
    ResponseHeads withExtraHeaders(Map<String, String> headers) {
        return headers.isEmpty() ? this : new ResponseHeads(site, clock, headers);
    }

    ResponseHeads of(Frontend other) {
        return new ResponseHeads(site, clock, extraHeaders, Optional.of(other), namespace);
    }

    ResponseHeads inNamespace(NamespaceName other) {
        return other.equals(namespace) ? this : new ResponseHeads(site, clock, extraHeaders, frontend, other);
    }

    private String date() {
        Instant now = clock.instant();
        Map.Entry<Long, String> date = lastDate;
        if (date.getKey() != now.getEpochSecond()) {
            date = Map.entry(now.getEpochSecond(), HttpDates.formatForHeader(now));
            lastDate = date;
        }
        return date.getValue();
    }

    HttpResponse buildHead(S3Response response, String requestId, boolean keepAlive) {
        HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1,
                HttpResponseStatus.valueOf(response.status()));
        if (frontend.isPresent()) {
            frontend.get().commonHeaders(requestId).forEach(head.headers()::set);
        } else {
            head.headers().set("x-amz-request-id", requestId).set("x-amz-id-2", HOST_ID);
        }
        head.headers()
                .set(HttpHeaderNames.DATE, date()).set(HttpHeaderNames.SERVER, "Spillway");
        extraHeaders.forEach(head.headers()::set);
        site.replicatedUpTo(namespace).ifPresent(time -> head.headers().set("x-spillway-as-of", time));
        for (Map.Entry<String, String> header : response.headers().entrySet()) {
            head.headers().set(header.getKey(), header.getValue());
        }
        switch (response.body()) {
            case S3Response.Xml xml -> head.headers()
                    .set(HttpHeaderNames.CONTENT_TYPE,
                            response.headers().getOrDefault("content-type", "application/xml"))
                    .set(HttpHeaderNames.CONTENT_LENGTH, xml.document().length);
            case S3Response.Sealed sealed -> head.headers()
                    .set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_OCTET_STREAM)
                    .set(HttpHeaderNames.CONTENT_LENGTH, sealed.message().length);
            case S3Response.Content content -> head.headers().set(HttpHeaderNames.CONTENT_LENGTH, content.length());
            case S3Response.LengthOnly only -> head.headers().set(HttpHeaderNames.CONTENT_LENGTH, only.length());
            case S3Response.Empty _ -> {
                // 204 and 304 have no length, whatever was read.
                if (response.status() != 204 && response.status() != 304) {
                    head.headers().set(HttpHeaderNames.CONTENT_LENGTH, 0);
                }
            }
        }
        head.headers().set(HttpHeaderNames.CONNECTION,
                keepAlive ? HttpHeaderValues.KEEP_ALIVE : HttpHeaderValues.CLOSE);
        return frontend.isPresent() ? forSwiftClients(head) : head;
    }

    /** Some Swift clients match header names by case, and expect a length even with 204. */
    private static HttpResponse forSwiftClients(HttpResponse head) {
        HttpResponse copy = new DefaultHttpResponse(HttpVersion.HTTP_1_1, head.status());
        for (Map.Entry<String, String> header : head.headers()) {
            char[] name = header.getKey().toCharArray();
            for (int i = 0; i < name.length; i++) {
                name[i] = i == 0 || name[i - 1] == '-' ? Character.toUpperCase(name[i]) : name[i];
            }
            copy.headers().add(new String(name), header.getValue());
        }
        if (head.status().equals(HttpResponseStatus.NO_CONTENT)) {
            copy.headers().set("Content-Length", 0);
        }

        return copy;
    }

    /** Returns the head of a chunked XML response. */
    HttpResponse ofUnknownLength(String requestId, boolean keepAlive) {
        HttpResponse head = buildHead(S3Response.of(200), requestId, keepAlive);
        head.headers().remove(HttpHeaderNames.CONTENT_LENGTH).set(HttpHeaderNames.CONTENT_TYPE, "application/xml")
                .set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
        return head;
    }

    /** Builds the error response. */
    static S3Response errorResponse(S3Exception error, String resource, String requestId) {
        if (error.code() == S3ErrorCode.NOT_MODIFIED) {
            return S3Response.of(error.code().status(), error.headers());
        }
        XmlOutput xml = XmlOutput.error().element("Code", error.code().code()).element("Message", error.text());
        error.details().forEach(xml::element);
        byte[] document = xml.element("Resource", resource).element("RequestId", requestId)
                .element("HostId", HOST_ID).bytes();
        return new S3Response(error.code().status(), error.headers(), new S3Response.Xml(document));
    }
}
