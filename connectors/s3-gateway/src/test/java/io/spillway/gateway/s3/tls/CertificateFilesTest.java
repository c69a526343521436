package io.spillway.gateway.s3.tls;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.CertificateException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class CertificateFilesTest {
    private static final Duration SOON = Duration.ofMillis(20);

    @TempDir
    Path folder;
    private Path certificate = Path.of("");
    private Path key = Path.of("");

    @BeforeEach
    void files() throws IOException {
        certificate = folder.resolve("server.crt");
        key = folder.resolve("server.key");
        copy("rsa.crt", certificate);
        copy("rsa.key", key);
    }

    private static void copy(String resource, Path to) throws IOException {
        try (InputStream in = CertificateFilesTest.class.getResourceAsStream("/tls/" + resource)) {
            Files.copy(in, to, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private static String name(CertificateFiles files) {
        return files.current().getSubjectX500Principal().getName();
    }

    private static void awaitName(CertificateFiles files, String name) throws InterruptedException {
        Instant end = Clock.systemUTC().instant().plusSeconds(120);
        while (!name(files).equals(name)) {
            assertThat(Clock.systemUTC().instant()).as("the certificate is still " + name(files)).isBefore(end);
            Thread.sleep(SOON);
        }
    }

    @ParameterizedTest
    @CsvSource({"rsa.crt,rsa.key,RSA", "rsa.crt,rsa-pkcs1.key,RSA", "ec.crt,ec.key,EC"})
    void keysOfAllFormsAreRead(String someCertificate, String someKey, String type) throws Exception {
        copy(someCertificate, certificate);
        copy(someKey, key);
        try (CertificateFiles files = CertificateFiles.open(certificate, key)) {
            String alias = files.keyManager().chooseEngineServerAlias(type, null, null);
            assertThat(files.keyManager().getCertificateChain(alias)).containsExactly(files.current());
            assertThat(files.keyManager().getPrivateKey(alias).getAlgorithm()).isEqualTo(type);
        }
    }

    @ParameterizedTest
    @CsvSource({"rsa.crt,rsa.key", "rsa.crt,rsa-pkcs1.key", "ec.crt,ec.key"})
    void aKeyMayBeIndentedAndSavedOnWindows(String someCertificate, String someKey) throws Exception {
        copy(someCertificate, certificate);
        copy(someKey, key);
        Files.writeString(key, "\ufeff" + Files.readString(key).indent(2).replace("\n", "\r\n"));
        try (CertificateFiles files = CertificateFiles.open(certificate, key)) {
            String type = files.current().getPublicKey().getAlgorithm();
            assertThat(files.keyManager().chooseEngineServerAlias(type, null, null)).isNotNull();
        }
    }

    @Test
    void changedFilesAreReadAgainAndBrokenOnesLeaveTheFormerCertificate() throws Exception {
        try (CertificateFiles files = new CertificateFiles(certificate, key, SOON)) {
            String begun = files.keyManager().chooseEngineServerAlias("RSA", null, null);
            // First the certificate without its key, as a tool writes them one after the other.
            copy("ec.crt", certificate);
            Thread.sleep(SOON.multipliedBy(5));
            assertThat(name(files)).isEqualTo("CN=first");
            Files.writeString(key, "nonsense");
            Thread.sleep(SOON.multipliedBy(5));
            assertThat(name(files)).isEqualTo("CN=first");
            copy("ec.key", key);
            awaitName(files, "CN=second");
            // A handshake that began before goes on with the pair that it had chosen.
            assertThat(files.keyManager().getPrivateKey(begun).getAlgorithm()).isEqualTo("RSA");
        }
    }

    @Test
    void whatCannotBeUsedIsNamedWithTheRemedy() throws IOException {
        assertRefused("no file", folder.resolve("absent.crt"), key);
        assertRefused("server.key holds no certificate", key, key);
        copy("ec.key", key);
        assertRefused("server.key cannot be used with the certificate in", certificate, key);
        Files.writeString(key, "-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n");
        assertRefused("openssl pkey -in OLD -out NEW", certificate, key);
        Files.writeString(key, """
                -----BEGIN RSA PRIVATE KEY-----
                Proc-Type: 4,ENCRYPTED
                DEK-Info: AES-128-CBC,00

                AAAA
                -----END RSA PRIVATE KEY-----
                """);
        assertRefused("it has a passphrase", certificate, key);
        Files.writeString(key, "-----BEGIN EC PRIVATE KEY-----\nMHcC\n-----END EC PRIVATE KEY-----\n");
        assertRefused("the key is damaged", certificate, key);
        Files.writeString(key, "text");
        assertRefused("holds no key", certificate, key);
    }

    @ParameterizedTest
    @CsvSource({"server.crt,certificate", "server.key,key"})
    void aFileInUtf16IsRefusedWithTheExpectedEncodings(String name, String content) throws IOException {
        Path file = folder.resolve(name);
        Files.writeString(file, "\ufeff" + Files.readString(file), StandardCharsets.UTF_16LE);

        assertRefused("holds no " + content + "; expected PEM text in UTF-8 or ASCII", certificate, key);
    }

    private static void assertRefused(String message, Path someCertificate, Path someKey) {
        assertThatThrownBy(() -> CertificateFiles.open(someCertificate, someKey))
                .isInstanceOf(CertificateException.class).hasMessageContaining(message);
    }
}
