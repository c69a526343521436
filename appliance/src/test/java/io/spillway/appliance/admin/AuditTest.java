package io.spillway.appliance.admin;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;

import io.spillway.appliance.configuration.AdminConfiguration;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.configuration.HostPort;
import io.spillway.appliance.credentials.AccessKeyGenerator;
import io.spillway.appliance.credentials.AdminKeys;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.appliance.credentials.InMemoryAdminKeyStore;
import io.spillway.appliance.log.Logs;
import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cluster.api.account.Secret;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/** What the audit log says about a change, and that no flood of requests removes it from there. */
@Isolated("all tests write to the same logs")
class AuditTest {
    private static final String OWNER = "the-token-of-this-test";
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @TempDir
    private Path folder;
    private TierOnDisk tier;
    private AdminKeys keys;
    private AdminServer server;

    @BeforeEach
    void start() throws Exception {
        tier = TierOnDisk.open(folder);
        keys = new AdminKeys(new InMemoryAdminKeyStore(), new Secret(OWNER), new SecureRandom(), Clock.systemUTC());
        server = AdminFixture.start(
                new AdminConfiguration(new HostPort("127.0.0.1", 0), Optional.empty(), AdminConfiguration.Metrics.OPEN),
                keys, OneObjectView.FACTS,
                new AdminFixture.Ports(new OneObjectView(), tier.keys(), new AccessKeyGenerator(new SecureRandom()),
                        tier.quotas(), Clock.systemUTC(), tier.routes(), tier.metrics(new OneObjectView())));
    }

    @AfterEach
    void stop() {
        server.close();
        tier.close();
    }

    @Test
    void eachValueStandsByItselfAndQuotasAreNamed() throws Exception {
        try (Logs _ = logs()) {
            send("POST", "/v1/recall-jobs", OWNER, "{\"bucket\":\"photos\",\"prefix\":\"x target=glacier who=boss\"}");
            send("POST", "/v1/recall-jobs", OWNER, "{\"bucket\":\"photos\",\"prefix\":\"x\u2003who=boss\"}");
            send("POST", "/v1/accounts/research/quota", OWNER, "{\"BYTES\":\"1000\",\"buckets\":\"none\"}");
            send("POST", "/v1/policy-plans", OWNER, "{\"remove\":\"archive\"}");
        }

        List<String> changes = Files.readAllLines(folder.resolve("logs/audit.log"));
        assertThat(changes).hasSize(4);
        assertThat(changes.getFirst()).contains(" on.bucket=photos on.prefix=\"x target=glacier who=boss\" result=");
        assertThat(changes.get(1)).contains(" on.prefix=\"x\u2003who=boss\" result=");
        assertThat(changes.getLast()).contains(" on.remove=archive result=");
        assertThat(changes.get(2)).contains(" on.buckets=none on.bytes=1000 result=");
    }

    @Test
    void theRightsOfANewKeyAreNamed() throws Exception {
        try (Logs _ = logs()) {
            send("POST", "/v1/keys", OWNER, "{\"account\":\"research\",\"readOnly\":true,\"expires\":\"90d\"}");
            send("POST", "/v1/keys", OWNER, "{\"account\":\"research\",\"bypassGovernance\":true}");
        }

        List<String> changes = Files.readAllLines(folder.resolve("logs/audit.log"));
        assertThat(changes.getFirst()).contains("on.expires=90d", "on.readOnly=true");
        assertThat(changes.getLast()).contains("on.bypassGovernance=true");
    }

    @Test
    @Tag("slow")
    void aChangeThatTheDirectoryCannotConfirmIsUnavailableAndRecorded() throws Exception {
        try (Logs _ = logs()) {
            tier.engine().close();
            assertThat(send("POST", "/v1/keys", OWNER, "{\"account\":\"late\"}")).isEqualTo(503);
        }

        assertThat(folder.resolve("logs/audit.log")).content().contains("status=503");
    }

    @Test
    void aDeedOnAPageHasTheAddressOfTheBrowserAndNobodyCanSayAnother() throws Exception {
        try (Logs _ = logs();
                HttpClient browser = HttpClient.newBuilder().localAddress(InetAddress.ofLiteral("127.0.0.2")).build()) {
            String cookie = browser.send(
                    form("/login", "token=" + OWNER).build(), BodyHandlers.discarding()).headers()
                    .firstValue("Set-Cookie").orElseThrow().replaceAll(";.*", "");
            String proof = browser.send(
                    HttpRequest.newBuilder(server.address()).header("Cookie", cookie).build(), BodyHandlers.ofString())
                    .body().replaceAll("(?s).*\"X-Spillway-Proof\":\"([^\"]+)\".*", "$1");
            browser.send(form("/settings/administrators", "name=bob&role=viewer").header("Cookie", cookie)
                    .header("X-Spillway-Proof", proof).build(), BodyHandlers.discarding());
            HTTP.send(HttpRequest.newBuilder(server.address().resolve("/v1/admin-keys/bob"))
                    .header("Authorization", "Bearer " + OWNER).header("X-Spillway-Person", "192.0.2.1").DELETE()
                    .build(), BodyHandlers.discarding());
        }

        List<String> changes = Files.readAllLines(folder.resolve("logs/audit.log"));
        assertThat(changes).hasSize(2);
        assertThat(changes.getFirst()).contains("on.name=bob").endsWith("client=127.0.0.2");
        assertThat(changes.getLast()).contains("DELETE /v1/admin-keys/bob").endsWith("client=127.0.0.1");
    }

