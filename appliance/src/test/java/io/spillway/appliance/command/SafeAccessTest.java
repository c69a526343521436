package io.spillway.appliance.command;

import java.io.RandomAccessFile;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

import io.spillway.admin.AdminClient;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.credentials.RootCredentials;
import io.spillway.appliance.wiring.Appliance;
import io.spillway.cluster.datadirectory.AdminToken;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The defaults that guard the admin port and the root key. Isolated, because an appliance takes over logging. */
@Isolated
class SafeAccessTest {
    @TempDir
    Path data;

    private Appliance start(String admin, Map<String, String> environment) throws Exception {
        return Appliance.start(new Configuration.Builder().environment(environment).dataDirectory(data.toString())
                .s3("127.0.0.1:0").adminAddress(admin).build(), "test", environment, Clock.systemUTC(),
                Optional.empty());
    }

    private static HttpResponse<String> get(HttpClient http, String url, String token) throws Exception {
        return http.send(HttpRequest.newBuilder(URI.create(url)).header("Authorization", "Bearer " + token).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static Map<String, String> rootKey(String id, String secret) {
        return Map.of("SPILLWAY_ROOT_ACCESS_KEY", id, "SPILLWAY_ROOT_SECRET_KEY", secret);
    }

    @Test
    void offLoopbackOnlyHealthChecksAnswerWithoutTlsAndMetricsNeedAToken() throws Exception {
        Path certificate = data.resolve("admin-tls.crt");
        try (Appliance appliance = start("0.0.0.0:0", Map.of());
                HttpClient http = AdminClient.http(Optional.of(certificate))) {
            String at = "://127.0.0.1:" + appliance.admin().getPort();
            String token = AdminToken.read(data).reveal();

            assertThat(get(http, "http" + at + "/health/live", "none").statusCode()).isEqualTo(200);
            assertThat(get(http, "http" + at + "/health/ready", "none").statusCode()).isEqualTo(200);
            assertThat(get(http, "http" + at + "/health/primary?namespace=default", "none").statusCode())
                    .isEqualTo(200);
            for (String path : new String[]{"/metrics", "/v1/status", "/login", "/health/live/../../v1/status"}) {
                assertThat(get(http, "http" + at + path, token).body()).contains("requires TLS");
            }
            assertThat(get(http, "https" + at + "/v1/services/" + UUID.randomUUID() + "/drain", token).body())
                    .contains("there is no node or volume");
            assertThat(get(http, "https" + at + "/metrics", "none").statusCode()).isEqualTo(401);
            assertThat(get(http, "https" + at + "/metrics", token).statusCode()).isEqualTo(200);
            assertThat(CommandRun.of("key", "list", "--admin", "https" + at, "--token", token, "--certificate",
                    certificate).code()).isZero();
        }
        String generated = Files.readString(certificate);
        try (Appliance _ = start("127.0.0.1:0", Map.of("SPILLWAY_ADMIN_TLS_ENABLED", "yes"))) {
            assertThat(certificate).hasContent(generated);
            assertThat(CommandRun.of("key", "list", "--data", data).code()).isZero();
        }
        try (Appliance appliance = start("0.0.0.0:0", Map.of("SPILLWAY_ADMIN_TLS_ENABLED", "no"));
                HttpClient http = AdminClient.http(Optional.empty())) {
            assertThat(get(http, "http://127.0.0.1:" + appliance.admin().getPort() + "/metrics", "none").statusCode())
                    .isEqualTo(401);
        }
    }

    @Test
    void aDeletedRootKeyStaysDeletedAndItsIdCanGetANewSecret() throws Exception {
        start("127.0.0.1:0", rootKey("first-root", "leaked-secret")).close();
        Files.delete(data.resolve("credentials"));
        try (Appliance _ = start("127.0.0.1:0", Map.of())) {
            assertThat(CommandRun.of("key", "delete", "first-root", "--data", data).code()).isZero();
        }
        Files.delete(data.resolve("credentials"));
        try (Appliance _ = start("127.0.0.1:0", rootKey("first-root", "leaked-secret"))) {
            assertThat(CommandRun.of("key", "list", "--data", data).out()).contains("default")
                    .doesNotContain("first-root");
            DisasterScenario.await(() -> CommandRun.of("status", "--data", data).out().contains("root key first-root"));
        }
        Files.delete(data.resolve("credentials"));
        try (Appliance _ = start("127.0.0.1:0", rootKey("first-root", "fresh-secret"))) {
            assertThat(CommandRun.of("key", "list", "--data", data).out()).contains("first-root");
        }
    }

    @Test
    void aRootKeyThatAnEarlierReleaseDeletedDoesNotReturnWithItsFile() throws Exception {
        Path file = data.resolve("credentials");
        start("127.0.0.1:0", rootKey("second-root", "other-secret")).close();
        // That release left no mark of the deletion.
        Files.writeString(file, Files.readString(file).replace("second-root", "first-root"));
        Files.setLastModifiedTime(file, FileTime.from(Instant.now().minus(Duration.ofDays(30))));
        for (var environment : List.of(Map.<String, String>of(), rootKey("first-root", "other-secret"))) {
            try (Appliance _ = start("127.0.0.1:0", environment)) {
                assertThat(CommandRun.of("key", "list", "--data", data).out()).doesNotContain("first-root");
            }
        }
    }

    private static boolean works(Appliance appliance, String id, String secret) {
        try (S3Client s3 = S3Client.builder().endpointOverride(appliance.s3()).region(Region.US_EAST_1)
                .credentialsProvider(() -> AwsBasicCredentials.create(id, secret)).build()) {
            return s3.listBuckets().buckets().isEmpty();
        } catch (S3Exception _) {
            return false;
        }
    }

    @Test
    @Tag("slow")
    void aChangedRootKeyReplacesTheFormerOneWhichDoesNotReturn() throws Exception {
        start("127.0.0.1:0", rootKey("root", "leaked-secret")).close();
        try (Appliance appliance = start("127.0.0.1:0", rootKey("root", "second-secret"))) {
            assertThat(works(appliance, "root", "second-secret")).isTrue();
            assertThat(works(appliance, "root", "leaked-secret")).isFalse();
        }
        try (Appliance appliance = start("127.0.0.1:0", rootKey("root", "leaked-secret"))) {
            assertThat(works(appliance, "root", "leaked-secret")).isFalse();
            assertThat(works(appliance, "root", "second-secret")).isTrue();
            DisasterScenario.await(() -> CommandRun.of("status", "--data", data).out().contains("root key root"));
        }
        try (Appliance appliance = start("127.0.0.1:0", rootKey("other", "third-secret"))) {
            assertThat(works(appliance, "other", "third-secret")).isTrue();
            assertThat(works(appliance, "root", "second-secret")).isFalse();
        }
        assertThat(data.resolve("credentials")).content().contains("third-secret");
    }

    @Test
    @Tag("slow")
    void withoutItsFileANodeTakesTheKeyOfItsEnvironmentEvenAfterATypo() throws Exception {
        start("127.0.0.1:0", rootKey("root", "right-secret")).close();
        start("127.0.0.1:0", rootKey("root", "mistyped-secret")).close();
        Files.delete(data.resolve("credentials"));

        try (Appliance appliance = start("127.0.0.1:0", rootKey("root", "right-secret"))) {
            assertThat(works(appliance, "root", "right-secret")).isTrue();
            assertThat(works(appliance, "root", "mistyped-secret")).isFalse();
        }
    }

    @Test
    @Tag("slow")
    void aKeyWithAnotherIdReplacesTheFormerOneEvenWithoutTheFile() throws Exception {
        start("127.0.0.1:0", rootKey("root", "right-secret")).close();
        start("127.0.0.1:0", rootKey("rooot", "right-secret")).close();
        Files.delete(data.resolve("credentials"));
        try (Appliance appliance = start("127.0.0.1:0", rootKey("root", "right-secret"))) {
            assertThat(works(appliance, "root", "right-secret")).isTrue();
            assertThat(works(appliance, "rooot", "right-secret")).isFalse();
        }

        Files.delete(data.resolve("credentials"));
        // This start is killed once it has written the file.
        var _ = RootCredentials.loadOrCreate(data, rootKey("fresh", "third-secret"), () -> null);
        try (Appliance appliance = start("127.0.0.1:0", rootKey("fresh", "third-secret"))) {
            assertThat(works(appliance, "fresh", "third-secret")).isTrue();
            assertThat(works(appliance, "root", "right-secret")).isFalse();
            DisasterScenario.await(() -> CommandRun.of("cluster", "audit", "--json", "--data", data).out()
                    .contains("accessKeyId fresh, former root"));
        }
    }

    @Test
    void aHugeCredentialsFileIsRefused() throws Exception {
        start("127.0.0.1:0", Map.of()).close();
        try (var file = new RandomAccessFile(data.resolve("credentials").toFile(), "rw")) {
            file.setLength(3L << 30);
        }
        assertThatThrownBy(() -> start("127.0.0.1:0", Map.of()).close()).hasMessageContaining("too large");
    }
}
