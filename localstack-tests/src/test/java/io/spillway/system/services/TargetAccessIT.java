package io.spillway.system.services;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.spillway.cloud.api.network.Network;
import io.spillway.cloud.api.network.TunnelProxy;
import io.spillway.cloud.api.owner.Owner;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cloud.s3.S3Access;
import io.spillway.cloud.s3.S3CloudStore;
import io.spillway.cloud.s3.S3CloudStore.S3Credentials;
import io.spillway.cloud.s3.S3Detection;
import io.spillway.cloud.s3.S3Dialect;
import io.spillway.cloud.s3.S3Settings;
import io.spillway.cloud.s3.S3Target;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.Poll;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.command.SuppliedKey;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** How {@code target add} reaches a service: credentials that renew, the region, a proxy and a private CA. */
@Order(1)
final class TargetAccessIT {
    private static final char[] STORE_PASSWORD = "changeit".toCharArray();
    private static final S3Access ACCESS = S3Access.withKeys(() -> new S3Credentials("id", "secret", Optional.empty()));
    private static final S3Dialect OUTDATED = S3Dialect.parse("no-trailers,no-checksums,stray-version-ids");

    @TempDir
    static Path folder;
    private static CredentialServices sources;
    private static ApplianceProcess appliance;
    private static SSLContext tls;
    private static Path ca;
    private static Path keys;