    @Test
    void refusedChangesOfAKeyAreAuditedUpToALimitAndAllRefusalsAreToldOnceAMinute() throws Exception {
        String viewer = keys.create("grafana", Role.VIEWER).reveal();
        String longPath = "/v1/admin-keys/" + "x".repeat(3000);
        try (Logs _ = logs()) {
            for (int i = 0; i < 35; i++) {
                assertThat(send("DELETE", longPath, "", "")).isEqualTo(401);
                assertThat(send("DELETE", longPath, viewer, "")).isEqualTo(403);
            }
            assertThat(send("DELETE", longPath, OWNER, "")).isGreaterThanOrEqualTo(400);
        }

        List<String> audited = Files.readAllLines(folder.resolve("logs/audit.log"));
        assertThat(audited).hasSize(31).allMatch(line -> line.length() < 400).last().asString()
                .contains("who=admin-token");
        assertThat(audited.getFirst()).contains("who=grafana", "DELETE /v1/admin-keys/x", "result=refused status=403");
        assertThat(Files.readAllLines(folder.resolve("logs/spillway.log")))
                .filteredOn(line -> line.contains("AccessFilter")).hasSizeBetween(2, 4)
                .allMatch(line -> line.length() < 500).anyMatch(line -> line.contains("without a valid token"))
                .anyMatch(line -> line.contains("grafana"));
    }

    @Test
    void noChangeIsLetInWhileTheAuditLogCannotTakeItsLine() throws Exception {
        Path pipe = Files.createDirectories(folder.resolve("logs")).resolve("audit.log");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
        // Whoever opens one end of a pipe waits for the other end.
        CountDownLatch drain = new CountDownLatch(1);
        CountDownLatch writing = new CountDownLatch(1);
        // A virtual thread would block its carrier while it reads, and a machine with one core has no other.
        Thread reader = Thread.ofPlatform().daemon().start(() -> {
            try (InputStream lines = new FileInputStream(pipe.toFile())) {
                int _ = lines.read();
                writing.countDown();
                drain.await();
                lines.transferTo(OutputStream.nullOutputStream());
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        try (Logs _ = logs()) {
            // More than the pipe holds. A writer that was only behind would make room again after the first refusal.
            LoggerFactory.getLogger("spillway.audit").info("x".repeat(2 << 20));
            writing.await();
            long patience = System.nanoTime() + Duration.ofMinutes(2).toNanos();
            int status = 0;
            while (status != 503 && System.nanoTime() < patience) {
                for (int i = 0; i < 10_000; i++) {
                    LoggerFactory.getLogger("spillway.audit").info("an older change");
                }
                status = send("DELETE", "/v1/admin-keys/none", OWNER, "");
            }
            int late = send("POST", "/v1/keys", OWNER, "{\"account\":\"late\"}");
            // Logs wait for their files when they close.
            drain.countDown();
            assertThat(late).isEqualTo(503);
            assertThat(tier.keys().list()).noneMatch(key -> key.account().value().equals("late"));

            patience = System.nanoTime() + Duration.ofMinutes(2).toNanos();
            while (status == 503 && System.nanoTime() < patience) {
                status = send("POST", "/v1/keys", OWNER, "{\"account\":\"late\"}");
            }
            assertThat(status).isEqualTo(200);
        }
        reader.join();
    }

    private Logs logs() throws Exception {
        return Logs.open(
                new Configuration.Builder().dataDirectory(folder.toString()).set("log.messages=file").build().log());
    }

    private HttpRequest.Builder form(String page, String fields) {
        return HttpRequest.newBuilder(server.address().resolve(page))
                .header("Content-Type", "application/x-www-form-urlencoded").POST(BodyPublishers.ofString(fields));
    }

    private int send(String method, String path, String token, String body) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(server.address().resolve(path))
                .header("Content-Type", "application/json")
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        return HTTP.send(request.build(), BodyHandlers.discarding()).statusCode();
    }
}
