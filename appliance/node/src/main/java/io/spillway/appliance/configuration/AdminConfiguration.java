package io.spillway.appliance.configuration;

import java.net.URI;
import java.nio.file.Path;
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

    /** Whether TLS uses the certificate that the node generates in this data directory. */
    public boolean hasGeneratedCertificate(Path data) {
        return tls.equals(Optional.of(generatedFiles(data)));
    }

    private static Tls generatedFiles(Path data) {
        return new Tls(data.toAbsolutePath().resolve("admin-tls.crt"), data.toAbsolutePath().resolve("admin-tls.key"));
    }

    static AdminConfiguration from(Settings settings, Path data, ProxyConfiguration proxy)
            throws ConfigurationException {
        HostPort address = settings.get(Keys.ADMIN_ADDRESS);
        boolean remote = address.isRemote();
        Optional<Tls> given = S3Configuration.readTlsSettings(settings, Keys.ADMIN_TLS_CERTIFICATE, Keys.ADMIN_TLS_KEY);
        boolean encrypted = settings.get(Keys.ADMIN_TLS_ENABLED).orElse(remote || given.isPresent());
        return new AdminConfiguration(address,
                encrypted ? Optional.of(given.orElse(generatedFiles(data))) : Optional.empty(),
                settings.get(Keys.ADMIN_METRICS)
                        .orElse(remote || proxy.mayExposeAdminPort() ? Metrics.TOKEN : Metrics.OPEN));
    }
}
