package io.spillway.system.transfer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.cluster.api.FreePorts;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.appliance.Snapshots;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.release.Release;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The ledger of freed files outlasts an upgrade, a restore and a failover. */
class LedgerIT {
    private static final String NOTE = "ARCHIVED-BY-SPILLWAY.txt";
    private static final int SIZE = 1000;

    private Path folder;
    private Path share;
    private Operator operator;

    private interface Commands {
        CommandProcess run(Object... words) throws Exception;
    }

    @BeforeEach
    void createShare(@TempDir Path temporary) throws IOException {
        folder = temporary.toRealPath();
        share = folder.resolve("share");
        operator = new Operator(folder.resolve("data"));
    }

    @Test
    void aShareThatFormat26FreedIsMigratedOnce() throws Exception {
        write("listed/file", "listed/replaced", "no-note/file", "no-note/lost", "early/file", "gone/file", "gone/kept",
                "moved/file");
        Path release = Release.FORMAT_26.lib();
        try (var old = ApplianceProcess.start(Launch.on(operator.data()).of(release));
                S3Client s3 = openS3(old, operator)) {
            offloadAndFree(words -> CommandProcess.ofRelease(release, words));
            s3.putObject(put -> put.bucket("archive").key("nas/listed/replaced"), RequestBody.fromString("a client's"));
            s3.deleteObject(delete -> delete.bucket("archive").key("nas/gone/file").versionId("null"));
        }
        Files.delete(share.resolve("no-note/" + NOTE));
        Files.move(share.resolve("moved"), share.resolve("renamed"));

        try (RunningAppliance appliance = start(operator); S3Client s3 = openS3(appliance, operator)) {
            operator.ask("bucket", "put-back", "archive/nas", share, "early", "--wait");
            assertThat(share.resolve("early").toFile().list()).as("before the upgrade is finished")
                    .containsExactly("file");
            operator.ask("cluster", "upgrade", "finish", "--yes");

            Poll.awaitThat("the migration", Operator.SOON, () -> listLedger(operator).size() == 6);
            assertThat(listLedger(operator)).filteredOn(line -> line.endsWith("doubtful")).hasSize(3)
                    .allMatch(line -> line.contains("no-note/") || line.contains("moved/file"));
            assertGuarded(s3, "no-note/lost");

            assertThat(operator.findings(operator.exits(4, "bucket", "put-back", "archive/nas", share, "--wait")))
                    .contains("doubtful no-note/file", "doubtful no-note/lost", "not-in-bucket gone/file");
            assertAreBack("listed/file", "listed/replaced", "gone/kept");
            assertThat(share.resolve("no-note")).isEmptyDirectory();
            assertThat(share.resolve("gone/" + NOTE)).as("the only trace of the lost file").exists();

            operator.ask("bucket", "put-back", "archive/nas", share, "no-note/file", "--wait");
            operator.ask("bucket", "put-back", "archive/nas", share, "no-note", "--all", "--wait");
            operator.ask("bucket", "put-back", "archive/nas", share, "moved", "--all", "--wait");
            assertAreBack("no-note/file", "no-note/lost", "moved/file");
            assertThat(listLedger(operator)).isEmpty();
        }
    }

