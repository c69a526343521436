package io.spillway.gateway.s3;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.gateway.s3.access.OperatorTags;
import io.spillway.gateway.s3.http.GatewayLimits;
import io.spillway.gateway.s3.http.RequestObserver;
import io.spillway.gateway.s3.http.TrustedProxies;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class S3GatewayConfigurationTest {
    @Test
    void defaults() {
        assertThat(Configurations.DEFAULT).isEqualTo(new S3GatewayConfiguration("127.0.0.1", 9320,
                Optional.empty(), "us-east-1", Optional.empty(), true, new GatewayLimits(1024, 64, 16_384,
                        new GatewayLimits.Timeouts(Duration.ofSeconds(10), Duration.ofSeconds(75),
                                Duration.ofSeconds(30), Duration.ofHours(12), Duration.ofSeconds(10))),
                BucketAccess.Ownership.BucketOwnerEnforced, false, TrustedProxies.NONE));
    }

    @Test
    void everyKeyIsCheckedAndNamed() {
        assertThatThrownBy(() -> with("", 1, Optional.empty(), "r")).hasMessageContaining("s3.address");
        assertThatThrownBy(() -> with("h", 65_536, Optional.empty(), "r")).hasMessageContaining("s3.address");
        assertThatThrownBy(() -> with("h", 1, Optional.of("-x"), "r")).hasMessageContaining("s3.domain");
        assertThatThrownBy(() -> with("h", 1, Optional.empty(), "R 1")).hasMessageContaining("s3.region");
        assertThatThrownBy(() -> GatewayLimits.DEFAULT.withConcurrency(0, 1)).hasMessageContaining("connections");
        assertThatThrownBy(() -> new GatewayLimits(1, 1, 0, GatewayLimits.Timeouts.DEFAULT))
                .hasMessageContaining("least-rate");
        Duration second = Duration.ofSeconds(1);
        assertThatThrownBy(() -> new GatewayLimits.Timeouts(Duration.ZERO, second, second, second, second))
                .hasMessageContaining("head-timeout");
        assertThatThrownBy(() -> new GatewayLimits.Timeouts(second, second, second, Duration.ZERO, second))
                .hasMessageContaining("transfer-timeout");
    }

    private static S3GatewayConfiguration with(String host, int port, Optional<String> domain, String region) {
        return new S3GatewayConfiguration(host, port, domain, region, Optional.empty(), true,
                GatewayLimits.DEFAULT, BucketAccess.Ownership.BucketOwnerEnforced, false, TrustedProxies.NONE);
    }

    @Test
    void aPortThatIsTakenIsNamedWithTheRemedy() {
        try (GatewayFixture first = GatewayFixture.start()) {
            assertThatThrownBy(() -> S3Gateway.start(Configurations.withPort(Configurations.DEFAULT,
                    first.address().getPort()), GatewayFixture.store(), new InMemoryAccessKeys(),
                    new GatewayFixture.Classes(), GatewayFixture.CLOSED, GatewayFixture.NO_IAM,
                    new OperatorTags(List::of, Clock.systemUTC()), RequestObserver.NONE,
                    Clock.systemUTC()))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(Integer.toString(first.address().getPort()))
                    .hasMessageContaining("s3.address");
        }
    }

    @Test
    void bucketsAreReadFromTheHostUnderTheDomain() throws IOException {
        try (GatewayFixture virtual = GatewayFixture.start(GatewayFixture.store(),
                c -> Configurations.withDomain(c, "s3.example.com"), Clock.systemUTC())) {
            RawConnection.exchange(virtual, new RawRequest("PUT", "/").header("host", "my.bucket.S3.example.com:80"));
            RawConnection.exchange(virtual,
                    new RawRequest("PUT", "/a/b").header("host", "my.bucket.s3.example.com").body("x"));
            assertThat(RawConnection.exchange(virtual, new RawRequest("GET", "/my.bucket/a/b")
                    .header("host", "s3.example.com")).body()).isEqualTo("x");

            // In the path this is the way in for another site.
            RawConnection.exchange(virtual,
                    new RawRequest("PUT", "/_site/1/say").header("host", "my.bucket.s3.example.com").body("y"));
            assertThat(RawConnection.exchange(virtual, new RawRequest("GET", "/my.bucket/_site/1/say")
                    .header("host", "s3.example.com")).body()).isEqualTo("y");
        }
    }
}
