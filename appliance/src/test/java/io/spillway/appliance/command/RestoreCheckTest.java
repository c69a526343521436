package io.spillway.appliance.command;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.tiering.backup.BackupRun;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class RestoreCheckTest extends DisasterScenario {
    private final NodeIdentity identity = NodeIdentity.fresh(Clock.systemUTC());
    private TierOnDisk node;

    @BeforeEach
    void tierAndCheck() throws Exception {
        node = start("old", identity);
        addTarget(node, "cold", "encryption", "on");
        tier(node, "docs", "k", "cold");
        check();
    }

    private void check() throws Exception {
        BackupRun run = node.routes().backups().begin("cold");
        await(() -> node.routes().backups().find(run.id()).orElseThrow().state().isOver());
    }

    @Test
    void missingKeysAndACorruptBackupAreWrittenAgain() throws Exception {
        for (Path key : files("cold", "/keys/")) {
            Files.delete(key);
        }
        for (Path backup : files("cold", "/backups/")) {
            byte[] bytes = Files.readAllBytes(backup);
            bytes[bytes.length / 2] ^= 1;
            Files.write(backup, bytes);
        }

        check();

        assertThat(answer(restore("cold", "--rehearse")).problems()).isEmpty();
        assertThat(node.routes().engine().alarms()).isEmpty();
    }

    @Test
    void theKeysThatARestoredNodeWrapsAgainRaiseNoAlarm() throws Exception {
        node.close();
        node = start(restore("cold"));

        var _ = node.routes().engine().auditor().requestAudit("cold");
        node.routes().engine().auditor().runDueAudits();

        assertThat(node.routes().engine().alarms()).isEmpty();
    }

    @Test
    void aMissingPackRaisesAnAlarmAndLeavesTheLastSuccessUntilItIsBack() throws Exception {
        Instant passed = node.routes().backups().lastCheck("cold").orElseThrow();
        Path pack = files("cold", ".pack").getFirst();
        Files.move(pack, folder.resolve("aside"));
        ahead = Duration.ofHours(1);

        auditAndCheck();

        assertThat(node.routes().backups().lastCheck("cold")).contains(passed);
        assertThat(node.routes().backups().list().getFirst().failedCheck()).isPresent();
        assertThat(node.routes().engine().alarms())
                .anyMatch(alarm -> alarm.subject().equals("restore from target cold"));
        assertThat(answer(restore("cold", "--rehearse")).problems()).singleElement().asString().contains("bucket docs",
                "target audit cold");
        Files.move(folder.resolve("aside"), pack);
        auditAndCheck();
        assertThat(node.routes().backups().lastCheck("cold").orElseThrow()).isAfter(passed);
        assertThat(answer(restore("cold", "--rehearse")).problems()).isEmpty();
        assertThat(node.routes().engine().alarms()).isEmpty();
    }

    @Test
    void aPackThatVanishedAfterTheLastAuditIsAProblemOfRehearsalAndRestore() throws Exception {
        node.close();
        Files.delete(files("cold", ".pack").getFirst());

        assertThat(answer(restore("cold", "--rehearse")).problems()).singleElement().asString().contains("bucket docs",
                "missing");
        assertThat(answer(restore("cold")).problems()).singleElement().asString().contains("bucket docs", "missing");
    }

    @Test
    void aRehearsalReadsThePacksAndIssuesNoReceiptForARottenOne() throws Exception {
        node.close();
        var sound = answer(restore("cold", "--rehearse", "--depth", "full"));
        assertThat(sound.assessment().holds()).isTrue();
        assertThat(sound.receipt()).isNotNull();
        Path pack = files("cold", ".pack").getFirst();
        var written = Files.getLastModifiedTime(pack);
        byte[] bytes = Files.readAllBytes(pack);
        bytes[bytes.length / 2] ^= 1;
        Files.setLastModifiedTime(Files.write(pack, bytes), written);

        var rotten = answer(restore("cold", "--rehearse"));

        assertThat(rotten.assessment().holds()).isFalse();
        assertThat(rotten.problems()).singleElement().asString().contains("bucket docs", "damaged");
        assertThat(rotten.receipt()).isNull();
    }

    private void auditAndCheck() throws Exception {
        var _ = node.routes().engine().auditor().requestAudit("cold");
        await(() -> node.routes().engine().auditor().reports().getFirst().over());
        check();
    }

    @Test
    void changedSettingsAndMovedChunksDoNotWaitForTheDailyBackup() throws Exception {
        List<Path> before = files("cold", "/backups/namespace/");
        rule(node, "docs", "object.age > days(9)", "tier: cold");
        await(() -> {
            node.routes().backups().runDue();
            try (Stream<Path> now = Files.list(before.getFirst().getParent())) {
                return !before.containsAll(now.toList());
            }
        });
        node.put("docs", "later", new byte[1]);
        node.engine().backups().outdatedByMoves().addAll(node.engine().backups().containers(Optional.empty(), 1));
        node.routes().engine().backups().backUpMovedChunks();
        node.close();

        TierOnDisk restored = start(restore("cold"));

        assertThat(restored.routes().policies().newest("docs")).isPresent();
        assertThat(restored.read("docs", "later")).hasSize(1);
    }

    @Test
    void settingsThatChangedJustBeforeARestartAreBackedUpAfterIt() throws Exception {
        rule(node, "docs", "object.age > days(9)", "tier: cold");
        node.close();
        List<Path> before = files("cold", "/backups/namespace/");
        node = start("old", identity);

        await(() -> {
            node.routes().backups().runDue();
            try (Stream<Path> now = Files.list(before.getFirst().getParent())) {
                return !before.containsAll(now.toList());
            }
        });
        node.close();

        assertThat(start(restore("cold")).routes().policies().newest("docs")).isPresent();
    }
}
