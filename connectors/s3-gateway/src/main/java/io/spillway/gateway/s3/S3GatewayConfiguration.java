package io.spillway.gateway.s3;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.gateway.s3.http.GatewayLimits;
import io.spillway.gateway.s3.http.TrustedProxies;

/**
 * The S3 gateway's settings.
 *
 * @param port 0 picks a free port
 * @param domain under which {@code BUCKET.domain} names a bucket; without it, only path-style requests work
 * @param region the region that clients must sign for
 * @param tls the certificate files; empty for plain HTTP
 * @param presignedV2 whether Signature Version 2 presigned URLs are accepted
 * @param ownership the default object ownership of new buckets
 * @param customerKeysOverHttp whether SSE-C is accepted without TLS
 */
public record S3GatewayConfiguration(String host, int port, Optional<String> domain, String region,
        Optional<Tls> tls, boolean presignedV2, GatewayLimits limits, BucketAccess.Ownership ownership,
        boolean customerKeysOverHttp, TrustedProxies proxies) {
    /** PEM files; see {@code CertificateFiles}. */
    public record Tls(Path certificate, Path key) {}

    public S3GatewayConfiguration {
        if (host.isEmpty()) {
            throw new IllegalArgumentException("s3.address must name an address to listen on");
        }
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException("s3.address: the port must be 0 to 65535, not " + port);
        }
        if (!region.matches("[a-z0-9-]{1,32}")) {
            throw new IllegalArgumentException("s3.region \"" + region + "\" is not legal: use 1 to 32 of a-z 0-9 -");
        }
        domain = domain.map(name -> name.toLowerCase(Locale.ROOT));
        if (domain.isPresent() && !domain.get().matches("[a-z0-9]([a-z0-9.-]*[a-z0-9])?")) {
            throw new IllegalArgumentException(
                    "s3.domain \"" + domain.get() + "\" is not a host name, such as s3.example.com");
        }
    }
}
