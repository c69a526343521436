package io.spillway.system.encryption;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.Poll;
import io.spillway.system.cluster.Nodes;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.server.ScriptedServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.spillway.system.encryption.Site.BUCKET;
import static io.spillway.system.encryption.Site.PLAIN;
import static io.spillway.system.encryption.Site.S3;
import static io.spillway.system.encryption.Site.refused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Object keys and the master key with the transit engine of a real Vault. */
@Tag("s3-services")
class VaultIT {
    private static final String WRAP = "encryption.vault.master-key=master";

    private final String root = UUID.randomUUID().toString();
    @TempDir
    Path folder;
    private Path token;
    private ScriptedServer vault;
    private String[] connection;

    @BeforeEach
    void start() throws Exception {
        token = folder.resolve("token");
        vault = ScriptedServer.start("vault.sh", List.of(root), started -> started.output().contains("Root Token:"));
        connection = new String[]{"encryption.vault.address=" + vault.endpoint() + "/v1/transit",
                "encryption.vault.token-file=" + token};
        post("sys/mounts/transit", Map.of("type", "transit"));
        for (String key : List.of("standard", "payroll", "master")) {
            post("transit/keys/" + key, Map.of());
        }
        allow("datakey/plaintext", "decrypt");
    }

    @AfterEach
    void stop() throws IOException {
        vault.close();
    }

    private void allow(String... operations) throws Exception {
        post("sys/policies/acl/spillway", Map.of("policy", Stream.of(operations)
                .map("path \"transit/%s/*\" { capabilities = [\"update\"] }\n"::formatted)
                .collect(Collectors.joining())));
        Files.writeString(token,
                post("auth/token/create", Map.of("policies", List.of("spillway"))).at("/auth/client_token").asText());
    }

    @Test
    void vaultDecidesWhetherObjectsCanBeRead() throws Exception {
        try (Site site = new Site(
                Site.on(folder.resolve("data")).with(connection).with("encryption.vault.key=standard")).withBucket()) {
            Files.writeString(token, "expired");
            refused(403, "AccessDenied", () -> site.put("early", 1, S3));
            allow("datakey/plaintext", "decrypt");

            site.putAll();
            assertThat(folder.resolve("data/encryption")).as("the built-in key store").doesNotExist();
            refused(400, "KMS.NotFoundException", () -> site.put("bad", 1, Site.kms("unknown")));
            refused(400, "KMS.NotFoundException", () -> site.put("bad", 1, Site.kms("../plaintext/payroll")));
            post("transit/keys/payroll/rotate", Map.of());
            site.assertAllReadable();

            post("transit/keys/payroll/config", Map.of("min_decryption_version", 2));
            refused(403, "AccessDenied", () -> site.get("kms100", PLAIN));
            post("sys/seal", Map.of());
            refused(503, "ServiceUnavailable", () -> site.get("s3100", PLAIN));
            assertThat(((ApplianceProcess) site.process).output()).doesNotContain(Files.readString(token));
        }
    }

    @Test
    void aNewNodeNeedsVaultToStartAndToBeRestored() throws Exception {
        Launch old = Site.on(folder.resolve("old")).with(connection).with(WRAP);
        try (Site site = new Site(old).withBucket()) {
            assertWrapped(old, 1);
            Path share = Files.createDirectory(folder.resolve("share"));
            Files.write(share.resolve("imported"), Site.text(100));
            site.ask("bucket", "import", share, BUCKET, "--wait");
            site.put("secret", 300_000, S3);
            site.ask("target", "add", "cold", "--encryption", "off", "--type", "directory", "--path",
                    folder.resolve("cold"));
            site.uploadAll(folder);
            post("transit/keys/master/rotate", Map.of());
            site.ask("key", "master", "rotate");
            post("transit/keys/master/config", Map.of("min_decryption_version", 2));
            Poll.awaitThat("a backup", Site.SOON, () -> site.run("backup", "create", "--to", "cold").code() == 0);
        }
        Launch restored = Site.on(folder.resolve("new")).with(connection).with(WRAP);
        List<Object> restore = new ArrayList<>(
                List.of("backup", "restore", "--yes", "--from", "cold", "--type", "directory", "--path",
                        folder.resolve("cold"),
                        "--master-key", masterKey(old), "--data", restored.data()));
        assertThat(CommandProcess.within(restore.toArray()).err()).contains("encryption.vault.address");
        restore.addAll(List.of("--set", connection[0], "--set", connection[1]));
        assertThat(CommandProcess.within(restore.toArray())).matches(run -> run.code() == 0);
        try (Site site = new Site(restored).withKeyOf(old)) {
            post("sys/seal", Map.of());
            assertThat(site.run("key", "master", "rotate").toString()).contains("Vault is sealed");
            assertWrapped(restored, 2);
            site.assertText("secret", 300_000, S3);
        }
        assertThatThrownBy(() -> new Site(restored).close())
                .hasMessageContainingAll("the master key cannot be unwrapped", "Vault is sealed")
                .hasMessageNotContaining("\tat ");
    }

