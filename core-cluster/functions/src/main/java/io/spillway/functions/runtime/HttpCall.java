package io.spillway.functions.runtime;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.spillway.cluster.api.access.InternalAddresses;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.functions.sandbox.Guest;
import org.apache.hc.client5.http.DnsResolver;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.auth.SystemDefaultCredentialsProvider;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.ManagedHttpClientConnectionFactory;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.impl.routing.SystemDefaultRoutePlanner;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.util.Timeout;

/** One HTTP request of a function, on its own connection, so that tenants share no state. */
final class HttpCall {
    static final int MAX_BODY = 1 << 20;
    private static final Set<String> METHODS = Set.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE");
    /** These could address another site behind the allowed host, or frame a second request. */
    private static final Set<String> RESERVED = Set.of("host", "content-length", "transfer-encoding", "connection",
            "upgrade", "expect");

    private final Run run;
    private final List<String> allowed;
    private final URI url;
    private final HttpUriRequestBase request;

    /** The operator or the deployment does not allow the host. */
    static final class Forbidden extends UnknownHostException {
        Forbidden(String message) {
            super(message);
        }
    }

    HttpCall(Run run, List<String> allowed, Form args) {
        this.run = run;
        this.allowed = allowed;
        url = URI.create(args.require("url"));
        String method = args.get("method", "GET");
        if (!String.valueOf(url.getScheme()).matches("https?") || url.getHost() == null
                || url.getRawUserInfo() != null) {
            throw new IllegalArgumentException("the URL must look like https://HOST/PATH, without credentials");
        }
        if (!METHODS.contains(method)) {
            throw new IllegalArgumentException("the method must be one of " + new TreeSet<>(METHODS));
        }
        request = new HttpUriRequestBase(method, url);
        args.group("header.").forEach((name, value) -> {
            if (RESERVED.contains(name.toLowerCase(Locale.ROOT))) {
                throw new IllegalArgumentException("the header " + name + " cannot be set");
            }
            request.setHeader(name, Form.header(name, value));
        });
    }

    /** Returns the status, and passes the response's body on. */
    int send(Guest.Span body, Consumer<byte[]> response) throws IOException {
        if (!isListed(allowed, url.getHost()) || !isListed(run.function.hosts(), url.getHost())) {
            throw new Forbidden(
                    url.getAuthority() + " is not allowed; both the operator and the deployment must list it");
        }
        if (body.length() > MAX_BODY) {
            throw new IllegalArgumentException("a request has at most " + new DataSize(MAX_BODY));
        }
        run.chargeOutput(body.length());
        if (run.invocation.dryRun()) {
            run.effects.add("http " + request.getMethod() + " " + url.getAuthority() + url.getRawPath());
            return HttpURLConnection.HTTP_NO_CONTENT;
        }
        if (body.length() > 0) {
            request.setEntity(new ByteArrayEntity(body.get(0, MAX_BODY), null));
        }
        // The client's timeouts apply to each read, and a server may trickle.
        var late = new CompletableFuture<Boolean>().completeOnTimeout(true, run.remaining().toNanos(),
                TimeUnit.NANOSECONDS);
        var _ = late.thenRunAsync(request::cancel, Thread::startVirtualThread);
        CloseableHttpClient client = client();
        try {
            ClassicHttpResponse answer = client.executeOpen(null, request, null);
            byte[] bytes = answer.getEntity() == null
                    ? new byte[0]
                    : answer.getEntity().getContent().readNBytes(MAX_BODY + 1);
            if (bytes.length > MAX_BODY) {
                throw new IOException("the response is larger than " + new DataSize(MAX_BODY));
            }
            response.accept(bytes);
            return answer.getCode();
        } catch (IllegalStateException e) {
            throw new IOException("the request was cancelled", e);
        } finally {
            late.cancel(false);
            client.close(CloseMode.IMMEDIATE);
        }
    }

    /** An entry without a port allows only the scheme's default. */
    private boolean isListed(List<String> hosts, String host) {
        int standard = url.getScheme().equals("https") ? 443 : 80;
        int port = url.getPort() < 0 ? standard : url.getPort();
        return hosts.stream().anyMatch(entry -> entry.equalsIgnoreCase(host + ":" + port)
                || (port == standard && entry.equalsIgnoreCase(host)));
    }

    private CloseableHttpClient client() {
        Timeout timeout = Timeout.ofMilliseconds(Math.max(1, run.remaining().toMillis() + 1));
        return HttpClients.custom().setConnectionManager(PoolingHttpClientConnectionManagerBuilder.create()
                .setTlsSocketStrategy(DefaultClientTlsStrategy.createSystemDefault())
                .setDnsResolver(new Resolver())
                .setConnectionFactory(ManagedHttpClientConnectionFactory.builder()
                        .http1Config(Http1Config.custom().setMaxHeaderCount(100).setMaxLineLength(8192).build())
                        .build())
                .setDefaultConnectionConfig(
                        ConnectionConfig.custom().setConnectTimeout(timeout).setSocketTimeout(timeout).build())
                .build())
                .setRoutePlanner(new SystemDefaultRoutePlanner(ProxySelector.getDefault()))
                .setDefaultCredentialsProvider(new SystemDefaultCredentialsProvider())
                .disableRedirectHandling().disableAutomaticRetries().disableCookieManagement()
                .disableContentCompression()
                .setDefaultRequestConfig(RequestConfig.custom().setProtocolUpgradeEnabled(false).build())
                .setUserAgent("Spillway").build();
    }

    /** A name's owner decides where it points, so an internal address must itself be on the operator's list. */
    private final class Resolver implements DnsResolver {
        @Override
        public InetAddress[] resolve(String host) throws UnknownHostException {
            InetAddress[] permitted = Stream.of(InetAddress.getAllByName(host))
                    .filter(address -> !InternalAddresses.contains(address) || url.getHost().startsWith("[")
                            || isListed(allowed, address.getHostAddress()))
                    .toArray(InetAddress[]::new);
            if (permitted.length == 0) {
                throw new Forbidden(
                        host + " resolves to an internal address; the operator must allow that address too");
            }
            return permitted;
        }

        @Override
        public String resolveCanonicalHostname(String host) {
            return host;
        }
    }
}