    @BeforeAll
    static void start() throws Exception {
        sources = new CredentialServices();
        appliance = ApplianceProcess.start(ApplianceProcess.Launch.on(folder.resolve("data")).startedBy(
                Stream.concat(Stream.of("env", "-i"), sources.environment(folder).stream()).toArray(String[]::new)));
        keys = Files.writeString(folder.resolve("keys"), """
                aws_access_key_id = key-of-the-test
                aws_secret_access_key = secret-of-the-test
                applicationKeyId = id
                applicationKey = key
                proxy_user = %s
                proxy_password = %s
                """.formatted(TunnelProxy.USER, TunnelProxy.PASSWORD));
        Path store = folder.resolve("service.p12");
        assertThat(new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair", "-alias", "service", "-keyalg", "EC", "-dname", "CN=Private CA", "-ext",
                "san=ip:127.0.0.1", "-keystore", store.toString(), "-storepass", new String(STORE_PASSWORD)).start()
                .waitFor()).isZero();
        KeyStore identity = KeyStore.getInstance(store.toFile(), STORE_PASSWORD);
        ca = Files.writeString(folder.resolve("ca.pem"),
                Network.pem(List.of((X509Certificate) identity.getCertificate("service"))));
        KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(identity, STORE_PASSWORD);
        tls = SSLContext.getInstance("TLS");
        tls.init(managers.getKeyManagers(), null, null);
    }

    @AfterAll
    static void stop() throws IOException {
        appliance.close();
        sources.close();
    }

    private static CommandProcess spillway(Object... words) {
        CommandProcess ran = CommandProcess
                .within(Stream.concat(Stream.of(words), Stream.of("--data", folder.resolve("data"))).toArray());
        return new CommandProcess(ran.code(), ran.out().replaceAll("\\s+", " "), ran.err().replaceAll("\\s+", " "));
    }

    private static CommandProcess add(String name, ModelledService service, Object... more) {
        return spillway(
                Stream.concat(Stream.of("target", "add", name, "--recovery-key", SuppliedKey.FILE, "--type", "s3",
                        "--bucket", ModelledService.BUCKET,
                        "--prefix", name, "--endpoint", service.endpoint()), Stream.of(more)).toArray());
    }

    private static String done(CommandProcess command) {
        assertThat(command.code()).as(command.err() + command.out()).isZero();
        return command.out();
    }

    private static String refused(CommandProcess command) {
        assertThat(command.code()).as(command.out()).isNotZero();
        return command.err();
    }

    @ParameterizedTest
    @CsvSource({"role,--aws-profile=role", "sso,--aws-profile=sso", "instance,--aws-chain"})
    void credentialsThatExpireAreRenewed(String source, String option) throws Exception {
        try (ModelledService service = new ModelledService(ServiceModel.R2)) {
            assertThat(done(add(source, service, option))).contains("credentials come from the AWS");

            Poll.awaitThat("a second key is used", Duration.ofMinutes(1), () -> {
                done(spillway("target", "probe", source));
                return service.accessKeys().size() > 1;
            });

            assertThat(service.accessKeys()).allMatch(key -> key.startsWith(source + "-"));
        }
    }

    @Test
    void theMachinesCredentialsAreNoDefaultAndOneSourceReplacesAnother() throws Exception {
        try (ModelledService service = new ModelledService(ServiceModel.R2)) {
            assertThat(refused(add("changing", service))).contains("--credentials", "--aws-chain");
            assertThat(refused(add("changing", service, "--credentials", keys, "--aws-chain"))).contains("give one of");
            assertThat(refused(add("changing", service, "--aws-profile", "absent"))).contains("no credentials",
                    "absent");
            assertThat(service.requests()).isEmpty();
            Path session = Files.writeString(folder.resolve("session"),
                    Files.readString(keys) + "aws_session_token = t\n");

            assertThat(done(add("changing", service, "--credentials", session))).contains("session token expires");
            assertThat(done(add("changing", service, "--aws-profile", "process"))).doesNotContain("session token");
            assertThat(service.accessKeys()).containsOnly("key-of-the-test", "process-1");
            assertThat(done(add("changing", service, "--credentials", keys))).doesNotContain("profile")
                    .contains("composite-checksums");
        }
    }

    @Test
    void detectingAgainUpdatesTheMarkerAndWritesToNoOtherPlace() throws Exception {
        try (ModelledService service = new ModelledService(ServiceModel.R2);
                ModelledService other = new ModelledService(ServiceModel.R2)) {
            done(add("upgraded", service, "--credentials", keys));
            S3Target target = place(service, "upgraded");
            S3Dialect detected = S3Detection.readRecordedDialect(target, ACCESS);
            note(target, OUTDATED);
            assertThat(S3Detection.readRecordedDialect(target, ACCESS)).isEqualTo(OUTDATED);

            done(add("upgraded", service, "--detect"));

            assertThat(S3Detection.readRecordedDialect(target, ACCESS)).isEqualTo(detected);
            assertThat(refused(add("upgraded", other, "--detect"))).contains("location cannot change");
            assertThat(other.requests()).allMatch(request -> request.startsWith("GET ") || request.startsWith("HEAD "));
        }
    }

    @Test
    void aSecondSiteReadsTheDialectAtEachAdd() throws Exception {
        try (ModelledService service = new ModelledService(ServiceModel.R2)) {
            note(place(service, "theirs"), OUTDATED);
            String outdated = OUTDATED.toString().replace(",", ", ");
            done(add("theirs", service, "--credentials", keys, "--read-only"));
            assertThat(done(spillway("target", "list", "--json"))).contains(outdated);
            note(place(service, "theirs"), S3Dialect.parse("no-trailers,composite-checksums,stray-version-ids"));
            done(add("theirs", service));
            assertThat(done(spillway("target", "list", "--json"))).doesNotContain(outdated);
        }
    }

    private static S3Target place(ModelledService service, String name) {
        return new S3Target(ModelledService.BUCKET, "us-east-1", Optional.of(service.endpoint()), name + "/");
    }

    /** Writes the marker with this dialect, for another cluster if the place is free. */
    private static void note(S3Target target, S3Dialect dialect) throws Exception {
        try (S3CloudStore store = new S3CloudStore(target, S3Settings.DEFAULT.withDialect(dialect), ACCESS)) {
            TargetOwnership ownership = TargetOwnership.of(store);
            ownership.rewrite(ownership.claim(ownership.owner().map(Owner::cluster).orElseGet(UUID::randomUUID)));
        }
    }

    @Test
    void theBucketsRegionIsFollowedOrNamed() throws Exception {
        try (ModelledService service = new ModelledService(ServiceModel.R2).inRegion("eu-north-1")) {
            assertThat(refused(add("north", service, "--credentials", keys, "--region", "us-west-2")))
                    .contains("--region eu-north-1");

            done(add("north", service, "--credentials", keys));

            done(spillway("target", "probe", "north"));
        }
    }

    @Test
    void s3IsReachedThroughAProxyWithAPrivateCaAndItsReportHasNoSecrets() throws Exception {
        try (ModelledService service = new ModelledService(ServiceModel.B2, Optional.of(tls));
                TunnelProxy proxy = new TunnelProxy(service.endpoint().getPort())) {
            assertThat(refused(add("private", service, "--credentials", keys))).contains("--ca FILE");
            assertThat(refused(add("private", service, "--credentials", keys, "--ca", keys)))
                    .contains("no certificate");
            assertThat(
                    refused(add("private", service, "--credentials", keys, "--proxy", "http://ann:hidden@127.0.0.1:1")))
                    .contains("proxy_password").doesNotContain("hidden");

            assertThat(done(add("private", service, "--credentials", keys, "--ca", ca, "--proxy", proxy.url())))
                    .contains("through the proxy " + proxy.url(), "CN=Private CA");

            assertThat(proxy.tunnels()).containsExactly(service.endpoint().getAuthority());
            Path report = folder.resolve("report.txt");
            done(spillway("target", "probe", "private", "--full", "--report", report));
            assertThat(Files.readString(report)).contains("resume the upload: done", "can be used");
            service.refuseAll();
            assertThat(spillway("target", "probe", "private", "--full", "--report", report).code()).isOne();
            assertThat(Files.readString(report)).contains("[redacted]").doesNotContain("of-the-test",
                    TunnelProxy.PASSWORD);
            assertThat(appliance.output()).doesNotContain("secret-of-the-test", TunnelProxy.PASSWORD);
        }
    }

    /** The service's own words show that the request has arrived. */
    @Test
    void b2IsReachedThroughAProxyWithAPrivateCa() throws Exception {
        HttpsServer service = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.setHttpsConfigurator(new HttpsConfigurator(tls));
        service.createContext("/", exchange -> {
            try (exchange) {
                byte[] error = "{\"status\": 401, \"code\": \"unauthorized\", \"message\": \"said B2\"}"
                        .getBytes(UTF_8);
                exchange.sendResponseHeaders(401, error.length);
                exchange.getResponseBody().write(error);
            }
        });
        service.start();
        try (TunnelProxy proxy = new TunnelProxy(service.getAddress().getPort())) {
            List<Object> add = new ArrayList<>(List.of("target", "add", "b2", "--recovery-key", SuppliedKey.FILE,
                    "--type", "b2", "--bucket", "my-archive",
                    "--endpoint", "https://127.0.0.1:" + service.getAddress().getPort(), "--credentials", keys,
                    "--proxy", proxy.url()));
            assertThat(refused(spillway(add.toArray()))).contains("--ca FILE");

            add.addAll(List.of("--ca", ca));

            assertThat(refused(spillway(add.toArray()))).contains("said B2");
            assertThat(proxy.tunnels()).containsExactly("127.0.0.1:" + service.getAddress().getPort());
        } finally {
            service.stop(0);
        }
    }
}
