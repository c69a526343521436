package io.spillway.system.encryption;

import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.system.server.ScriptedServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.spillway.system.encryption.Site.PLAIN;
import static io.spillway.system.encryption.Site.S3;
import static io.spillway.system.encryption.Site.refused;
import static org.assertj.core.api.Assertions.assertThat;
/** SSE-KMS and SSE-S3 with the transit engine of a real Vault. */
@Tag("s3-services")
class VaultIT {
    private final String root = UUID.randomUUID().toString();

    @Test
    void vaultDecidesWhetherObjectsCanBeRead(@TempDir Path folder) throws Exception {
        Path token = folder.resolve("token");
        try (ScriptedServer vault = ScriptedServer.start("vault.sh", List.of(root),
                started -> started.output().contains("Root Token:"));
                Site site = new Site(Site.on(folder.resolve("data")).with(
                        "encryption.vault.address=" + vault.endpoint() + "/v1/transit",
                        "encryption.vault.token-file=" + token, "encryption.vault.key=standard")).withBucket()) {
            post(vault, "sys/mounts/transit", Map.of("type", "transit"));
            post(vault, "transit/keys/standard", Map.of());
            post(vault, "transit/keys/payroll", Map.of());
            post(vault, "sys/policies/acl/spillway", Map.of("policy", """
                    path "transit/datakey/plaintext/*" { capabilities = ["update"] }
                    path "transit/decrypt/*" { capabilities = ["update"] }
                    """));
            Files.writeString(token, "expired");
            refused(403, "AccessDenied", () -> site.put("early", 1, S3));
            Files.writeString(token, post(vault, "auth/token/create", Map.of("policies", List.of("spillway")))
                    .at("/auth/client_token").asText());

            site.putAll();
            assertThat(folder.resolve("data/encryption")).as("the built-in key store").doesNotExist();
            refused(400, "KMS.NotFoundException", () -> site.put("bad", 1, Site.kms("unknown")));
            refused(400, "KMS.NotFoundException", () -> site.put("bad", 1, Site.kms("../plaintext/payroll")));
            post(vault, "transit/keys/payroll/rotate", Map.of());
            site.assertAllReadable();

            post(vault, "transit/keys/payroll/config", Map.of("min_decryption_version", 2));
            refused(403, "AccessDenied", () -> site.get("kms100", PLAIN));
            post(vault, "sys/seal", Map.of());
            refused(503, "ServiceUnavailable", () -> site.get("s3100", PLAIN));
            assertThat(site.process.output()).doesNotContain(Files.readString(token));
        }
    }

    private JsonNode post(ScriptedServer vault, String path, Map<String, Object> body) throws Exception {
        ObjectMapper json = new ObjectMapper();
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> response = client.send(
                    HttpRequest.newBuilder(vault.endpoint().resolve("/v1/" + path)).header("X-Vault-Token", root)
                            .POST(HttpRequest.BodyPublishers.ofString(json.writeValueAsString(body))).build(),
                    HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isLessThan(300);
            return json.readTree(response.body());
        }
    }
}
