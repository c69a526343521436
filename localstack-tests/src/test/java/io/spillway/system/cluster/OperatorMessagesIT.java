package io.spillway.system.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.command.SuppliedKey;
import io.spillway.system.function.CommandLine;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Operators learn what happened, on whichever node, and clients learn no more than they need. */
@Order(1)
class OperatorMessagesIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @TempDir
    Path folder;

    @Test
    void printedCommandsWorkAndAnOutageHidesTheTargetsLocation() throws Exception {
        Path data = folder.resolve("data");
        var cli = CommandLine.of(data);
        try (var node = EmbeddedAppliance.start(Launch.on(data).with("tier.release-grace=0s"));
                var bucket = new Bucket(node.s3(), ApplianceCredentials.of(data), "films")) {
            List<String> keys = List.of("--all", "-draft.txt", "@pom.xml");
            bucket.create();
            keys.forEach(key -> bucket.put(key, new byte[1]));
            byte[] large = new byte[100_000];
            new Random(1).nextBytes(large);
            bucket.put("large", large);
            cli.done("target add cold --recovery-key " + SuppliedKey.FILE + " --type directory --path",
                    folder.resolve("private-place"));
            cli.done("policy apply --yes", Files.writeString(folder.resolve("all.yaml"), """
                    apiVersion: spillway/v1
                    policy: all
                    applies: { containers: [films] }
                    rules:
                      - { name: small, when: object.size == 1, then: { expire: {} } }
                      - { name: large, when: object.size > 1, then: { tier: cold } }
                    """));
            cli.done("policy run all --wait");

            for (String key : keys) {
                assertThat(bucket.read(key)).isEmpty();
                String printed = cli.done("object explain films/" + key).split("spillway object expired restore ", 2)[1]
                        .strip();
                assertThat(CommandProcess
                        .within((Object[]) ("object expired restore --data " + data + " " + printed).split(" ", -1))
                        .out())
                        .startsWith("restored: 1,");
                assertThat(bucket.read(key)).isPresent();
            }

            Files.move(folder.resolve("private-place"), folder.resolve("away"));
            assertThatThrownBy(() -> bucket.read("large")).hasMessageContaining("503")
                    .hasMessageNotContainingAny("private-place", ".pack");
        }
    }

    @Test
    void theAuditLogAndRefusedAccessLogsAreReportedFromAllNodes() throws Exception {
        try (Nodes nodes = Nodes.start(folder, 3)) {
            int leader = nodes.leader(0);
            int follower = (leader + 1) % 3;
            nodes.spillway(leader, "key", "create", "--account", "at-leader");
            nodes.spillway(follower, "key", "create", "--account", "at-follower");
            nodes.node(leader).kill();
            Poll.awaitThat("a new leader", TIMEOUT,
                    () -> CommandLine.of(nodes.data(follower)).run("key create --account afterwards").code() == 0);
            assertThat(audit(nodes, follower).path("unreadNodes")).hasSize(1);
            assertThat(audit(nodes, follower).toString()).containsSubsequence("afterwards", "at-follower", "at-leader");

            int third = (leader + 2) % 3;
            nodes.node(third).kill();
            var alone = CommandLine.of(nodes.data(follower));
            Poll.awaitThat("an entry without a quorum", TIMEOUT, () -> alone.run("key disable NO-QUORUM").code() != 0
                    && alone.run("cluster audit").out().contains("NO-QUORUM"));
            assertThat(alone.run("cluster audit --search at-leader")).matches(run -> run.code() == 4)
                    .extracting(CommandProcess::out).asString().contains("at-leader").doesNotContain("at-follower");
            try (var metrics = nodes.node(follower).admin().resolve("/metrics").toURL().openStream()) {
                assertThat(new String(metrics.readAllBytes(), StandardCharsets.UTF_8))
                        .containsPattern("spillway_audit_uncopied_entries_total [1-9]");
            }
            nodes.restartEmbedded(leader);
            assertThat(Poll.until(TIMEOUT,
                    () -> Optional.of(Files.readString(nodes.data(leader).resolve("cluster-audit")))
                            .filter(copy -> copy.contains("NO-QUORUM")),
                    () -> true)).as("its copy, without a read").isPresent();
            nodes.restartEmbedded(third);
            assertThat(Poll.until(TIMEOUT, () -> Optional.of(audit(nodes, follower))
                    .filter(log -> log.has("changes") && log.path("unreadNodes").isEmpty()), () -> true).orElseThrow()
                    .toString())
                    .containsSubsequence("afterwards", "at-follower", "at-leader").containsOnlyOnce("at-follower");

            int serving = (nodes.leader(0) + 1) % 3;
            var cli = CommandLine.of(nodes.data(serving));
            try (S3Client s3 = S3Client.builder().endpointOverride(nodes.running(serving).s3()).region(Region.US_EAST_1)
                    .credentialsProvider(ApplianceCredentials.of(nodes.data(0))).forcePathStyle(true).build()) {
                s3.createBucket(request -> request.bucket("films"));
                s3.putBucketLogging(request -> request.bucket("films").bucketLoggingStatus(
                        status -> status
                                .loggingEnabled(logging -> logging.targetBucket("films").targetPrefix("logs/"))));
                s3.listObjectsV2(request -> request.bucket("films"));
                Poll.awaitThat("the alarm", TIMEOUT,
                        () -> cli.run("status").out().contains("access logs of bucket films"));
                s3.putBucketLogging(request -> request.bucket("films").bucketLoggingStatus(_ -> {}));
                Poll.awaitThat("its end", TIMEOUT, () -> !cli.done("status").contains("access logs"));
            }
        }
    }

    private static JsonNode audit(Nodes nodes, int asked) throws IOException {
        var connection = nodes.running(asked).admin().resolve("/v1/audit").toURL().openConnection();
        connection.setRequestProperty("Authorization",
                "Bearer " + Files.readString(nodes.data(asked).resolve("admin-token")).strip());
        try (var body = connection.getInputStream()) {
            return new ObjectMapper().readTree(body);
        }
    }
}
