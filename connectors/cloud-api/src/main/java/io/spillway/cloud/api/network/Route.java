package io.spillway.cloud.api.network;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

/** Whether the requests to a service go through an HTTP proxy. */
public sealed interface Route {
    Route DIRECT = new Direct();
    Route SDK_DEFAULT = new SdkDefault();

    record Direct() implements Route {}

    /** Whatever the connector's SDK does by itself. Targets that were added without a proxy setting keep it. */
    record SdkDefault() implements Route {}

    /** Through an HTTP proxy, which tunnels TLS with CONNECT. */
    record Proxied(String host, int port, Optional<Login> login) implements Route {
        /** Returns the proxy's URL without its credentials. */
        @Override
        public String toString() {
            return "http://" + host + ":" + port;
        }
    }

    /** Holds the credentials for the proxy's Basic authentication. */
    record Login(String user, String password) {
        @Override
        public String toString() {
            return "Login[redacted]";
        }
    }

    /**
     * Parses {@code [http://][user:password@]host[:port]}.
     *
     * @throws IllegalArgumentException if it is something else; the message does not repeat it, since it may hold a
     *     password
     */
    static Proxied parse(String url) {
        try {
            URI uri = new URI(url.contains("://") ? url : "http://" + url);
            if ("http".equalsIgnoreCase(uri.getScheme()) && uri.getHost() != null && uri.getPort() <= 0xffff
                    && uri.getPath().matches("/?")) {
                return new Proxied(uri.getHost(), uri.getPort() < 0 ? 80 : uri.getPort(),
                        Optional.ofNullable(uri.getUserInfo()).map(both -> both.split(":", 2))
                                .map(both -> new Login(both[0], both.length > 1 ? both[1] : "")));
            }
        } catch (URISyntaxException _) {
            // Reported below.
        }
        throw new IllegalArgumentException("write the address of an HTTP proxy as http://HOST:PORT");
    }

    /** The route that this process's environment and Java's proxy properties give for a service. */
    static Route fromEnvironment(URI service) {
        return fromEnvironment(service, System.getenv(), System.getProperties());
    }

    /**
     * Follows {@code https.proxyHost} with {@code http.nonProxyHosts}, or else {@code HTTPS_PROXY} with
     * {@code NO_PROXY}; for a service without TLS, their counterparts for HTTP. Loopback addresses are always reached
     * directly, and a variable that names no HTTP proxy is ignored.
     */
    static Route fromEnvironment(URI service, Map<String, String> environment, Properties properties) {
        String host = service.getHost().toLowerCase(Locale.ROOT);
        String scheme = service.getScheme();
        if (host.matches("localhost|127(\\.[0-9]+){3}|\\[::1]")) {
            return DIRECT;
        }
        String property = properties.getProperty(scheme + ".proxyHost", "");
        String proxy = property.isBlank()
                ? variable(environment, scheme + "_proxy")
                : property + ":" + properties.getProperty(scheme + ".proxyPort", scheme.equals("https") ? "443" : "80");
        String exempt = property.isBlank()
                ? variable(environment, "no_proxy")
                : properties.getProperty("http.nonProxyHosts", "");
        if (proxy.isBlank() || Stream.of(exempt.split("[,|\\s]+"))
                .anyMatch(entry -> matchesHost(entry, host) || isInRange(host, entry))) {
            return DIRECT;
        }
        try {
            return parse(proxy.strip());
        } catch (IllegalArgumentException _) {
            return DIRECT;
        }
    }

    private static String variable(Map<String, String> environment, String name) {
        return environment.getOrDefault(name, environment.getOrDefault(name.toUpperCase(Locale.ROOT), ""));
    }

    private static boolean matchesHost(String entry, String host) {
        String domain = entry.toLowerCase(Locale.ROOT).replaceFirst("^\\*?\\.", "").replaceFirst(":[0-9]+$", "");
        return domain.endsWith("*")
                ? host.startsWith(domain.substring(0, domain.length() - 1))
                : !domain.isEmpty() && (host.equals(domain) || host.endsWith("." + domain));
    }

    /** Whether the host is a literal address in a CIDR range. As in curl, names are not resolved. */
    private static boolean isInRange(String host, String range) {
        String[] parts = range.split("/", 2);
        try {
            byte[] address = InetAddress.ofLiteral(host).getAddress();
            byte[] network = InetAddress.ofLiteral(parts[0]).getAddress();
            int hostBits = parts.length == 1 ? 0 : network.length * Byte.SIZE - Integer.parseUnsignedInt(parts[1]);
            return address.length == network.length
                    && new BigInteger(1, address).xor(new BigInteger(1, network)).bitLength() <= hostBits;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }
}
