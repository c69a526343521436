package io.spillway.system.function;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.Set;

import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.Poll;
import io.spillway.system.cluster.Nodes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.model.S3Exception;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Functions survive the loss of a node, a site or a row. */
@Tag("faults")
class FunctionRecoveryIT {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final byte[] TEXT = "anna@example.com".getBytes(UTF_8);
    @TempDir
    private Path folder;

    @Test
    void allNodesAndTheStandbyHaveThem() throws Exception {
        try (Nodes nodes = Nodes.start(folder, 3);
                var second = ApplianceProcess.start(Launch.on(folder.resolve("standby")))) {
            int leader = nodes.leader(0);
            var cli = CommandLine.of(nodes.data((leader + 1) % 3));
            var standby = CommandLine.of(folder.resolve("standby"));
            deploy(nodes.node(0), nodes.data(0), cli);
            for (int node = 0; node < 3; node++) {
                assertThat(read(nodes.node(node), nodes.data(0))).isEqualTo("[redacted]");
            }
            assertThat(Set.copyOf(cli.json("function logs f").findValuesAsText("node"))).hasSize(3);

            cli.done("site add b --endpoint", second.s3(), "--invitation",
                    standby.json("site invite").get("token").asText());
            cli.done("site replicate --buckets *");
            Poll.awaitThat("the function at the standby", SOON,
                    () -> standby.run("function test f notes/a").out().contains("[redacted]"));
            standby.refused("function delete f");

            nodes.node(leader).kill();
            Poll.awaitThat("a new leader", SOON, () -> cli.run("function test f notes/a").code() == 0);
            cli.done("function deploy --name f", CommandLine.example("hello"));
            Poll.awaitThat("the new version", SOON,
                    () -> standby.run("function test f").out().contains("hello, world"));
            cli.done("function delete f");
            Poll.awaitThat("the removal", SOON, () -> standby.done("function list").contains("no functions"));
        }
    }

    @Test
    void theySurviveKeyRotationAndRestoreAndFailClosedWhenDamaged() throws Exception {
        Path old = folder.resolve("old");
        Path cold = folder.resolve("cold");
        try (var appliance = ApplianceProcess.start(Launch.on(old))) {
            var cli = CommandLine.of(old);
            deploy(appliance, old, cli);
            cli.done("function deploy --name hi", CommandLine.example("hello"));
            cli.done("key master rotate");
            cli.done("target add cold --encryption off --type directory --path", cold);
            Poll.awaitThat("a backup", SOON, () -> cli.run("backup create --to cold").code() == 0);
        }
        Path data = folder.resolve("restored");
        var cli = CommandLine.of(data);
        assertThat(cli.run("backup restore --yes --from cold --type directory --path", cold, "--master-key",
                old.resolve("master.key")).code()).as("restored, with its inline object").isZero();
        try (var appliance = startDamaged(data, "current/f");
                var bucket = new Bucket(appliance.s3(), ApplianceCredentials.of(data), "notes")) {
            bucket.put("a", TEXT);
            assertThat(read(appliance, data)).isEqualTo("[redacted]");
        }
        try (var appliance = startDamaged(data, "module/*/5")) {
            assertThatThrownBy(() -> read(appliance, data)).isInstanceOf(S3Exception.class);
            assertThat(cli.done("function logs f")).contains("deploy it again");
        }
        try (var appliance = startDamaged(data, "versions/f")) {
            assertThatThrownBy(() -> read(appliance, data)).isInstanceOf(S3Exception.class);
            assertThat(cli.done("function list")).contains("damaged");
            cli.done("function test hi");
            cli.done("function deploy --name f --on get:notes", CommandLine.padded(folder, "redact", 200));
            assertThat(read(appliance, data)).isEqualTo("[redacted]");
        }
    }

    private void deploy(ApplianceProcess appliance, Path data, CommandLine cli) throws IOException {
        try (var bucket = new Bucket(appliance.s3(), ApplianceCredentials.of(data), "notes")) {
            bucket.create();
            bucket.put("a", TEXT);
        }
        cli.done("function deploy --name f --on get:notes", CommandLine.padded(folder, "redact", 200));
    }

    private static String read(ApplianceProcess appliance, Path data) throws IOException {
        try (var bucket = new Bucket(appliance.s3(), ApplianceCredentials.of(data), "notes")) {
            return new String(bucket.read("a").orElseThrow(), UTF_8);
        }
    }

    private static ApplianceProcess startDamaged(Path data, String row) throws Exception {
        try (var file = DriverManager.getConnection("jdbc:sqlite:" + data.resolve("directory/directory.db"));
                var update = file.prepareStatement("UPDATE setting SET value='x'||value WHERE name GLOB ?")) {
            update.setString(1, "deployment/default/" + row);
            assertThat(update.executeUpdate()).isOne();
        }
        return ApplianceProcess.start(Launch.on(data));
    }
}
