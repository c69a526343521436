package io.spillway.appliance.command;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cli.common.ExitCode;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Restores from a target that a promoted site has taken over. */
@Tag("slow")
class RestoreAfterFailoverTest extends SharedTargetScenario {
    /** Returns what the takeover says. */
    private List<String> failOver() throws Exception {
        primary.close();
        var _ = following.promote(true, List.of());
        following.unpair(List.of());
        return secondary.routes().targets().takeOver("cold").details();
    }

    @Test
    void theFormerOwnersBucketsAreRestoredExceptThoseThatEitherSiteDeleted() throws Exception {
        List<String> said = failOver();
        deleteBucket(secondary, "hot-2");
        tier(secondary, "hot-1", "later", "cold");
        backUp(secondary, "cold");

        CommandRun run = restore("cold");

        assertThat(answer(run).buckets()).extracting(bucket -> bucket.name()).containsExactly("archive", "hot-1");
        assertThat(answer(run).problems()).isEmpty();
        assertThat(said).anyMatch(line -> line.contains("--former-owner " + first.cluster()));
        TierOnDisk restored = start(run);
        assertThat(restored.read("archive", "k")).isEqualTo(content("k"));
        assertThat(restored.read("hot-1", "later")).isEqualTo(content("later"));
        backUp(restored, "cold");
        assertThat(answer(restore("cold", "--rehearse")).problems()).isEmpty();
        restored.delete("archive", "k");
        deleteBucket(restored, "archive");
        backUp(restored, "cold");
        assertThat(answer(restore("cold", "--rehearse")).buckets()).hasSize(1);
    }

    @Test
    void aBucketWhoseNameWasReusedIsReportedAndCanBeReadBesideTheNewOwner() throws Exception {
        failOver();
        secondary.createBucket("archive");
        backUp(secondary, "cold");

        assertThat(answer(restore("cold", "--rehearse")).problems()).singleElement().asString()
                .contains("bucket archive", "--former-owner " + first.cluster());
        TierOnDisk beside = start(restore("cold", "--former-owner", first.cluster()));

        assertThat(beside.read("archive", "k")).isEqualTo(content("k"));
        assertThat(beside.routes().targets().find("cold").orElseThrow().readOnly()).isTrue();
        backUp(secondary, "cold");
    }

    @Test
    void whatAFailoverHasSetAsideSurvivesARestore() throws Exception {
        ContainerRef archive = primary.engine().findContainer(new ContainerName("archive")).orElseThrow().ref();
        leading.close();
        var _ = primary.engine().stream().stopWriting(archive);
        var _ = primary.engine().stream().rollBackTo(archive, 0);
        var _ = primary.engine().stream().startWriting(archive, 3, Optional.empty());
        backUp(primary, "cold");
        primary.close();

        TierOnDisk restored = start(restore("cold"));

        assertThat(restored.engine().stream().leftBehind(archive, "", Optional.empty(), 10))
                .extracting(left -> left.key().value()).containsExactly("k");
    }

