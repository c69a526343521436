package io.spillway.cloud.azure;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

import com.azure.core.http.HttpClient;
import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpHeaders;
import com.azure.core.http.HttpRequest;
import com.azure.core.http.HttpResponse;
import com.azure.core.util.BinaryData;
import com.azure.core.util.Context;
import io.spillway.cloud.api.SourceStretch;
import io.spillway.cloud.api.network.Network;
import io.spillway.cloud.api.network.Route;
import io.spillway.line.Lane;
import io.spillway.line.Line;
import io.spillway.line.timeout.StallWatch;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.auth.CredentialsProviderBuilder;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.impl.routing.DefaultRoutePlanner;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.io.entity.EntityTemplate;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
/**
 * The SDK's transport. It sends and receives object data on the caller's thread and without a buffer, so that lanes,
 * rate limits and timeouts work as they do for the other clouds.
 */
final class AzureHttp implements HttpClient, AutoCloseable {
    /** This request context key holds the {@link SourceStretch} that is the request body. */
    static final String UPLOAD = "spillway.upload";
    /** This request context key indicates that the caller reads and closes a successful response. */
    static final String DOWNLOAD = "spillway.download";

    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);
    /** A list of 50,000 blocks, the longest answer, has 5 MB. */
    private static final int MAX_RESPONSE_BYTES = 16 << 20;
    private static final int BUFFER_BYTES = 64 << 10;
    private static final String PROXY = "spillway.proxy";

    private final Function<URI, Network> network;
    private final CloseableHttpClient client;

    AzureHttp(URI service, Function<URI, Network> network) {
        this.network = network;
        var pool = PoolingHttpClientConnectionManagerBuilder.create()
                .setTlsSocketStrategy(new DefaultClientTlsStrategy(network.apply(service).tls()))
                .setMaxConnTotal(Line.CONNECTIONS).setMaxConnPerRoute(Line.CONNECTIONS)
                .setDefaultConnectionConfig(ConnectionConfig.custom().setConnectTimeout(Timeout.ofSeconds(5))
                        .setSocketTimeout(Timeout.of(IDLE_TIMEOUT)).build());
        client = HttpClients.custom().setConnectionManager(pool.build()).setRoutePlanner(new DefaultRoutePlanner(null) {
            @Override
            protected @Nullable HttpHost determineProxy(HttpHost target, HttpContext context) {
                return (HttpHost) context.getAttribute(PROXY);
            }
        }).setDefaultRequestConfig(RequestConfig.custom().setConnectionRequestTimeout(Timeout.of(IDLE_TIMEOUT))
                .setResponseTimeout(Timeout.of(IDLE_TIMEOUT))
                // Azure's load balancers drop an idle connection in silence after four minutes.
                .setConnectionKeepAlive(TimeValue.ofMinutes(1)).setProtocolUpgradeEnabled(false).build())
                .disableAutomaticRetries().disableRedirectHandling().disableContentCompression()
                .disableCookieManagement().setUserAgent("Spillway").build();
    }

    @Override
    public Mono<HttpResponse> send(HttpRequest request) {
        return Mono.fromCallable(() -> sendSync(request, Context.NONE)).subscribeOn(Schedulers.boundedElastic());
    }

    @Override
    public HttpResponse sendSync(HttpRequest request, Context context) {
        URI uri = URI.create(request.getUrl().toString());
        var sent = new HttpUriRequestBase(request.getHttpMethod().name(), uri);
        request.getHeaders().forEach(header -> sent.setHeader(header.getName(), header.getValue()));
        sent.removeHeaders("Content-Length");
        Optional<SourceStretch> upload = context.getData(UPLOAD).map(SourceStretch.class::cast);
        BinaryData body = request.getBodyAsBinaryData();
        try (var watch = new StallWatch(sent::cancel, IDLE_TIMEOUT,
                Lane.currentSlot().filter(_ -> upload.isPresent()))) {
            if (upload.isPresent()) {
                // The source has failed in an earlier attempt.
                upload.get().rethrow();
                sent.setEntity(new EntityTemplate(upload.get().length(), null, null,
                        out -> copy(upload.get(), watch.wrap(out))));
            } else if (body != null) {
                byte[] bytes = body.toBytes();
                sent.setEntity(new EntityTemplate(bytes.length, null, null, out -> watch.wrap(out).write(bytes)));
            }
            ClassicHttpResponse answer = client.executeOpen(null, sent, route(uri));
            Lane.answered(answer.getCode());
            HttpEntity entity = answer.getEntity();
            InputStream in = entity == null ? InputStream.nullInputStream() : entity.getContent();
            if (answer.getCode() < 300 && context.getData(DOWNLOAD).isPresent()) {
                return new ApacheResponse(request, answer, BinaryData.fromStream(in), sent::cancel);
            }
            byte[] bytes = in.readNBytes(MAX_RESPONSE_BYTES);
            if (in.read() >= 0) {
                throw new IOException("the answer is longer than any of Azure's");
            }
            answer.close();
            return new ApacheResponse(request, answer, BinaryData.fromBytes(bytes), () -> {});
        } catch (IOException | IllegalStateException e) {
            boolean stalled = !sent.cancel();
            throw new UncheckedIOException(stalled
                    ? new SocketTimeoutException("the service has stopped taking the bytes")
                    : e instanceof IOException cause ? cause : new IOException(e.getMessage(), e));
        }
    }

    private static void copy(SourceStretch source, OutputStream out) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        try (InputStream in = source.open()) {
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                out.write(buffer, 0, read);
            }
        }
    }

    private HttpClientContext route(URI uri) {
        HttpClientContext context = HttpClientContext.create();
        if (network.apply(uri).route() instanceof Route.Proxied proxy) {
            HttpHost host = new HttpHost(proxy.host(), proxy.port());
            context.setAttribute(PROXY, host);
            proxy.login().ifPresent(login -> context.setCredentialsProvider(
                    CredentialsProviderBuilder.create().add(host, login.user(), login.password().toCharArray())
                            .build()));
        }
        return context;
    }

    @Override
    public void close() {
        client.close(CloseMode.IMMEDIATE);
    }

    private static final class ApacheResponse extends HttpResponse {
        private final int status;
        private final HttpHeaders headers = new HttpHeaders();
        private final BinaryData body;
        private final Runnable abort;

        ApacheResponse(HttpRequest request, ClassicHttpResponse answer, BinaryData body, Runnable abort) {
            super(request);
            this.status = answer.getCode();
            this.body = body;
            this.abort = abort;
            for (Header header : answer.getHeaders()) {
                headers.add(HttpHeaderName.fromString(header.getName()), header.getValue());
            }
        }

        @Override
        public int getStatusCode() {
            return status;
        }

        @Override
        @SuppressWarnings("deprecation") // abstract in the SDK
        public @Nullable String getHeaderValue(String name) {
            return headers.getValue(HttpHeaderName.fromString(name));
        }

        @Override
        public HttpHeaders getHeaders() {
            return headers;
        }

        @Override
        public BinaryData getBodyAsBinaryData() {
            return body;
        }

        @Override
        public Flux<ByteBuffer> getBody() {
            return getBodyAsByteArray().map(ByteBuffer::wrap).flux();
        }

        @Override
        public Mono<byte[]> getBodyAsByteArray() {
            return Mono.fromSupplier(body::toBytes).filter(bytes -> bytes.length > 0);
        }

        @Override
        public Mono<String> getBodyAsString() {
            return getBodyAsString(StandardCharsets.UTF_8);
        }

        @Override
        public Mono<String> getBodyAsString(Charset charset) {
            return getBodyAsByteArray().map(bytes -> new String(bytes, charset));
        }

        /** Gives up the connection, unless the body was read to its end. */
        @Override
        public void close() {
            abort.run();
        }
    }
}