    @Test
    void aSecondSiteAndARestoredApplianceGuardAndPutBackWhatWasFreed() throws Exception {
        write("a/first", "a/second", "a/deleted");
        var second = new Operator(folder.resolve("second"));
        Path targetAtFailover = folder.resolve("cold-at-failover");
        try (var _ = start(operator); RunningAppliance site = start(second); S3Client s3 = openS3(site, second)) {
            operator.ask("site", "add", "second", "--endpoint", site.s3(), "--share-credentials", "--buckets", "*",
                    "--invitation", second.ask("site", "invite").get("token").asText());
            offloadAndFree(CommandProcess::within, "--exclude", "deleted", "--idle", "0s", "--accept",
                    "hidden-attributes");
            Files.delete(share.resolve("a/deleted"));
            Files.delete(share.resolve("a/" + NOTE));
            Snapshots.copy(folder.resolve("cold"), targetAtFailover);
            Poll.awaitThat("equal sites", Operator.SOON, () -> operator.run("site", "verify").code() == 0);
            second.ask("site", "promote", "--yes");

            assertGuarded(s3, "a/first");
            second.ask("bucket", "put-back", "archive/nas", share, "--exclude", "second", "--wait");
            assertThat(share.resolve("a").toFile().list()).containsExactly("first");
        }

        Snapshots.revert(folder.resolve("cold"), targetAtFailover);
        var restored = new Operator(folder.resolve("restored"));
        restored.ask("backup", "restore", "--from", "cold", "--yes", "--master-key",
                operator.data().resolve("master.key"),
                "--type", "directory", "--path", folder.resolve("cold"));
        try (RunningAppliance appliance = start(restored)) {
            Poll.awaitThat("the bucket", Operator.SOON, () -> listLedger(restored).size() == 2);
            restored.ask("bucket", "put-back", "archive/nas", share, "--wait");
            assertAreBack("a/first", "a/second");
            assertThat(share.resolve("a/deleted")).as("restored at %s", appliance.s3()).doesNotExist();
        }
    }

    private void write(String... names) throws IOException {
        for (String name : names) {
            Operator.oldFile(share, name, SIZE);
        }
    }

    private void assertAreBack(String... names) {
        for (String name : names) {
            assertThat(share.resolve(name)).hasBinaryContent(Operator.bytes(name, SIZE));
        }
    }

    private static void assertGuarded(S3Client s3, String name) {
        assertThatThrownBy(
                () -> s3.deleteObject(delete -> delete.bucket("archive").key("nas/" + name).versionId("null")))
                .hasMessageContaining("only copy");
    }

    private static List<String> listLedger(Operator node) {
        return node.run("bucket", "ledger", "list", "archive").out().lines().filter(line -> line.contains("version"))
                .toList();
    }

    private static RunningAppliance start(Operator node) throws IOException {
        return EmbeddedAppliance.start(Launch.on(node.data()).atPort(FreePorts.reserve()), Clock.systemUTC());
    }

    private static S3Client openS3(RunningAppliance appliance, Operator node) throws IOException {
        return Operator.s3(appliance.s3(), ApplianceCredentials.of(node.data()));
    }

    private void offloadAndFree(Commands commands, Object... options) throws Exception {
        Path cold = folder.resolve("cold");
        succeed(commands, "target", "add", "cold", "--encryption", "off", "--type", "directory", "--path", cold);
        succeed(commands, "policy", "apply", "--yes", Files.writeString(folder.resolve("policy.yaml"), """
                apiVersion: spillway/v1
                policy: archive
                applies: { containers: [archive] }
                rules: [{ name: old, when: object.age > days(730), then: { tier: cold } }]
                """));
        succeed(commands, "bucket", "offload", share, "archive/nas", "--wait", "--yes");
        String receipt = new ObjectMapper().readTree(commands.run("backup", "restore", "--rehearse", "--from", "cold",
                "--json", "--type", "directory", "--path", cold, "--data", folder.resolve("rehearsal")).out())
                .required("receipt").asText();
        succeed(commands, "node", "folder", "add", "--free", share);
        succeed(commands, Stream.concat(Stream.of("bucket", "free-source", share, "archive/nas", "--rehearsal", receipt,
                "--grace", "0s", "--yes", "--wait"), Stream.of(options)).toArray());
    }

    private void succeed(Commands commands, Object... words) throws Exception {
        CommandProcess command = commands
                .run(Stream.concat(Stream.of(words), Stream.of("--data", operator.data())).toArray());
        assertThat(command.code()).as(command.out() + command.err()).isZero();
    }
}
