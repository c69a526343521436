package io.spillway.gateway.s3;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.gateway.s3.http.GatewayLimits;

/**
 * Where the gateway listens and what it calls itself.
 *
 * @param port 0 takes any free one
 * @param domain under which {@code BUCKET.domain} names a bucket; without it there is path style only
 * @param region that clients must sign for
 * @param tls the files of its certificate; without them it speaks plain HTTP
 * @param presignedV2 whether addresses that were presigned by Signature Version 2 are accepted
 * @param ownership of new buckets that ask for none
 * @param customerKeysOverHttp whether SSE-C is accepted without TLS
 */
public record S3GatewayConfiguration(String host, int port, Optional<String> domain, String region,
        Optional<Tls> tls, boolean presignedV2, GatewayLimits limits, BucketAccess.Ownership ownership,
        boolean customerKeysOverHttp) {
    /** PEM files; see {@code CertificateFiles}. */
    public record Tls(Path certificate, Path key) {}

    String scheme() {
        return tls.isPresent() ? "https" : "http";
    }

    public S3GatewayConfiguration {
        if (host.isEmpty()) {
            throw new IllegalArgumentException("s3.address must name an address to listen at");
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
