package io.spillway.cloud.b2;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

import com.backblaze.b2.client.contentSources.B2Headers;
import com.backblaze.b2.client.webApiHttpClient.HttpClientFactory;
import io.spillway.cloud.api.network.Network;
import io.spillway.cloud.api.network.Route;
import io.spillway.line.Lane;
import io.spillway.line.timeout.StallWatch;
import org.apache.http.HttpEntityEnclosingRequest;
import org.apache.http.HttpHost;
import org.apache.http.HttpRequest;
import org.apache.http.auth.AuthScope;
import org.apache.http.auth.UsernamePasswordCredentials;
import org.apache.http.client.config.RequestConfig;
import org.apache.http.client.methods.CloseableHttpResponse;
import org.apache.http.client.methods.HttpRequestBase;
import org.apache.http.config.Registry;
import org.apache.http.config.RegistryBuilder;
import org.apache.http.conn.ClientConnectionManager;
import org.apache.http.conn.socket.ConnectionSocketFactory;
import org.apache.http.conn.socket.PlainConnectionSocketFactory;
import org.apache.http.conn.ssl.SSLConnectionSocketFactory;
import org.apache.http.entity.HttpEntityWrapper;
import org.apache.http.impl.client.BasicCredentialsProvider;
import org.apache.http.impl.client.CloseableHttpClient;
import org.apache.http.impl.client.HttpClientBuilder;
import org.apache.http.impl.client.HttpClients;
import org.apache.http.impl.conn.PoolingHttpClientConnectionManager;
import org.apache.http.params.HttpParams;
import org.apache.http.protocol.HttpContext;

/**
 * Replaces the SDK's HTTP client, which retries outside the retry policy, ignores the configured timeouts on downloads,
 * and never ends a stalled upload.
 */
final class BoundedHttp implements HttpClientFactory {
    /** B2 closes a connection that is idle for four seconds, and an upload that meets this has an unknown outcome. */
    private static final long IDLE_SECONDS = 3;

    private final CloseableHttpClient client;
    private final TimeLimitedClient timeLimitedClient;

    /** Plain HTTP only where a target asks for it by its address. */
    enum Scheme {
        HTTPS, HTTP_TOO
    }

    BoundedHttp(B2Settings.Limits limits, Scheme scheme, Network network) {
        RegistryBuilder<ConnectionSocketFactory> factories = RegistryBuilder.create();
        factories.register("https", tls(network));
        // The connection to a proxy is plain; TLS goes through its tunnel.
        if (scheme == Scheme.HTTP_TOO || network.route() instanceof Route.Proxied) {
            factories.register("http", PlainConnectionSocketFactory.getSocketFactory());
        }
        Registry<ConnectionSocketFactory> registry = factories.build();
        PoolingHttpClientConnectionManager connections = new PoolingHttpClientConnectionManager(registry);
        connections.setMaxTotal(limits.connections());
        connections.setDefaultMaxPerRoute(limits.connections());
        this.client = routed(network.route()).setConnectionManager(connections).disableAutomaticRetries()
                .setKeepAliveStrategy((_, _) -> TimeUnit.SECONDS.toMillis(IDLE_SECONDS))
                .disableRedirectHandling().disableCookieManagement().disableAuthCaching().evictExpiredConnections()
                .evictIdleConnections(IDLE_SECONDS, TimeUnit.SECONDS).build();
        this.timeLimitedClient = new TimeLimitedClient(client, limits, scheme);
    }

    private static SSLConnectionSocketFactory tls(Network network) {
        return network.addsAuthorities()
                ? new SSLConnectionSocketFactory(network.tls())
                : SSLConnectionSocketFactory.getSocketFactory();
    }

    private static HttpClientBuilder routed(Route route) {
        HttpClientBuilder builder = HttpClients.custom();
        if (route instanceof Route.Proxied proxy) {
            BasicCredentialsProvider logins = new BasicCredentialsProvider();
            proxy.login().ifPresent(login -> logins.setCredentials(new AuthScope(proxy.host(), proxy.port()),
                    new UsernamePasswordCredentials(login.user(), login.password())));
            builder.setProxy(new HttpHost(proxy.host(), proxy.port())).setDefaultCredentialsProvider(logins);
        }
        return builder;
    }

    /** Returns the shared client. The SDK calls this for every request. */
    @Override
    public CloseableHttpClient create() {
        return timeLimitedClient;
    }

    @Override
    public void close() {
        try {
            client.close();
        } catch (IOException e) {
            throw new UncheckedIOException("the HTTP client of a B2 target cannot be closed", e);
        }
    }

    /** Sets the limits of every request, whatever the SDK has set, and watches its body on the way out. */
    private static final class TimeLimitedClient extends CloseableHttpClient {
        private final CloseableHttpClient client;
        private final RequestConfig limits;
        private final Duration idleTimeout;
        private final Scheme scheme;

        private TimeLimitedClient(CloseableHttpClient client, B2Settings.Limits limits, Scheme scheme) {
            this.scheme = scheme;
            this.client = client;
            this.idleTimeout = limits.idleTimeout();
            // Paths must not be normalised, since they may contain double slashes, and bodies must arrive as stored.
            this.limits = RequestConfig.custom().setConnectTimeout(millis(limits.connectTimeout()))
                    .setConnectionRequestTimeout(millis(limits.idleTimeout()))
                    .setSocketTimeout(millis(limits.idleTimeout()))
                    .setNormalizeUri(false).setContentCompressionEnabled(false).build();
        }

        private static int millis(Duration limit) {
            return Math.toIntExact(limit.toMillis());
        }

        @Override
        protected CloseableHttpResponse doExecute(HttpHost host, HttpRequest request, HttpContext context)
                throws IOException {
            if (!(request instanceof HttpRequestBase bounded)) {
                throw new IllegalArgumentException("a request of another kind than the SDK makes: " + request);
            }
            if (scheme == Scheme.HTTPS && !"https".equalsIgnoreCase(host.getSchemeName())) {
                throw new IOException("the service named an address without TLS: " + host);
            }
            bounded.setConfig(limits);
            if (bounded instanceof HttpEntityEnclosingRequest sending && sending.getEntity() != null) {
                // A part is the only upload that B2 can take twice without keeping both.
                try (StallWatch watch = new StallWatch(bounded::abort, idleTimeout,
                        Lane.currentSlot().filter(_ -> bounded.containsHeader(B2Headers.PART_NUMBER)))) {
                    sending.setEntity(new HttpEntityWrapper(sending.getEntity()) {
                        @Override
                        public void writeTo(OutputStream out) throws IOException {
                            super.writeTo(watch.wrap(out));
                        }
                    });
                    return client.execute(host, bounded, context);
                }
            }
            return client.execute(host, bounded, context);
        }

        @Override
        public void close() {
            // The factory closes what it has made.
        }

        @Deprecated
        @Override
        public HttpParams getParams() {
            throw new UnsupportedOperationException("not asked for since HttpClient 4.3");
        }

        @Deprecated
        @Override
        public ClientConnectionManager getConnectionManager() {
            throw new UnsupportedOperationException("not asked for since HttpClient 4.3");
        }
    }
}
