package io.spillway.appliance.configuration;

import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

import io.spillway.appliance.configuration.Configuration.ConfigurationException;
import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.gateway.s3.S3GatewayConfiguration.Tls;
import io.spillway.gateway.s3.http.GatewayLimits;
import io.spillway.policy.lifecycle.Lifecycle;

/** The S3 gateway. */
public record S3Configuration(HostPort address, Optional<String> domain, String region,
        BucketAccess.Ownership ownership, Optional<Tls> tls,
        boolean presignedV2, Map<String, String> storageClasses, Optional<Integer> maxRequests,
        Optional<Integer> maxConnections) {
    /** The launcher allows at least 1.6 times the heap in direct memory, where requests keep their buffers. */
    private static final long HEAP_PER_REQUEST = 5 << 20;

    public S3Configuration {
        storageClasses = Map.copyOf(storageClasses);
        for (String name : storageClasses.keySet()) {
            if (!Lifecycle.STORAGE_CLASSES.contains(name)) {
                throw new IllegalArgumentException(Keys.S3_STORAGE_CLASSES.prefix() + name
                        + ": lifecycle rules know no such storage class; write one of "
                        + String.join(", ", Lifecycle.STORAGE_CLASSES));
            }
        }
    }

    static S3Configuration from(Settings settings) throws ConfigurationException {
        return new S3Configuration(settings.get(Keys.S3_ADDRESS), settings.get(Keys.S3_DOMAIN),
                settings.get(Keys.S3_REGION), BucketAccess.Ownership.valueOf(settings.get(Keys.S3_OBJECT_OWNERSHIP)),
                readTlsSettings(settings, Keys.S3_TLS_CERTIFICATE, Keys.S3_TLS_KEY),
                settings.get(Keys.S3_PRESIGNED_V2), settings.valuesByKeySuffix(Keys.S3_STORAGE_CLASSES),
                settings.get(Keys.S3_MAX_REQUESTS), settings.get(Keys.S3_MAX_CONNECTIONS));
    }

    /** The configured limits, or those that suit the heap. */
    public GatewayLimits limits(NodeConfiguration.Profile profile, long heapBytes) {
        boolean small = profile == NodeConfiguration.Profile.SMALL;
        int requests = maxRequests.orElse(small ? 32 : Math.clamp(heapBytes / HEAP_PER_REQUEST, 64, 1024));
        return GatewayLimits.DEFAULT.withConcurrency(maxConnections.orElse(requests * (small ? 8 : 16)), requests);
    }

    /** Returns the gateway's URL for the bound port. */
    public URI uri(int port) {
        return URI.create((tls.isPresent() ? "https://" : "http://") + address.withPort(port));
    }

    static Optional<Tls> readTlsSettings(Settings settings, Key<Optional<Path>> certificateKey,
            Key<Optional<Path>> keyKey)
            throws ConfigurationException {
        Optional<Path> certificate = settings.get(certificateKey);
        Optional<Path> key = settings.get(keyKey);
        if (certificate.isPresent() != key.isPresent()) {
            throw new ConfigurationException("%s is set and %s is not; set both for TLS, or neither".formatted(
                    certificate.isPresent() ? certificateKey.name() : keyKey.name(),
                    certificate.isPresent() ? keyKey.name() : certificateKey.name()));
        }
        return certificate.map(file -> new Tls(file, key.orElseThrow()));
    }
}
