package io.spillway.gateway.s3;

import java.nio.file.Path;
import java.util.Optional;

import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.gateway.s3.S3GatewayConfiguration.Tls;
import io.spillway.gateway.s3.http.GatewayLimits;
import io.spillway.gateway.s3.http.TrustedProxies;

/** The defaults of a gateway, and variations of them. */
public final class Configurations {
    public static final S3GatewayConfiguration DEFAULT = new S3GatewayConfiguration("127.0.0.1", 9320,
            Optional.empty(), "us-east-1", Optional.empty(), true, GatewayLimits.DEFAULT,
            BucketAccess.Ownership.BucketOwnerEnforced, false, TrustedProxies.NONE);

    private Configurations() {}

    public static S3GatewayConfiguration withPort(S3GatewayConfiguration of, int other) {
        return new S3GatewayConfiguration(of.host(), other, of.domain(), of.region(), of.tls(), of.presignedV2(),
                of.limits(), of.ownership(),
                of.customerKeysOverHttp(), of.proxies());
    }

    public static S3GatewayConfiguration withDomain(S3GatewayConfiguration of, String name) {
        return new S3GatewayConfiguration(of.host(), of.port(), Optional.of(name), of.region(), of.tls(),
                of.presignedV2(), of.limits(), of.ownership(),
                of.customerKeysOverHttp(), of.proxies());
    }

    public static S3GatewayConfiguration withLimits(S3GatewayConfiguration of, GatewayLimits other) {
        return new S3GatewayConfiguration(of.host(), of.port(), of.domain(), of.region(), of.tls(), of.presignedV2(),
                other, of.ownership(),
                of.customerKeysOverHttp(), of.proxies());
    }

    public static S3GatewayConfiguration withTls(S3GatewayConfiguration of, Path certificate, Path key) {
        return new S3GatewayConfiguration(of.host(), of.port(), of.domain(), of.region(),
                Optional.of(new Tls(certificate, key)),
                of.presignedV2(), of.limits(), of.ownership(), of.customerKeysOverHttp(), of.proxies());
    }

    public static S3GatewayConfiguration withoutPresignedV2(S3GatewayConfiguration of) {
        return new S3GatewayConfiguration(of.host(), of.port(), of.domain(), of.region(), of.tls(), false, of.limits(),
                of.ownership(),
                of.customerKeysOverHttp(), of.proxies());
    }
}
