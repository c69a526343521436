package io.spillway.cloud.ec2;

import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cloud.api.network.Route;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;

/**
 * Chooses the environment's proxy for each request, since only the SDK knows the endpoints. By itself it ignores
 * HTTPS_PROXY.
 */
final class RoutedHttpClient implements SdkHttpClient {
    /** Caches at most three clients: a direct one, and one each for the HTTP and HTTPS proxies. */
    private final Map<Route, SdkHttpClient> clients = new ConcurrentHashMap<>();

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        return clients.computeIfAbsent(route(request.httpRequest().getUri()), RoutedHttpClient::open)
                .prepareRequest(request);
    }

    /** Without a proxy for HTTPS, the one for HTTP also serves TLS, as in the SDK. */
    static Route route(URI endpoint) {
        return Route.fromEnvironment(endpoint) instanceof Route.Proxied proxy
                ? proxy
                : Route.fromEnvironment(URI.create("http://" + endpoint.getHost()));
    }

    private static SdkHttpClient open(Route route) {
        ProxyConfiguration.Builder through = ProxyConfiguration.builder().useEnvironmentVariableValues(false)
                .useSystemPropertyValues(false);
        if (route instanceof Route.Proxied proxy) {
            through.endpoint(URI.create(proxy.toString()));
            proxy.login().ifPresent(login -> through.username(login.user()).password(login.password()));
        }
        return Apache5HttpClient.builder().proxyConfiguration(through.build()).build();
    }

    @Override
    public void close() {
        for (SdkHttpClient client : clients.values()) {
            client.close();
        }
    }
}
