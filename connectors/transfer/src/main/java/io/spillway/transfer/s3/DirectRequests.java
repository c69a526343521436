package io.spillway.transfer.s3;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

import io.spillway.cluster.api.object.Tags;
import io.spillway.line.Lane;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsRequest;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.utils.http.SdkHttpUtils;

/**
 * Sends the requests that every object needs straight to the SDK's HTTP client, because the SDK's pipeline costs more
 * CPU than storing a small object. Address and region are those of the SDK's last listing. Anything but a plain success
 * gives an empty result; the caller then asks the SDK, which retries and names errors.
 */
final class DirectRequests implements ExecutionInterceptor {
    private static final Pattern REGION = Pattern.compile("/\\d{8}/([^/]+)/s3/aws4_request");
    /** Matches keys with empty or dot segments, which an intermediary may normalise. */
    private static final Pattern ODD_KEY = Pattern.compile("(^|/)\\.{0,2}(/|$)");
    private static final Pattern NO_TAGS = Pattern.compile("<TagSet(/|></TagSet)></Tagging>");
    /** Far more than 50 of the longest tags. */
    private static final int MAX_TAGGING = 256 << 10;

    private final SdkHttpClient http;
    private final String accessKey;
    private final String secretKey;
    private final String token;
    private volatile @Nullable Route route;

    private volatile String server = "";

    private record Route(SdkHttpRequest bucket, String host, String path, SignatureV4 signature) {}

    /** @param token of a session; blank for none */
    DirectRequests(SdkHttpClient http, String accessKey, String secretKey, String token) {
        this.http = http;
        this.accessKey = accessKey;
        this.secretKey = secretKey;
        this.token = token;
    }

    @Override
    public void afterExecution(Context.AfterExecution context, ExecutionAttributes attributes) {
        SdkHttpRequest sent = context.httpRequest();
        Matcher region = REGION.matcher(sent.firstMatchingHeader("Authorization").orElse(""));
        if ((context.request() instanceof ListObjectsV2Request
                || context.request() instanceof ListObjectVersionsRequest)
                && region.find()) {
            try {
                route = new Route(sent.toBuilder().clearHeaders().clearQueryParameters().build(),
                        sent.firstMatchingHeader("Host").orElse(sent.host()),
                        sent.encodedPath().replaceFirst("/?$", "/"),
                        new SignatureV4(accessKey, secretKey, region.group(1)));
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("every Java has HMAC-SHA256", e);
            }
        }
    }

    @Override
    public void afterTransmission(Context.AfterTransmission context, ExecutionAttributes attributes) {
        context.httpResponse().firstMatchingHeader("Server").ifPresent(name -> server = name);
    }

    /** Returns the Server header of the last response to the SDK. */
    String server() {
        return server;
    }

    Optional<SourceHeaders> head(SourceVersion version, Map<String, String> query) {
        return send(SdkHttpMethod.HEAD, version, query, Map.of())
                .map(reply -> new SourceHeaders(reply.httpResponse()));
    }

    /** A GET on the condition of the version's ETag, with one more header. */
    Optional<ResponseInputStream<GetObjectResponse>> get(SourceVersion version, String header, String value) {
        if (version.etag().isEmpty()) {
            return Optional.empty();
        }
        return send(SdkHttpMethod.GET, version, Map.of(), Map.of(header, value, "if-match", '"' + version.etag() + '"'))
                .map(reply -> {
                    SdkHttpResponse head = reply.httpResponse();
                    GetObjectResponse.Builder response = GetObjectResponse.builder();
                    head.firstMatchingHeader("ETag").ifPresent(response::eTag);
                    head.firstMatchingHeader("Content-Range").ifPresent(response::contentRange);
                    response.sdkHttpResponse(head);
                    return new ResponseInputStream<>(response.build(),
                            reply.responseBody().orElseGet(AbortableInputStream::createEmpty), Duration.ZERO);
                });
    }

    Optional<Tags> tags(SourceVersion version) {
        return send(SdkHttpMethod.GET, version, Map.of("tagging", ""), Map.of())
                .flatMap(HttpExecuteResponse::responseBody).flatMap(body -> {
                    try {
                        return parseTags(new String(body.readNBytes(MAX_TAGGING), StandardCharsets.UTF_8));
                    } catch (IOException | XMLStreamException _) {
                        return Optional.empty();
                    } finally {
                        body.abort();
                    }
                });
    }

    private static Optional<Tags> parseTags(String document) throws XMLStreamException {
        if (NO_TAGS.matcher(document).find() && !document.contains("<Key")) {
            return Optional.of(Tags.NONE);
        }
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        XMLStreamReader xml = factory.createXMLStreamReader(new StringReader(document));
        xml.nextTag();
        xml.require(XMLStreamReader.START_ELEMENT, null, "Tagging");
        xml.nextTag();
        xml.require(XMLStreamReader.START_ELEMENT, null, "TagSet");
        Map<String, String> tags = new TreeMap<>();
        while (xml.nextTag() == XMLStreamReader.START_ELEMENT) {
            tags.put(text(xml, "Key"), text(xml, "Value"));
            xml.nextTag();
            xml.require(XMLStreamReader.END_ELEMENT, null, "Tag");
        }
        return Optional.of(new Tags(tags));
    }

    private static String text(XMLStreamReader xml, String element) throws XMLStreamException {
        xml.nextTag();
        xml.require(XMLStreamReader.START_ELEMENT, null, element);
        return xml.getElementText();
    }

    private Optional<HttpExecuteResponse> send(SdkHttpMethod method, SourceVersion version,
            Map<String, String> parameters,
            Map<String, String> ownHeaders) {
        Route known = route;
        if (known == null || ODD_KEY.matcher(version.key()).find()) {
            return Optional.empty();
        }
        String path = known.path + SdkHttpUtils.urlEncodeIgnoreSlashes(version.key());
        SdkHttpRequest.Builder request = known.bucket.toBuilder().method(method).encodedPath(path);
        SortedMap<String, String> query = new TreeMap<>(parameters);
        version.id().ifPresent(id -> query.put("versionId", id));
        List<String> canonical = new ArrayList<>();
        query.forEach((name, value) -> {
            request.putRawQueryParameter(name, value.isEmpty() ? null : value);
            canonical.add(name + "=" + SdkHttpUtils.urlEncode(value));
        });
        SortedMap<String, String> headers = new TreeMap<>(ownHeaders);
        headers.put("host", known.host);
        if (!token.isBlank()) {
            headers.put("x-amz-security-token", token);
        }
        request.putHeader("Authorization",
                known.signature.sign(method.name(), path, String.join("&", canonical), headers));
        headers.forEach(request::putHeader);
        try {
            HttpExecuteResponse reply = http
                    .prepareRequest(HttpExecuteRequest.builder().request(request.build()).build())
                    .call();
            int status = reply.httpResponse().statusCode();
            if (status == 200 || status == 206) {
                return Optional.of(reply);
            }
            Lane.answered(status);
            reply.responseBody().ifPresent(AbortableInputStream::abort);
            if (status != 404 && status != 412 && status != 429 && status != 503) {
                // This failure may be permanent, so only the SDK is used until the next listing.
                route = null;
            }
            return Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
