package io.spillway.appliance.configuration;

import java.net.URI;
import java.util.List;
import java.util.Optional;

import io.spillway.appliance.configuration.Configuration.ConfigurationException;
import io.spillway.gateway.s3.S3GatewayConfiguration.Tls;

/**
 * The administration API.
 *
 * @param metrics who may read {@code /metrics}
 */
public record AdminConfiguration(HostPort address, Optional<Tls> tls, Metrics metrics) {
    /** Who may read {@code /metrics}. */
    public enum Metrics {
        OPEN, TOKEN;

        static final List<Metrics> ALL = List.of(values());
    }

    /** Returns the admin API's URL for the bound port. */
    public URI uri(int port) {
        return URI.create((tls.isPresent() ? "https://" : "http://") + address.withPort(port));
    }

    static AdminConfiguration from(Settings settings) throws ConfigurationException {
        return new AdminConfiguration(settings.get(Keys.ADMIN_ADDRESS),
                S3Configuration.readTlsSettings(settings, Keys.ADMIN_TLS_CERTIFICATE, Keys.ADMIN_TLS_KEY),
                settings.get(Keys.ADMIN_METRICS));
    }
}
