package io.spillway.cloud.api.network;

import java.net.URI;
import java.util.Map;
import java.util.Properties;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

final class RouteTest {
    @ParameterizedTest
    @CsvSource(delimiter = ';', value = {"https://s3.example.org;;http://secure:3128",
            "http://s3.example.org;;http://plain:80", "https://s3.example.org;other.org, .example.org;",
            "https://s3.example.org;example.org:443;", "https://s3.example.org;ample.org;http://secure:3128",
            "https://s3.example.org;*;", "https://127.0.0.1:9000;;", "https://localhost;;"})
    void theEnvironmentNamesAProxyForEachSchemeAndItsExceptions(URI service, @Nullable String exempt,
            @Nullable String expected) {
        Route route = Route.fromEnvironment(service, Map.of("HTTPS_PROXY", "http://secure:3128/", "http_proxy",
                "plain", "NO_PROXY", exempt == null ? "" : exempt), new Properties());

        assertThat(route).isEqualTo(expected == null ? Route.DIRECT : Route.parse(expected));
    }

    @Test
    void javasPropertiesComeBeforeTheEnvironment() {
        Properties properties = new Properties();
        properties.putAll(Map.of("https.proxyHost", "java", "https.proxyPort", "8080", "http.nonProxyHosts",
                "10.*|*.lan"));
        Map<String, String> environment = Map.of("HTTPS_PROXY", "http://other:1");

        assertThat(Route.fromEnvironment(URI.create("https://b2.example.org"), environment, properties))
                .hasToString("http://java:8080");
        assertThat(Route.fromEnvironment(URI.create("https://10.1.2.3"), environment, properties))
                .isEqualTo(Route.DIRECT);
    }

    @Test
    void aPasswordIsDecodedAndNeverShown() {
        Route.Proxied proxy = Route.parse("http://ann:p%40ss@proxy:3128");

        assertThat(proxy.login()).contains(new Route.Login("ann", "p@ss"));
        assertThat(proxy + " " + proxy.login()).doesNotContain("p@ss");
        assertThatThrownBy(() -> Route.parse("socks5://ann:hidden@proxy:1080")).hasMessageContaining("HTTP proxy")
                .hasMessageNotContaining("hidden");
    }

    @ParameterizedTest
    @CsvSource({"10.1.2.3,10.0.0.0/8,true", "11.1.2.3,10.0.0.0/8,false", "172.31.0.1,172.16.0.0/12,true",
            "172.32.0.1,172.16.0.0/12,false", "10.1.2.3,0.0.0.0/0,true", "10.1.2.3,10.1.2.3/33,false",
            "[fd00::1],fc00::/7,true", "[fd00::1],fd00:0::1,true", "[fd00::1],0.0.0.0/0,false",
            "s3.example.org,0.0.0.0/0,false", "10.1.2.3,10.0.0.0/x,false"})
    void anAddressRangeExemptsTheLiteralAddressesInIt(String host, String range, boolean direct) {
        assertThat(Route.fromEnvironment(URI.create("https://" + host),
                Map.of("HTTPS_PROXY", "proxy", "NO_PROXY", range), new Properties()))
                .isEqualTo(direct ? Route.DIRECT : Route.parse("proxy"));
    }
}
