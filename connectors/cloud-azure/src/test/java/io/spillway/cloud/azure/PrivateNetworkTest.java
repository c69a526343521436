package io.spillway.cloud.azure;

import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.network.Network;
import io.spillway.cloud.api.network.Route;
import io.spillway.cloud.api.network.TunnelProxy;
import io.spillway.cloud.azure.fake.FakeAzure;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

final class PrivateNetworkTest extends FakeScenario {
    private static final String PASSWORD = "changeit";

    private X509Certificate serveWithTls(Path file) throws Exception {
        assertThat(new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair", "-alias", "azure", "-keyalg", "EC",
                "-dname", "CN=Private CA", "-ext", "san=ip:127.0.0.1", "-keystore", file.toString(), "-storepass",
                PASSWORD).start().waitFor()).isZero();
        KeyStore identity = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(identity, PASSWORD.toCharArray());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        azure.close();
        azure = new FakeAzure(time::get, tls.getServerSocketFactory());
        return (X509Certificate) identity.getCertificate("azure");
    }

    @Test
    void theServiceIsReachedThroughAProxyWithALoginAndTrustedByAPrivateCa(@TempDir Path folder) throws Exception {
        X509Certificate authority = serveWithTls(folder.resolve("azure.p12"));
        open(AzureTier.COOL);
        assertThatThrownBy(() -> listAll("", 1)).isInstanceOf(CloudException.class).hasMessageContaining("--ca");

        try (TunnelProxy proxy = new TunnelProxy(azure.endpoint().getPort())) {
            open(AzureTier.COOL, new Network(Route.parse(proxy.url()), List.of(authority)));
            assertThatThrownBy(() -> listAll("", 1)).isInstanceOf(CloudException.class).hasMessageContaining("proxy");

            Route withLogin = Route
                    .parse(proxy.url().replace("//", "//" + TunnelProxy.USER + ":" + TunnelProxy.PASSWORD + "@"));
            open(AzureTier.COOL, new Network(withLogin, List.of(authority)));
            assertThat(read(put(PACK, BYTES).ref().ref())).isEqualTo(BYTES);
            assertThat(proxy.tunnels()).containsExactly(azure.endpoint().getAuthority());
        }
    }
}
