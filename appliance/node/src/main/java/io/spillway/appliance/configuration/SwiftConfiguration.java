package io.spillway.appliance.configuration;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.spillway.appliance.configuration.Configuration.ConfigurationException;
import io.spillway.gateway.swift.auth.Keystone;
/** The Swift port, which is closed unless it has an address. */
public record SwiftConfiguration(Optional<HostPort> address, Optional<Keystone.Settings> keystone) {
    private static final Key<Optional<HostPort>> ADDRESS = new Key<>("swift.address", Key.Shape.SINGLE,
            ValueType.optional(ValueType.HOST_PORT), "",
            "Where the Swift API listens, with the S3 port's certificate and limits. If unset, Swift is off.");
    private static final Key<Optional<String>> KEYSTONE = new Key<>("swift.keystone.url", Key.Shape.SINGLE,
            ValueType.optional(ValueType.textMatching("URL", "https?://[^\\s?#]+",
                    "write a URL such as https://keystone.example.com:5000/v3")),
            "",
            "The Keystone v3 endpoint that validates tokens. If unset, only access keys log in.");
    private static final Key<String> ROLES = new Key<>("swift.keystone.operator-roles", Key.Shape.LIST,
            ValueType.textMatching("name", ".+", "write a role's name"), "",
            "Keystone roles that give full access to their project's account. If unset: admin and swiftoperator.");
    private static final Key<Duration> CACHE_DURATION = new Key<>("swift.keystone.cache", Key.Shape.SINGLE,
            ValueType.DURATION,
            "1m",
            "How long a validated token is cached, and so how long a revoked one can still work.");
    static final List<Key<?>> KEYS = List.of(ADDRESS, KEYSTONE, ROLES, CACHE_DURATION);

    static SwiftConfiguration from(Settings settings) throws ConfigurationException {
        List<String> roles = settings.list(ROLES).isEmpty() ? List.of("admin", "swiftoperator") : settings.list(ROLES);
        Duration cache = settings.get(CACHE_DURATION);
        return new SwiftConfiguration(settings.get(ADDRESS),
                settings.get(KEYSTONE).map(url -> new Keystone.Settings(URI.create(url), roles, cache)));
    }
}
