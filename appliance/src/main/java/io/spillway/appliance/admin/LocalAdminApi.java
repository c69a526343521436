package io.spillway.appliance.admin;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

import io.micronaut.context.annotation.Bean;
import io.micronaut.http.HttpHeaders;
import io.micronaut.http.HttpRequest;
import io.micronaut.runtime.server.EmbeddedServer;
import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.appliance.configuration.AdminConfiguration;
import io.spillway.appliance.configuration.HostPort;
import io.spillway.appliance.configuration.ProxyConfiguration;
import io.spillway.cluster.api.access.Client;
import io.spillway.cluster.api.account.Secret;
import io.spillway.dashboard.AdministrationApi;
import io.spillway.gateway.s3.S3GatewayConfiguration.Tls;
import io.spillway.membership.AdminRequestHandler;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import org.jspecify.annotations.Nullable;

/** Calls this node's admin API for the dashboard and other nodes, with the original caller's token. */
@Singleton
@Bean(preDestroy = "close")
public final class LocalAdminApi implements AdministrationApi, AdminRequestHandler, AutoCloseable {
    /** What all routes of the API begin with. */
    static final String ROUTE_PREFIX = "/v1/";
    private static final String CLIENT_HEADER = "X-Spillway-Person";
    /** Whether that client used TLS. It counts only beside a valid {@link #CLIENT_HEADER}; format level 26 omits it. */
    static final String SECURE_HEADER = "x-spillway-secure";
    /** The forwarding node gives up after this time. */
    private static final Duration FORWARD_TIMEOUT = Duration.ofMinutes(2);
    private static final Set<String> RESPONSE_HEADERS = Set.of("content-type", "location", "www-authenticate",
            "content-disposition", "cache-control", "warning");

    private final Provider<EmbeddedServer> server;
    private final AdminConfiguration configuration;
    private final ProxyConfiguration proxy;
    /** A secret header prefix, which prevents forged client addresses. */
    private final String secretPrefix = UUID.randomUUID() + " ";
    /** Created at the first login; all sessions share its connections. */
    private @Nullable AdminClient client;
    private @Nullable HttpClient forwardingClient;

    LocalAdminApi(Provider<EmbeddedServer> server, AdminConfiguration configuration, ProxyConfiguration proxy) {
        this.proxy = proxy;
        this.server = server;
        this.configuration = configuration;
    }

    @Override
    public URI address() {
        return proxy.adminUrl().orElseGet(() -> configuration.uri(server.get().getPort()));
    }

    @Override
    public synchronized AdminClient client(String token, Client browser) throws UnreachableException {
        Secret secret = new Secret(token);
        if (client == null) {
            client = AdminClient.at(reachable(), secret, configuration.tls().map(Tls::certificate));
        }
        return client.with(secret, Map.of(CLIENT_HEADER, secretPrefix + browser.address().getHostAddress(),
                SECURE_HEADER, Boolean.toString(browser.secure())));
    }

    /** Executes a request forwarded by a follower. */
    @Override
    public Answer answer(Request request) throws IOException {
        if (!request.route().startsWith(ROUTE_PREFIX)) {
            throw new IOException("no route of the API: " + request.route());
        }
        java.net.http.HttpRequest.Builder own = java.net.http.HttpRequest
                .newBuilder(URI.create(reachable() + request.route()))
                .method(request.method(), BodyPublishers.ofByteArray(request.body()))
                .setHeader(CLIENT_HEADER, secretPrefix + request.clientAddress()).timeout(FORWARD_TIMEOUT);
        request.headers().forEach(own::setHeader);
        try {
            HttpResponse<byte[]> answer = plain().send(own.build(), BodyHandlers.ofByteArray());
            Map<String, String> headers = new HashMap<>();
            RESPONSE_HEADERS.forEach(name -> answer.headers().firstValue(name).ifPresent(value -> headers.put(name,
                    value)));
            return new Answer(answer.statusCode(), headers, answer.body());
        } catch (UnreachableException e) {
            throw new IOException(e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("this node is shutting down");
        }
    }

    private synchronized HttpClient plain() throws UnreachableException {
        if (forwardingClient == null) {
            forwardingClient = AdminClient.http(configuration.tls().map(Tls::certificate));
        }
        return forwardingClient;
    }

    @Override
    public Client clientOf(HttpRequest<?> request) {
        HttpHeaders headers = request.getHeaders();
        // A port with TLS refuses plain requests before they come here.
        boolean tls = configuration.tls().isPresent();
        String said = headers.get(CLIENT_HEADER);
        return said != null && said.startsWith(secretPrefix)
                ? new Client(InetAddress.ofLiteral(withoutZone(said.substring(secretPrefix.length()))),
                        headers.findFirst(SECURE_HEADER).map(Boolean::parseBoolean).orElse(tls))
                : proxy.trusted().resolve(new Client(request.getRemoteAddress().getAddress(), tls), headers::getAll);
    }

    /** Returns the original client's address, also for dashboard and forwarded requests. */
    public String clientAddress(HttpRequest<?> request) {
        return clientOf(request).address().getHostAddress();
    }

    /** A zone names an interface of the node that received the request. */
    private static String withoutZone(String address) {
        return address.replaceFirst("%.*", "");
    }

    /** Returns the API's address, with loopback in place of a wildcard. */
    private URI reachable() {
        HostPort listen = configuration.address();
        boolean all = listen.host().equals("0.0.0.0") || listen.host().equals("::");
        HostPort own = new HostPort(all ? "127.0.0.1" : listen.host(), server.get().getPort());
        return URI.create((configuration.tls().isPresent() ? "https://" : "http://") + own);
    }

    @Override
    public synchronized void close() {
        if (client != null) {
            client.close();
        }
        if (forwardingClient != null) {
            forwardingClient.shutdownNow();
        }
    }
}
