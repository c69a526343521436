package io.spillway.gateway.s3.http;

import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;

import io.spillway.cluster.api.access.Client;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Who the client is, by the peer and the forwarded headers. An ampersand separates the lines of a header. */
class TrustedProxiesTest {
    private static final TrustedProxies PROXIES = new TrustedProxies(
            Stream.of("10.1.0.0/16", "10.2.0.7", "fd00::/9").map(TrustedProxies.Range::parse).toList());

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10.0.255.255 | 192.0.2.7                       | https       | 10.0.255.255 | false
            10.2.0.8     | 192.0.2.7, 10.2.0.7             | https       | 10.2.0.8     | false
            fd80::1      | 192.0.2.7                       | https       | fd80::1      | false
            ::a01:1      | 192.0.2.7                       | https       | ::a01:1      | false
            10.1.255.255 |                                 |             | 10.1.255.255 | false
            10.2.0.7     | 192.0.2.7                       | HTTPS       | 192.0.2.7    | true
            fd7f::1      | 2001:db8::7                     | https       | 2001:db8::7  | true
            10.2.0.7     | 198.51.100.1, 192.0.2.7         | https, http | 192.0.2.7    | false
            10.2.0.7     | 198.51.100.1&192.0.2.7          | https&http  | 192.0.2.7    | false
            10.2.0.7     | 10.1.0.1, 192.0.2.7, 10.1.0.2   | http, https | 192.0.2.7    | true
            10.2.0.7     | 10.1.0.1, 10.1.0.2              | https       | 10.1.0.1     | true
            10.2.0.7     | 192.0.2.7:4711, ::ffff:10.1.0.2 | https       | 192.0.2.7    | true
            10.2.0.7     | [2001:db8::7]:4711              | https       | 2001:db8::7  | true
            10.2.0.7     | fe80::7%eth9                    | https       | fe80::7      | true
            10.2.0.7     | 198.51.100.1, unknown           | gopher      | 10.2.0.7     | false
            10.2.0.7     | 198.51.100.1, localhost         | https       | 10.2.0.7     | true
            10.2.0.7     | 198.51.100.1,                   | https,      | 10.2.0.7     | false
            10.2.0.7     | 7                               | https       | 10.2.0.7     | true
            """)
    void theClientIsTheLastAddressThatIsNoTrustedProxy(String peer, @Nullable String addresses,
            @Nullable String schemes, String client, boolean secure) {
        assertThat(PROXIES.resolve(new Client(InetAddress.ofLiteral(peer), false), name -> {
            String lines = name.equals("x-forwarded-for") ? addresses : schemes;
            return lines == null ? List.of() : List.of(lines.split("&", -1));
        })).isEqualTo(new Client(InetAddress.ofLiteral(client), secure));
    }
}
