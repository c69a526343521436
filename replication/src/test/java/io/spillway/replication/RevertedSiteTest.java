package io.spillway.replication;

import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.account.AccessKeyRegister.KeyEntry;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.verdict.SiteClaims;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.replication.failover.DivergentChanges;
import io.spillway.replication.protocol.DivergenceQuery;
import io.spillway.replication.protocol.DivergentChangePage.Cursor;
import io.spillway.replication.settings.SettingsSync;
import io.spillway.replication.status.SettingDifference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.spillway.replication.SiteOnDisk.await;
import static io.spillway.replication.SiteOnDisk.awaitEqual;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

/** One site's machine is reverted to a snapshot. */
@Tag("slow")
class RevertedSiteTest extends TwoSites {
    @BeforeEach
    void pair() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "common", text("common"));
        a.pairWith(b, "*");
        awaitRecoveryPoint();
    }

    @Test
    void aRevertedPrimaryStopsReplicatingAndCatchesUpWithoutLosingAWrite() throws Exception {
        b.cutOff();
        a.put(BUCKET, "unsent", bytes(50_000, 1));
        snapshot(a);
        b.fail(SiteOnDisk.Fault.NONE);
        a.put(BUCKET, "later", text("later"));
        a.create("empty");
        awaitRecoveryPoint();
        assertThat(a.alarms()).as("a restart is no revert").doesNotContainKey("site b, timeline");
        List<String> replicated = b.contents(BUCKET);

        revert(a);
        writeAfterRevert();
        await("both sites raise an alarm",
                () -> a.alarms().containsKey("site b, timeline") && b.alarms().containsKey("site a, timeline"));
        assertThat(List.of(a.alarms().get("site b, timeline"), b.alarms().get("site a, timeline")))
                .as("an original whose clone replicated first looks the same as a reverted primary")
                .allSatisfy(alarm -> assertThat(alarm).containsSubsequence("Stop any clone", "promote --lost",
                        "set aside"));
        assertThat(b.contents(BUCKET)).isEqualTo(replicated);
        assertThat(b.contents("empty")).isNotNull();
        assertThatThrownBy(() -> a.pair().verify()).hasMessageContaining("reverted");
        assertThatThrownBy(() -> a.pair().promote(true, List.of())).hasMessageContaining("reverted");
        assertThatThrownBy(() -> b.pair().promote(false, List.of())).hasMessageContaining("promote --lost");

        b.pair().promote(true, List.of());
        assertBothHistoriesSurvive();
        assertThat(a.read(BUCKET, "unsent")).isEqualTo(bytes(50_000, 1));
        a.pair().promote(false, List.of());
        a.put(BUCKET, "back", text("back"));
        awaitEqual(a, b, BUCKET);
    }

    @Test
    void aPrimaryThatReturnsFromASnapshotAfterAFailoverKeepsItsOwnWrites() throws Exception {
        snapshot(a);
        a.put(BUCKET, "later", text("later"));
        a.put(BUCKET, "latest", text("latest"));
        awaitRecoveryPoint();
        b.cutOff();
        b.pair().promote(true, List.of());

        revert(a);
        a.skip(Duration.ofMinutes(1));
        writeAfterRevert();
        b.fail(SiteOnDisk.Fault.NONE);

        assertBothHistoriesSurvive();
    }

    @Test
    void aRevertedSecondaryHasEverythingBeforeItsRecoveryPointAdvances() throws Exception {
        snapshot(b);
        a.put(BUCKET, "later", bytes(50_000, 2));
        a.delete(BUCKET, "common", Optional.empty());
        a.create("newer");
        a.put("newer", "key", text("newer"));
        awaitRecoveryPoint();

        revert(b);
        awaitRecoveryPoint();

        assertThat(b.contents(BUCKET)).isEqualTo(a.contents(BUCKET));
        assertThat(b.read("newer", "key")).isEqualTo(text("newer"));
    }

    @Test
    void anOriginalWhoseCloneTookOverTheSecondaryLosesNothing() throws Exception {
        a.put(BUCKET, "overwritten", bytes(50_000, 1));
        a.putAll(BUCKET, 1_200, "many/%04d"::formatted, i -> text("n" + i));
        a.create("deleted");
        a.put("deleted", "key", text("original"));
        a.store().setVersioning(SiteOnDisk.context(), new ContainerName("deleted"), Versioning.SUSPENDED);
        awaitRecoveryPoint();
        snapshot(a);
        a.delete(BUCKET, "common", Optional.empty());
        a.put(BUCKET, "overwritten", text("clone"));
        // The secondary learns of the bucket's deletion before it learns that the bucket was emptied.
        b.cutOff();
        a.delete("deleted", "key", Optional.of(VersionId.NULL));
        a.store().deleteContainer(SiteOnDisk.context(), new ContainerName("deleted"));
        b.fail(SiteOnDisk.Fault.NONE);
        awaitRecoveryPoint();
        assertThat(b.node().directory().findContainer(new ContainerName("deleted"))).isEmpty();

        revert(a);
        await("the secondary notices", () -> b.alarms().containsKey("site a, timeline"));
        assertThat(b.pair().promote(true, List.of()).holds()).isTrue();
        awaitEqual(b, a, BUCKET);

        assertThat(behind(a)).containsExactly("common", "overwritten");
        var taken = b.pair().leftBehind().recover(ALL_LEFT, Optional.empty(), Optional.empty());
        assertThat(taken.kept()).satisfiesExactly(
                skipped -> assertThat(skipped.toString()).contains("name=deleted", "clients may have"),
                skipped -> assertThat(skipped.toString()).contains("overwritten", "is newer"));
        assertThat(b.read(BUCKET, "common")).isEqualTo(text("common"));
        var _ = b.pair().leftBehind().recover(new DivergenceQuery(Optional.of(new ContainerName("deleted")),
                Optional.of(new ObjectKey("key")), "", Optional.empty()), Optional.empty(), Optional.empty());
        assertThat(b.read("deleted", "key")).isEqualTo(text("original"));
        assertThat(b.read(BUCKET, "overwritten")).isEqualTo(text("clone"));
        var _ = b.pair().leftBehind().recover(named("overwritten"), Optional.empty(), Optional.empty());
        assertThat(b.read(BUCKET, "overwritten")).isEqualTo(bytes(50_000, 1));
    }

    @Test
    void theTagsAndMetadataThatACloneHasChangedAreSetAside() throws Exception {
        ObjectRef common = ObjectRef.current(new ContainerName(BUCKET), new ObjectKey("common"));
        var original = new Tags(Map.of("by", "original"));
        a.put(BUCKET, "untouched", text("untouched"));
        a.store().setTags(SiteOnDisk.context(), common, original);
        awaitRecoveryPoint();
        snapshot(a);
        a.store().setTags(SiteOnDisk.context(), common, new Tags(Map.of("by", "clone")));
        var _ = a.node().directory().propose(new ObjectCommand.ReplaceAttributes(
                a.node().directory().findContainer(common.container()).orElseThrow().ref(), common.key(),
                a.store().stat(SiteOnDisk.context(), common).version(),
                new ObjectAttributes(Map.of(), Map.of("by", "clone")), Optional.empty(), WriteCondition.ALWAYS))
                .applied();
        failOverFromClone();

        DivergentChanges changes = b.pair().leftBehind().changes();
        assertThat(changes.recover(ALL_LEFT, Cursor.START).conflicts()).as("a revert looks the same, so --all waits")
                .hasSize(2).allMatch(conflict -> conflict.entry().change().key().equals(Optional.of(common.key())));
        assertThat(changes.recover(named("common"), Cursor.START).conflicts()).isEmpty();
        assertThat(b.store().stat(SiteOnDisk.context(), common)).satisfies(stat -> {
            assertThat(stat.tags()).isEqualTo(original);
            assertThat(stat.attributes().metadata()).isEmpty();
        });
    }

    @Test
    void aShredByACloneSparesTheOriginalsKeyUntilAnOperatorRepeatsIt() throws Exception {
        String id = a.accountKeys().keyFor(SiteOnDisk.ACCOUNT + "/sse").key().id();
        await("the key arrives", () -> b.accountKeys().find(id).isPresent());
        snapshot(a);
        assertThat(a.accountKeys().destroy(SiteOnDisk.ACCOUNT)).isTrue();
        await("the shred arrives", () -> b.accountKeys().find(id).isEmpty());
        a.put(BUCKET, "later", text("later"));
        failOverFromClone();
        assertThat(a.accountKeys().find(id)).isPresent();

        a.stop();
        a.open();
        // The first call after the restart may go to a poll of the stopped session.
        await("a answers", () -> catchThrowable(() -> b.pair().verify()) == null);
        assertThat(a.accountKeys().find(id)).isPresent();
        await("the alarm", () -> a.alarms().getOrDefault("site b, timeline", "").contains("account shred default"));
        assertThat(b.pair().drill(List.of()).assessment().unmet()).contains(SiteClaims.SETTINGS_WORK);
        assertThatThrownBy(() -> a.pair().promote(false, List.of())).hasMessageContaining("account shred default");

        assertThat(b.pair().sendShred(SiteOnDisk.ACCOUNT).destroyed()).containsExactly(id);
        assertThat(a.accountKeys().find(id)).isEmpty();
        await("the alarm ends", () -> !a.alarms().containsKey("site b, timeline"));
    }

    @Test
    void theSettingsOfARevertedPrimaryUndoNoLaterChange() throws Exception {
        addKey("DELETED");
        iam(Map.of("role", "open"));
        var _ = a.pair().verify();
        snapshot(a);
        a.keys().remove("DELETED");
        addKey("ADDED");
        iam(Map.of("role", "revoked"));
        a.put(BUCKET, "later", text("later"));
        failOverFromClone();

        assertThat(b.keys().list()).extracting(KeyEntry::id).containsExactly("ADDED");
        assertThat(b.identities().documents(SiteOnDisk.ACCOUNT)).isEqualTo(Map.of("role", "revoked"));
        assertThat(a.keys().list()).isEmpty();
        assertThat(a.identities().documents(SiteOnDisk.ACCOUNT)).isEqualTo(Map.of("role", "open"));
        List<SettingDifference> differences = b.pair().settings(true).differences();
        assertThat(differences).filteredOn(SettingDifference::blocking).extracting(SettingDifference::setting)
                .containsExactlyInAnyOrder("access-keys/default/ADDED", "identities/default/role");
        for (SettingDifference difference : differences) {
            b.pair().resolve(difference.setting(), SettingsSync.Side.PRIMARY);
        }
        assertThat(a.keys().list()).extracting(KeyEntry::id).containsExactly("ADDED");
    }

    private void addKey(String id) {
        a.keys().add(new AccessKey(id, new Secret("secret-of-" + id), SiteOnDisk.ACCOUNT, KeyRights.ALL),
                Optional.empty());
    }

    private void iam(Map<String, String> documents) throws Exception {
        assertThat(a.identities().write(SiteOnDisk.ACCOUNT,
                a.identities().revisions().getOrDefault(SiteOnDisk.ACCOUNT, ""), documents)).isTrue();
    }

    /** Replaces the running primary with its snapshot, promotes the secondary, and lets the snapshot rejoin. */
    private void failOverFromClone() throws Exception {
        var _ = a.pair().verify();
        awaitRecoveryPoint();
        revert(a);
        await("the secondary notices", () -> b.alarms().containsKey("site a, timeline"));
        assertThat(b.pair().promote(true, List.of()).holds()).isTrue();
        awaitEqual(b, a, BUCKET);
        var _ = b.pair().verify();
    }

    private void writeAfterRevert() throws Exception {
        await("a serves", () -> a.pair().site().orElseThrow().role() == Role.WRITES);
        a.put(BUCKET, "after-1", text("1"));
        a.put(BUCKET, "after-2", text("2"));
    }

    private void assertBothHistoriesSurvive() throws Exception {
        awaitEqual(b, a, BUCKET);
        assertThat(a.read(BUCKET, "later")).isEqualTo(text("later"));
        assertThat(behind(a)).containsExactly("after-1", "after-2");
        await("the alarm ends", () -> !a.alarms().containsKey("site b, timeline"));
    }

    private void snapshot(SiteOnDisk site) throws Exception {
        site.stop();
        assertThat(new ProcessBuilder("cp", "-a", site.folder().toString(), folder.resolve("snapshot").toString())
                .start().waitFor()).isZero();
        site.open();
    }

    private void revert(SiteOnDisk site) throws Exception {
        site.stop();
        Files.move(site.folder(), folder.resolve("discarded"));
        Files.move(folder.resolve("snapshot"), site.folder());
        site.open();
    }
}
