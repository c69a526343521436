package io.spillway.gateway.s3;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

import io.spillway.gateway.s3.http.GatewayLimits;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The same service behind TLS, over a store whose bytes lie in files. */
@Tag("slow")
class TlsTest {
    @TempDir
    Path folder;
    private TieredNode node;
    private GatewayFixture gateway;

    @BeforeEach
    void start() throws Exception {
        for (String name : new String[]{"rsa.crt", "rsa.key"}) {
            try (InputStream in = TlsTest.class.getResourceAsStream("/tls/" + name)) {
                Files.copy(in, folder.resolve(name));
            }
        }
        node = TieredNode.in(folder);
        serve(Duration.ofMinutes(2));
    }

    private void serve(Duration forHeaders) throws Exception {
        var timeouts = new GatewayLimits.Timeouts(forHeaders, Duration.ofSeconds(20), Duration.ofSeconds(20),
                Duration.ofMinutes(1), Duration.ofSeconds(2));
        gateway = GatewayFixture.start(node.store(),
                c -> Configurations.withLimits(
                        Configurations.withTls(c, folder.resolve("rsa.crt"), folder.resolve("rsa.key")),
                        new GatewayLimits(20, 4, 1 << 10, timeouts)),
                Clock.systemUTC());
    }

    @AfterEach
    void stop() throws Exception {
        gateway.close();
        node.close();
    }

    private SSLSocket connect(String protocol) throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        try (InputStream in = Files.newInputStream(folder.resolve("rsa.crt"))) {
            trusted.setCertificateEntry("ours", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        managers.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, managers.getTrustManagers(), null);
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(gateway.address().getAddress(),
                gateway.address().getPort());
        socket.setEnabledProtocols(new String[]{protocol});
        return socket;
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void largeBodiesAndRangesPassWholeOnOneConnection(String protocol) throws Exception {
        byte[] body = new byte[9_000_001];
        new Random(5).nextBytes(body);
        try (RawConnection connection = new RawConnection(connect(protocol))) {
            connection.send(new RawRequest("PUT", "/bucket").bytes());
            assertThat(connection.answer().status()).isEqualTo(200);
            connection.send(new RawRequest("PUT", "/bucket/k").body(body).bytes());
            assertThat(connection.answer().status()).isEqualTo(200);
            connection.send(new RawRequest("GET", "/bucket/k").bytes());
            assertThat(connection.answerBytes()).isEqualTo(body);
            for (int from : new int[]{0, 1_048_575, 8_700_000}) {
                connection.send(new RawRequest("GET", "/bucket/k")
                        .header("range", "bytes=" + from + "-" + (from + 299_999)).bytes());
                assertThat(connection.answerBytes()).isEqualTo(Arrays.copyOfRange(body, from, from + 300_000));
            }
            connection.send(new RawRequest("GET", "/bucket/k").unsignedHeader("connection", "close").bytes());
            assertThat(connection.answerBytes()).isEqualTo(body);
            // By TLS's own word and not by a cut, which a client would take for an attack.
            assertThat(connection.isClosedByGateway()).isTrue();
        }
    }

    @Test
    void whoeverDoesNotSpeakTlsIsClosedSoon() throws Exception {
        gateway.close();
        serve(Duration.ofSeconds(3));
        try (RawConnection plain = new RawConnection(gateway); RawConnection silent = new RawConnection(gateway)) {
            assertThat(plain.send("GET / HTTP/1.1\r\nhost: x\r\n\r\n").isClosedByGateway()).isTrue();
            assertThat(silent.isClosedByGateway()).isTrue();
        }
    }

    @Test
    void oldProtocolsAreRefused() throws Exception {
        try (SSLSocket socket = connect("TLSv1.1")) {
            assertThatThrownBy(socket::startHandshake).isInstanceOf(IOException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void aPolicySeesTheVersionOfTls(String protocol) throws Exception {
        try (RawConnection connection = new RawConnection(connect(protocol))) {
            connection.send(new RawRequest("PUT", "/bucket").bytes()).answer();
            assertThat(connection.send(new RawRequest("PUT", "/bucket?policy=")
                    .body("""
                            {"Statement": {"Effect": "Deny", "Principal": "*", "Action": "s3:*", "Resource": "arn:aws:s3:::bucket/*",
                              "Condition": {"NumericLessThan": {"s3:TlsVersion": 1.3}, "Null": {"aws:ResourceOrgID": true}}}}
                            """)
                    .bytes()).answer(false).status()).isEqualTo(204);

            assertThat(connection.send(new RawRequest("PUT", "/bucket/k").body("x").bytes()).answer().status())
                    .isEqualTo(protocol.equals("TLSv1.3") ? 200 : 403);
        }
    }
}
