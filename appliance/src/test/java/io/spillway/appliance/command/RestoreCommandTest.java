package io.spillway.appliance.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cli.common.ExitCode;
import io.spillway.cluster.api.LiveFolder;
import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.tiering.status.TierStatistics;
import io.spillway.tiering.targets.TargetRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Restores from the target of a node that is not lost at all. */
class RestoreCommandTest {
    @TempDir
    private Path folder;

    private TierOnDisk live;

    @BeforeEach
    void start() throws Exception {
        live = TierOnDisk.open(folder.resolve("live"));
        live.createBucket("raw-1");
        live.put("raw-1", "only here", new byte[100_000]);
        live.routes().targets().add(new TargetRequest("cold", "directory",
                Map.of("path", folder.resolve("target").toString(), "encryption", "off"), Map.of()));
        assertThat(live.routes().engine().backups().backUp("cold", _ -> {}).orElseThrow().isComplete()).isTrue();
    }

    @AfterEach
    void stop() {
        live.close();
    }

    @Test
    void aRehearsalChangesNothingAndSaysWhatWouldBeLost() throws Exception {
        Map<Path, Long> before = files();

        CommandRun run = restore("--rehearse");

        assertThat(run.err()).isEmpty();
        assertThat(run.code()).as("an object would be lost").isEqualTo(ExitCode.PARTLY);
        assertThat(run.out()).contains("raw-1", "would not be restored: the bytes of 1 object ", "it would take about",
                "nothing was changed in the target");
        assertThat(files()).isEqualTo(before);
        assertThat(Files.readString(folder.resolve("second/lost-objects.jsonl"))).contains("only here");
        stillOurs();
        assertThat(restore("--rehearse").code()).as("the folder can be used again").isEqualTo(ExitCode.PARTLY);
    }

    @Test
    void aRestoreAsksBeforeItTakesTheTargetOver() throws Exception {
        CommandRun run = restore();

        assertThat(run.code()).isEqualTo(ExitCode.FAILED);
        assertThat(run.err()).contains("takes it over", "--rehearse", "--yes");
        stillOurs();
    }

    @Test
    void aTargetThatWasTakenOverIsToldAndCanBeTakenBack() throws Exception {
        assertThat(restore("--yes").code()).isEqualTo(ExitCode.PARTLY);

        live.routes().engine().targetChecks().checkTargets();

        assertThat(live.routes().engine().alarms()).singleElement().extracting(Alarm::subject)
                .isEqualTo("target cold");
        assertThat(live.routes().targets().list().getFirst().owner()).isEqualTo("another node");
        live.put("raw-1", "newer", new byte[10]);
        assertThat(live.routes().engine().backups().backUp("cold", _ -> {}).orElseThrow().isComplete()).isFalse();

        assertThat(live.routes().targets().takeOver("cold").owner()).isEqualTo("this node");

        live.routes().engine().targetChecks().checkTargets();
        assertThat(live.routes().engine().backups().backUp("cold", _ -> {}).orElseThrow().isComplete()).isTrue();
        assertThat(live.routes().engine().alarms()).isEmpty();
        assertThat(restore("--rehearse", "--json").out()).as("its backups are the newest again")
                .contains("\"objects\":2");
    }

    @Test
    void theRestoredNodeSaysWhatIsLostUntilItIsPutAgain() throws Exception {
        CommandRun run = CommandRun.of("backup", "restore", "--from", "cold", "--type", "directory", "--path",
                folder.resolve("target"), "--data", folder.resolve("again/data"), "--yes", "--json");
        var answer = AdminClient.read(run.out(), RestoreCommand.RestoreAnswer.class);
        var identity = new NodeIdentity(NodeIdentity.FORMAT, new ClusterId(UUID.fromString(answer.cluster())),
                new NodeId(UUID.fromString(answer.node())), Instant.now());
        // A node that joins later has the directory, but neither of these files.
        Files.delete(folder.resolve("again/data/lost-objects.jsonl"));
        Files.delete(folder.resolve("again/data/directory/restored"));
        try (TierOnDisk node = TierOnDisk.open(folder.resolve("again"), identity, Clock.systemUTC())) {
            TierStatistics.Count count = node.routes().census().latest().orElseThrow();
            assertThat(count.lostObjects()).isEqualTo(1);
            assertThat(count.lostBytes()).isEqualTo(100_000);
            assertThat(count.lostBytes(NamespaceName.DEFAULT)).isEqualTo(100_000);

            node.put("raw-1", "only here", new byte[10]);
        }
        try (TierOnDisk node = TierOnDisk.open(folder.resolve("again"), identity, Clock.systemUTC())) {
            assertThat(node.routes().census().latest().orElseThrow().lostObjects()).isZero();
        }
    }

    private void stillOurs() throws Exception {
        live.put("raw-1", "newer", new byte[10]);
        assertThat(live.routes().engine().backups().backUp("cold", _ -> {}).orElseThrow().isComplete()).isTrue();
        assertThat(live.routes().engine().alarms()).isEmpty();
    }

    private CommandRun restore(String... more) {
        return CommandRun.of(Stream.concat(
                Stream.of("backup", "restore", "--from", "cold", "--type", "directory", "--path",
                        folder.resolve("target"),
                        "--data", folder.resolve(List.of(more).contains("--yes") ? "restored" : "second")),
                Stream.of(more)).toArray());
    }

    /** Every file of the target, with the time of its last change. */
    private Map<Path, Long> files() throws IOException {
        Map<Path, Long> files = new TreeMap<>();
        try (Stream<Path> walk = LiveFolder.walk(folder.resolve("target"))) {
            for (Path file : walk.toList()) {
                files.put(file, Files.getLastModifiedTime(file).toMillis());
            }
        }
        return files;
    }
}
