package io.spillway.system.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.Poll;
import io.spillway.system.command.AdminApi;
import io.spillway.system.command.SuppliedKey;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** An import is started on a follower's command line, and loses its leader half-way. */
@Tag("faults")
class ImportOnThreeNodesIT {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final int FILES = 200;

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"import", "offload"})
    void theNextLeaderContinuesTheImport(String verb) throws Exception {
        Path share = Files.createDirectory(folder.resolve("share"));
        for (int i = 0; i < FILES; i++) {
            Files.writeString(share.resolve("f" + i), "%20000d".formatted(i));
        }
        try (Nodes nodes = Nodes.start(folder, 3)) {
            int leader = nodes.leader(0);
            int other = (leader + 1) % 3;
            if (verb.equals("offload")) {
                nodes.spillway(other, "target", "add", "cold", "--recovery-key", SuppliedKey.FILE, "--type",
                        "directory", "--path",
                        folder.resolve("cold").toString(), "--pack-objects", "1");
                nodes.spillway(other, "policy", "apply", "--yes", Files.writeString(folder.resolve("policy.yaml"), """
                        apiVersion: spillway/v1
                        policy: archive
                        applies: { containers: [archive] }
                        rules: [{ name: all, when: object.size > 0, then: { tier: cold } }]
                        """).toString());
            }
            String id = json(
                    nodes.spillway(other, "bucket", verb, share.toString(), "archive", "--rate", "50KB", "--json"))
                    .get("transfer").asText();
            var api = new AdminApi(nodes.data(other));
            Poll.awaitThat("some files have arrived", SOON,
                    () -> {
                        JsonNode progress = api.get("/v1/transfers/" + id).get("progress");
                        // An offload counts its files only behind the packs of a whole window.
                        return progress.at("/copied/objects").asInt() > 10
                                || progress.at("/done/bytes").asInt() > 1_000_000;
                    });

            nodes.node(leader).kill();
            Poll.awaitThat("a new leader takes a change", SOON,
                    () -> nodes.spillway(other, "job", "limit", id, "default").contains("running"));

            nodes.spillway(other, "job", "wait", id);
            JsonNode job = api.get("/v1/transfers/" + id);
            assertThat(job.at("/progress/copied/objects").asInt()).as(job.toString()).isEqualTo(FILES);
            assertThat(job.at("/report/identical/objects").asInt()).isEqualTo(FILES);
            try (Bucket bucket = nodes.bucket(other, "archive")) {
                assertThat(bucket.read("f0")).contains(Files.readAllBytes(share.resolve("f0")));
            }
        }
    }

    private static JsonNode json(String text) {
        try {
            return new ObjectMapper().readTree(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
