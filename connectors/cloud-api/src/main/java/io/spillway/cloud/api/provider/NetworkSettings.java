package io.spillway.cloud.api.provider;

import java.net.URI;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cloud.api.network.Network;
import io.spillway.cloud.api.network.Route;

/** The proxy and CA options that all cloud targets share. */
public final class NetworkSettings {
    private static final String USER = "proxy_user";
    private static final String PASSWORD = "proxy_password";
    /** The proxy's login is stored with the encrypted credentials. */
    public static final Set<String> LOGIN = Set.of(USER, PASSWORD);
    /** The proxy setting of new targets. Older targets have none, and keep their SDK's behaviour. */
    public static final String ENVIRONMENT = "environment";
    private static final String NONE = "none";
    /** A CA chain has few certificates. A whole system bundle would bloat the target's record. */
    private static final int MAX_AUTHORITIES = 16;

    private NetworkSettings() {}

    /** Returns the settings to store for the request's {@code --proxy} and {@code --ca}. */
    public static Map<String, String> of(TargetOptions request) throws InvalidTargetException {
        Map<String, String> settings = new HashMap<>();
        Optional<String> proxy = request.setting(TargetOptions.PROXY);
        if (proxy.isPresent()) {
            settings.put(TargetOptions.PROXY,
                    Set.of(NONE, ENVIRONMENT).contains(proxy.get()) ? proxy.get() : address(proxy.get()));
        }
        Optional<String> pem = request.setting(TargetOptions.CA).filter(text -> !text.equals(NONE));
        if (pem.isPresent()) {
            settings.put(TargetOptions.CA, authorities(pem.get()));
        }
        return settings;
    }

    private static String address(String given) throws InvalidTargetException {
        try {
            Route.Proxied proxy = Route.parse(given);
            if (proxy.login().isPresent()) {
                throw new InvalidTargetException("--proxy holds a login, which would not be kept secret; write " + USER
                        + " and " + PASSWORD + " into the file of --credentials").forOption("proxy");
            }
            return proxy.toString();
        } catch (IllegalArgumentException e) {
            throw new InvalidTargetException("--proxy: " + e.getMessage() + ", or write none or environment",
                    e).forOption("proxy");
        }
    }

    private static String authorities(String pem) throws InvalidTargetException {
        try {
            List<X509Certificate> certificates = Network.certificates(pem);
            if (certificates.size() > MAX_AUTHORITIES) {
                throw new InvalidTargetException(
                        "--ca holds " + certificates.size() + " certificates; give only those of the"
                                + " service's CA, " + MAX_AUTHORITIES + " at most")
                        .forOption("ca");
            }
            return Network.pem(certificates);
        } catch (IllegalArgumentException e) {
            throw new InvalidTargetException("--ca: " + e.getMessage(), e).forOption("ca");
        }
    }

    /** @param service decides which of the environment's proxies counts */
    public static Network network(Map<String, String> settings, TargetCredentials secrets, URI service) {
        Route route = switch (settings.getOrDefault(TargetOptions.PROXY, "")) {
            case "" -> Route.SDK_DEFAULT;
            case NONE -> Route.DIRECT;
            case ENVIRONMENT -> Route.fromEnvironment(service);
            case String address -> Route.parse(address);
        };
        Optional<Route.Login> login = secrets.find(USER)
                .map(user -> new Route.Login(user, secrets.find(PASSWORD).orElse("")));
        return new Network(route instanceof Route.Proxied proxy && login.isPresent()
                ? new Route.Proxied(proxy.host(), proxy.port(), login)
                : route,
                Optional.ofNullable(settings.get(TargetOptions.CA)).map(Network::certificates).orElse(List.of()));
    }

    public static List<String> details(Network network) {
        List<String> details = new ArrayList<>();
        if (network.route() instanceof Route.Proxied proxy) {
            details.add("reached through the proxy " + proxy);
        }
        network.authorities().forEach(
                authority -> details
                        .add("trusts the certificate authority " + authority.getSubjectX500Principal().getName()));
        return details;
    }
}