    @Test
    void theRecoveryKeyRestoresAfterTheTransitKeyIsLost() throws Exception {
        Path paper = folder.resolve("paper");
        try (Site site = new Site(Site.on(folder.resolve("old")).with(connection).with(WRAP)).withBucket()) {
            site.put("secret", 100, S3);
            Files.writeString(paper, site.ask("target", "add", "cold", "--type", "directory", "--path",
                    folder.resolve("cold"), "--encryption", "on").findPath("recoveryKey").asText());
            site.ask("key", "recovery", "check", "--recovery-key", paper);
            site.tierAll(folder);
            Poll.awaitThat("a backup", Site.SOON, () -> site.run("backup", "create", "--to", "cold").code() == 0);
        }
        post("transit/keys/master/rotate", Map.of());
        post("transit/keys/master/config", Map.of("min_decryption_version", 2));
        Launch restored = Site.on(folder.resolve("new")).with(connection).with(WRAP);
        assertThat(CommandProcess
                .within("backup", "restore", "--yes", "--from", "cold", "--type", "directory", "--path",
                        folder.resolve("cold"),
                        "--recovery-key", paper,
                        "--data", restored.data(), "--set", connection[0], "--set", connection[1], "--set", WRAP)
                .toString()).contains("restored from target cold");
        assertWrapped(restored, 2);
        try (Site site = new Site(restored)) {
            site.assertText("secret", 100, S3);
        }
    }

    @Test
    void anExistingMasterKeyMovesIntoVaultAndBack() throws Exception {
        Launch local = Site.on(folder.resolve("data"));
        try (Site site = new Site(local).withBucket()) {
            site.put("secret", 100, S3);
        }
        String wrappedForFormerKey = accountKeyForTargets(local);
        try (Site site = new Site(local.with(connection).with(WRAP))) {
            assertThat(site.run("status").out()).containsIgnoringWhitespaces("spillway key master rotate");
            allow("datakey/plaintext");
            assertThat(site.run("key", "master", "rotate").toString()).contains("cannot be unwrapped");
            assertThat(masterKey(local)).hasSize(32);
            allow("datakey/plaintext", "decrypt");
            assertThat(site.ask("key", "master", "rotate").path("vaultKey").asText()).isEqualTo("master");
            assertWrapped(local, 1);
            assertThat(accountKeyForTargets(local)).isNotEqualTo(wrappedForFormerKey);
            assertThat(site.run("status").out()).doesNotContain("master-key");
        }
        try (Site site = new Site(local.with(connection))) {
            assertThat(site.run("status").out()).contains("encryption.vault.master-key is unset");
            site.ask("key", "master", "rotate");
            assertThat(masterKey(local)).hasSize(32);
        }
        try (Site site = new Site(local)) {
            site.assertText("secret", 100, S3);
        }
    }

    @Test
    void aNodeThatCannotUnwrapNeitherJoinsNorLetsARotationPass() throws Exception {
        Launch first = Site.on(folder.resolve("a")).with(connection).with(WRAP,
                "cluster.address=127.0.0.1:" + Nodes.freePorts());
        try (Site a = new Site(first).withBucket()) {
            Path ownToken = Files.writeString(folder.resolve("own-token"), "expired");
            Launch second = Site.on(folder.resolve("b"))
                    .with(connection[0], "encryption.vault.token-file=" + ownToken, WRAP,
                            "cluster.address=127.0.0.1:" + Nodes.freePorts())
                    .joining(a.ask("node", "invite").get("token").asText());
            assertThatThrownBy(() -> new Site(second).close())
                    .hasMessageContaining("the master key cannot be unwrapped");
            a.put("secret", 100, S3);
            Files.writeString(ownToken, Files.readString(token));
            try (Site b = new Site(second)) {
                post("transit/keys/master/rotate", Map.of());
                Files.writeString(ownToken, "expired");
                assertThat(a.run("key", "master", "rotate").toString()).contains("Vault");
                assertWrapped(second, 1);
                Files.writeString(ownToken, Files.readString(token));
                a.ask("key", "master", "rotate");
                assertWrapped(first, 2);
                assertThat(masterKey(second)).hasSameBinaryContentAs(masterKey(first));
                b.assertText("secret", 100, S3);
            }
        }
    }

    private static Path masterKey(Launch node) {
        return node.data().resolve("master.key");
    }

    private static void assertWrapped(Launch node, int keyVersion) {
        assertThat(masterKey(node)).content()
                .matches("spillway master key 1\nvault master:vault:v" + keyVersion + ":\\S+\n+");
    }

    private static String accountKeyForTargets(Launch node) throws IOException {
        try (var keys = Files.newDirectoryStream(node.data().resolve("encryption"), "*.key")) {
            return Files.readString(keys.iterator().next()).split("wrapped=", 2)[1];
        }
    }

    private JsonNode post(String path, Map<String, Object> body) throws Exception {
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
