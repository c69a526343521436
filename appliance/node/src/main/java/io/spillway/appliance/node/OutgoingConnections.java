package io.spillway.appliance.node;

import java.io.IOException;
import java.net.Authenticator;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.appliance.configuration.Configuration;
import io.spillway.cloud.api.network.Network;
import io.spillway.cloud.api.network.Route;
import io.spillway.cluster.api.access.InternalAddresses;
import io.spillway.cluster.api.text.SmallFile;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Makes the environment's proxy and {@code network.ca-file} the JVM's defaults, which every client without a setting of
 * its own follows.
 */
public final class OutgoingConnections {
    private OutgoingConnections() {}

    /** Call it before any client is made. Without a proxy or a CA, it changes nothing. */
    public static void configure(Configuration configuration) throws StartException {
        if (configuration.authorities().isPresent()) {
            Path file = configuration.authorities().get();
            try {
                Network.trustEverywhere(
                        Network.certificates(SmallFile.readPem(file)));
            } catch (IOException e) {
                throw new StartException(
                        "network.ca-file: " + file + " cannot be read; check its path, permissions and size", e);
            } catch (IllegalArgumentException e) {
                throw new StartException("network.ca-file: " + file + ": " + e.getMessage(), e);
            }
        }
        for (String name : List.of("HTTPS_PROXY", "https_proxy", "HTTP_PROXY", "http_proxy")) {
            try {
                var _ = Optional.ofNullable(System.getenv(name)).filter(value -> !value.isBlank()).map(String::strip)
                        .map(Route::parse);
            } catch (IllegalArgumentException e) {
                LoggerFactory.getLogger(OutgoingConnections.class)
                        .warn("{} is ignored: {}, and percent-encode a password (@ is %40)", name, e.getMessage());
            }
        }
        List<Route.Proxied> proxies = Stream.of("https", "http")
                .map(scheme -> Route.fromEnvironment(URI.create(scheme + "://any.invalid")))
                .filter(Route.Proxied.class::isInstance).map(Route.Proxied.class::cast).toList();
        if (!proxies.isEmpty()) {
            ProxySelector.setDefault(new ExternalProxySelector());
        }
        if (proxies.stream().anyMatch(proxy -> proxy.login().isPresent())) {
            // By default, the JDK refuses Basic authentication for CONNECT.
            System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
            Authenticator.setDefault(new ProxyLogins(proxies));
        }
    }

    /**
     * Private addresses stay direct: the address checks of webhooks must see them, and a Vault that NO_PROXY omits must
     * stay reachable.
     */
    private static final class ExternalProxySelector extends ProxySelector {
        @Override
        public List<Proxy> select(URI service) {
            return List.of(service.getHost() != null && Route.fromEnvironment(service) instanceof Route.Proxied proxy
                    && !isInside(service.getHost())
                            ? new Proxy(Proxy.Type.HTTP, new InetSocketAddress(proxy.host(), proxy.port()))
                            : Proxy.NO_PROXY);
        }

        private static boolean isInside(String host) {
            try {
                return Stream.of(InetAddress.getAllByName(host)).anyMatch(InternalAddresses::contains);
            } catch (UnknownHostException _) {
                // Behind a proxy, often only the proxy resolves public names.
                return false;
            }
        }

        @Override
        public void connectFailed(URI service, SocketAddress proxy, IOException failure) {
            // There is no other proxy to try, and the caller gets the failure.
        }
    }

    private static final class ProxyLogins extends Authenticator {
        private final List<Route.Proxied> proxies;

        ProxyLogins(List<Route.Proxied> proxies) {
            this.proxies = proxies;
        }

        @Override
        protected @Nullable PasswordAuthentication getPasswordAuthentication() {
            return proxies.stream()
                    .filter(proxy -> getRequestorType() == RequestorType.PROXY
                            && proxy.host().equalsIgnoreCase(getRequestingHost())
                            && proxy.port() == getRequestingPort())
                    .flatMap(proxy -> proxy.login().stream()).findFirst()
                    .map(login -> new PasswordAuthentication(login.user(), login.password().toCharArray()))
                    .orElse(null);
        }
    }
}
