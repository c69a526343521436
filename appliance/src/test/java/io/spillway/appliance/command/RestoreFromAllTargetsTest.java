package io.spillway.appliance.command;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cli.common.ExitCode;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectStoreException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Tag("slow")
class RestoreFromAllTargetsTest extends DisasterScenario {
    private TierOnDisk old;

    @BeforeEach
    void tierToTwoTargets() throws Exception {
        old = start("old");
        addTarget(old, "cold", "encryption", "on");
        addTarget(old, "deep", "encryption", "on");
        tier(old, "docs", "first", "cold");
        tier(old, "films", "first", "deep");
        backUp(old, "cold", "deep");
        tier(old, "films", "second", "deep");
        tier(old, "docs", "second", "cold");
    }

    @Test
    void eachBucketComesFromItsNewestBackupEvenInATargetThatTheNamedOneDoesNotKnow() throws Exception {
        addTarget(old, "late", "encryption", "off");
        tier(old, "films", "third", "deep");
        tier(old, "scans", "first", "late");

        CommandRun run = restore("cold");

        TierOnDisk restored = start(run);
        assertThat(restored.read("films", "second")).isEqualTo(content("second"));
        assertThat(restored.read("docs", "second")).isEqualTo(content("second"));
        assertThat(restored.read("scans", "first")).isEqualTo(content("first"));
        assertThat(run.code()).as(run.out()).isEqualTo(ExitCode.DONE);
        assertThat(answer(run).buckets()).extracting(bucket -> bucket.target()).containsExactly("cold", "deep", "late");
        assertThat(answer(run).buckets()).extracting(bucket -> bucket.asOf()).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void aRestoreFencesEveryTargetAndARehearsalNone() throws Exception {
        assertThat(restore("cold", "--rehearse").code()).isEqualTo(ExitCode.DONE);
        backUp(old, "cold", "deep");

        TierOnDisk restored = start(restore("cold"));

        assertThat(isFenced(old, "cold")).isTrue();
        assertThat(isFenced(old, "deep")).isTrue();
        backUp(restored, "cold", "deep");
    }

    @Test
    void anUnreadTargetIsReportedAndKeepsItsNewerBackupsUntilItIsTakenOver() throws Exception {
        Files.move(folder.resolve("deep"), folder.resolve("unmounted"));

        CommandRun run = restore("cold");

        assertThat(run.code()).isEqualTo(ExitCode.PARTLY);
        assertThat(answer(run).problems()).singleElement().asString().contains("target deep", "take-over deep");
        TierOnDisk restored = start(run);
        Files.move(folder.resolve("unmounted"), folder.resolve("deep"));
        addTarget(restored, "deep", "compression", "off");
        assertThat(restored.read("films", "first")).isEqualTo(content("first"));
        assertThat(isFenced(restored, "deep")).isTrue();
        var _ = restored.routes().targets().takeOver("deep");
        backUp(restored, "deep");
        assertThat(isFenced(old, "deep")).isTrue();
    }

    @Test
    void aKeyThatWasShreddedWhileTheNamedTargetWasAwayStaysDestroyed() throws Exception {
        Files.move(folder.resolve("cold"), folder.resolve("unmounted"));
        assertThat(old.routes().encryption().shred(AccountName.DEFAULT, Optional::empty).problems()).hasSize(1);
        Set<String> destroyed = old.routes().keys().destroyedIds();
        old.close();
        Files.move(folder.resolve("unmounted"), folder.resolve("cold"));

        TierOnDisk restored = start(restore("cold"));

        assertThat(restored.routes().keys().destroyedIds()).isEqualTo(destroyed);
        assertThatThrownBy(() -> restored.read("docs", "first")).isInstanceOf(ObjectStoreException.class);
    }

    @Test
    void aTargetThatMustBeAddedAgainMustAlsoBeTakenOver() throws Exception {
        old.close();
        for (Path settings : files("cold", "/backups/namespace/")) {
            Files.delete(settings);
        }

        assertThat(answer(restore("cold")).problems()).filteredOn(line -> line.contains("target add deep"))
                .singleElement().asString().contains("target take-over deep", "newer backups");
    }

    @Test
    void settingsFromAPlainTargetAreCalledUnauthenticated() throws Exception {
        addTarget(old, "plain", "encryption", "off");
        old.routes().backups().close();
        backUp(old, "cold", "plain");

        assertThat(answer(restore("cold", "--rehearse")).notes()).satisfiesOnlyOnce(
                note -> assertThat(note).contains("target plain", "not authenticated"));
    }

    @Test
    void aTargetThatHasLostItsBackupsIsReported() throws Exception {
        old.close();
        for (Path backup : files("deep", "/backups/")) {
            Files.delete(backup);
        }

        assertThat(answer(restore("cold", "--rehearse")).problems()).singleElement().asString().contains("target deep");
    }
}