    @Test
    void aSiteThatIsLostBeforeItsFirstBackupLeavesThoseOfTheFormerOwner() throws Exception {
        failOver();

        CommandRun run = restore("cold");

        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.PARTLY);
        assertThat(start(run).read("hot-1", "k")).isEqualTo(content("k"));
    }

    @Test
    void aRecoveryKeyThatWasRenewedBeforeTheFailoverOpensEverything() throws Exception {
        renewRecoveryKey(primary);
        await(() -> secondary.routes().keys().recoveryKey().current()
                .equals(primary.routes().keys().recoveryKey().current()));
        failOver();
        backUp(secondary, "cold");

        var answer = answer(restore("cold"));

        assertThat(answer.problems()).isEmpty();
        assertThat(answer.objects()).isEqualTo(2);
    }

    @Test
    void aRecoveryKeyThatWasRenewedAfterTheFailoverOpensTheFormerOwnersBuckets() throws Exception {
        failOver();
        backUp(secondary, "cold");
        Path retired = Files.copy(folder.resolve("recovery"), folder.resolve("retired"));
        renewRecoveryKey(secondary);

        assertThat(answer(restore("cold", "--rehearse", "--former-recovery-key", retired)).problems()).isEmpty();
        assertThat(answer(
                restore("cold", "--rehearse", "--former-owner", first.cluster(), "--former-recovery-key", retired,
                        "--master-key", folder.resolve("a/data/master.key")))
                .problems()).isEmpty();
        CommandRun run = restore("cold");

        assertThat(answer(run).problems()).singleElement().asString().contains("--former-recovery-key");
        assertThat(start(run).read("archive", "k")).isEqualTo(content("k"));
        assertThat(files("cold", first.cluster() + "/keys/")).as("the retired key opens no account's key").hasSize(1);
    }

    @Test
    void aTargetWithTheFormerOwnersOnlyCopyKeepsItsKeys() throws Exception {
        failOver();
        secondary.delete("hot-1", "k");
        await(() -> {
            ahead = ahead.plusDays(8);
            var _ = secondary.routes().engine().collector().run();
            return secondary.routes().targets().pendingGarbage("cold").objects() == 0;
        });

        assertThatThrownBy(() -> secondary.routes().targets().remove("cold")).hasMessageContaining("only copy");

        assertThat(start(restore("cold", "--former-owner", first.cluster())).read("archive", "k"))
                .isEqualTo(content("k"));
    }

    @Test
    void shreddingRemovesTheFormerOwnersCopyOfTheKey() throws Exception {
        failOver();

        assertThat(secondary.routes().encryption().shred(AccountName.DEFAULT, Optional::empty).problems()).isEmpty();

        assertThat(secondary.routes().keys().destroyedIds()).isNotEmpty();
        for (String id : secondary.routes().keys().destroyedIds()) {
            assertThat(files("cold", "/keys/" + id)).isEmpty();
        }
    }

    @Test
    void aBucketThatWasCreatedAgainWithoutReplicationIsNotTakenForDeleted() throws Exception {
        deleteBucket(primary, "hot-2");
        await(() -> secondary.engine().findContainer(new ContainerName("hot-2")).isEmpty());
        leading.replicate(List.of("hot-1"), List.of(), List.of());
        tier(primary, "hot-2", "k", "cold");
        backUp(primary, "cold");
        failOver();
        backUp(secondary, "cold");

        assertThat(answer(restore("cold", "--rehearse")).buckets()).extracting(bucket -> bucket.name())
                .contains("hot-2");

        secondary.createBucket("hot-2");
        backUp(secondary, "cold");
        assertThat(answer(restore("cold", "--rehearse")).problems()).singleElement().asString()
                .contains("bucket hot-2");
    }

    @Test
    void aKeptCopyDoesNotHideTheFormerOwnersLaterChanges() throws Exception {
        leading.stopReplicating(List.of("hot-1", "hot-2"));
        tier(primary, "hot-1", "later", "cold");
        failOver();
        tier(secondary, "hot-1", "own", "cold");
        backUp(secondary, "cold");

        assertThat(answer(restore("cold", "--rehearse")).problems()).singleElement().asString()
                .contains("bucket hot-1", "--former-owner " + first.cluster());
    }

    @Test
    void replicationLagIsNoFindingOfARestore() throws Exception {
        door.stop(0);
        primary.put("hot-1", "unsent", new byte[1]);
        backUp(primary, "cold");
        failOver();
        backUp(secondary, "cold");

        assertThat(answer(restore("cold", "--rehearse")).problems()).isEmpty();
    }

    @Test
    void aTakeoverWarnsOfKeptCopiesAndReusedNames() throws Exception {
        leading.stopReplicating(List.of("hot-1"));
        tier(primary, "hot-1", "later", "cold");
        failOver();
        secondary.createBucket("archive");

        assertThat(secondary.routes().targets().takeOver("cold").details())
                .anyMatch(line -> line.contains("(archive, hot-1)"));
    }

    @Test
    void aDeletedCopyDoesNotHideTheFormerOwnersLaterChanges() throws Exception {
        leading.stopReplicating(List.of("hot-2"));
        tier(primary, "hot-2", "later", "cold");
        failOver();
        deleteBucket(secondary, "hot-2");
        backUp(secondary, "cold");

        assertThat(answer(restore("cold", "--rehearse")).notes())
                .anyMatch(note -> note.contains("bucket hot-2") && note.contains("--former-owner " + first.cluster()));
    }

    @Test
    void aFailoverCompletesAShredThatTheSecondaryMissedAndSparesLaterWrites() throws Exception {
        door.stop(0);
        var _ = primary.routes().encryption().shred(AccountName.DEFAULT, Optional::empty);
        Set<String> destroyed = primary.routes().keys().destroyedIds();
        failOver();
        tier(secondary, "hot-2", "later", "cold");
        backUp(secondary, "cold");

        assertThat(secondary.routes().keys().destroyedIds()).isEqualTo(destroyed);
        for (String id : destroyed) {
            assertThat(files("cold", "/keys/" + id)).isEmpty();
        }
        assertThat(start(restore("cold")).read("hot-2", "later")).isEqualTo(content("later"));
    }

    @Test
    void aFormerOwnersBucketWithoutABackupIsReported() throws Exception {
        primary.createBucket("fresh");
        primary.routes().engine().backups().backUpSettings("cold");
        failOver();
        backUp(secondary, "cold");

        assertThat(answer(restore("cold", "--rehearse")).problems()).singleElement().asString()
                .contains("bucket fresh");
    }

    @Test
    void aRotationAsksToKeepTheOnlyKeyThatOpensAFormerOwnersBuckets() throws Exception {
        tier(primary.as(new AccountName("lab")), "notes", "k", "cold");
        failOver();
        var rotation = secondary.routes().encryption();

        var confirmed = rotation.confirm(rotation.rotateRecoveryKey().result().publicHalf()).orElseThrow();

        assertThat(confirmed.problems()).singleElement().asString().contains("keep that key",
                "former owner " + first.cluster());
    }

    @Test
    void aShredThatFindsNoKeyNamesAFormerOwnerThatMayHaveOne() throws Exception {
        AccountName lab = new AccountName("lab");
        tier(primary.as(lab), "notes", "k", "cold");
        failOver();

        assertThatThrownBy(() -> secondary.routes().encryption().shred(lab, Optional::empty))
                .hasMessageContaining("former owner " + first.cluster());
    }
}
