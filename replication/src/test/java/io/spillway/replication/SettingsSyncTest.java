package io.spillway.replication;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.account.AccessKeyRegister.KeyEntry;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.api.state.StateTable;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.replication.protocol.DivergentChangePage;
import io.spillway.replication.settings.SettingsSync;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.spillway.replication.SiteOnDisk.await;
import static io.spillway.replication.SiteOnDisk.awaitEqual;
import static org.assertj.core.api.Assertions.assertThat;

/** Accounts, keys, identities and exemptions through failovers and upgrades. */
@Tag("slow")
class SettingsSyncTest extends TwoSites {
    private static final AccountName PARTNER = new AccountName("partner");
    private static final ObjectKey KEY = new ObjectKey("k");
    private static final Instant LATER = Instant.parse("2100-01-01T00:00:00Z");

    private static void addKeys(SiteOnDisk site, String... ids) {
        for (String id : ids) {
            site.keys().add(new AccessKey(id, new Secret("secret-of-" + id), PARTNER, KeyRights.ALL), Optional.empty());
        }
    }

    private static List<String> keys(SiteOnDisk site) {
        return site.keys().list().stream().map(KeyEntry::id).toList();
    }

    private static void iam(SiteOnDisk site, Map<String, String> documents) throws Exception {
        assertThat(site.identities().write(PARTNER, site.identities().revisions().getOrDefault(PARTNER, ""), documents))
                .isTrue();
    }

    private void pair() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, KEY.value(), text("one"));
        a.pairWith(b, BUCKET);
        awaitEqual(a, b, BUCKET);
    }

    private void failOver() throws Exception {
        b.cutOff();
        b.pair().promote(true, List.of());
    }

    private void rejoin() throws Exception {
        b.fail(SiteOnDisk.Fault.NONE);
        await("the first site follows", () -> a.pair().recoveryPoint().isPresent());
        var _ = b.pair().verify();
    }

    @Test
    void anAccountWithOnlyUnreplicatedBucketsSurvivesFailoverAndFailback() throws Exception {
        addKeys(a, "OLD");
        iam(a, Map.of("user", "one"));
        a.functions().write(PARTNER, Map.of("current/f", "{}"));
        var _ = a.node().directory().createContainer(PARTNER, new ContainerName("alone"), Optional.empty()).applied();
        pair();
        failOver();
        addKeys(b, "NEW");
        rejoin();
        var _ = a.pair().failBack(List.of());
        var _ = a.pair().verify();

        assertThat(List.of(a, b)).allSatisfy(site -> {
            assertThat(keys(site)).containsExactly("NEW", "OLD");
            assertThat(site.identities().documents(PARTNER)).containsOnlyKeys("user");
            assertThat(site.functions().names("")).containsExactly("partner/current/f");
        });
    }

    @Test
    void unsentChangesAreMergedAndConflictsAreNamed() throws Exception {
        addKeys(a, "DELETED-AT-A", "DELETED-AT-B", "KEPT");
        iam(a, Map.of("role", "open", "both", "before"));
        pair();
        failOver();
        iam(a, Map.of("role", "revoked", "user", "new", "both", "of a"));
        iam(b, Map.of("both", "of b"));
        addKeys(a, "UNSENT");
        a.keys().remove("DELETED-AT-A");
        b.keys().disableAt("DELETED-AT-A", Optional.of(LATER));
        a.keys().disableAt("DELETED-AT-B", Optional.of(LATER));
        b.keys().remove("DELETED-AT-B");

        rejoin();

        assertThat(b.identities().documents(PARTNER))
                .isEqualTo(Map.of("role", "revoked", "user", "new", "both", "of b"));
        assertThat(keys(a)).containsExactly("KEPT", "UNSENT").isEqualTo(keys(b));
        assertThat(b.pair().drill(List.of()).assessment().holds()).isFalse();
        await("the alarm", () -> b.alarms().toString().contains("identities/partner/both"));
        b.pair().resolve("identities/partner/both", SettingsSync.Side.SECONDARY);
        assertThat(b.identities().documents(PARTNER)).containsEntry("both", "of a")
                .isEqualTo(a.identities().documents(PARTNER));
        awaitRecoveryPoint();
        assertThat(b.pair().drill(List.of()).assessment().holds()).isTrue();
    }

    @Test
    void aLostAcknowledgementRevivesNoKey() throws Exception {
        pair();
        b.fail((call, _) -> {
            byte[] answer = call.run();
            if (keys(b).contains("UNACKNOWLEDGED")) {
                throw new IOException("the answer is lost");
            }
            return answer;
        });
        addKeys(a, "UNACKNOWLEDGED");
        await("the key", () -> !keys(b).isEmpty());
        failOver();
        b.keys().remove("UNACKNOWLEDGED");

        rejoin();

        assertThat(List.of(keys(a), keys(b))).allMatch(List::isEmpty);
    }

    private static ContainerRef bucket(SiteOnDisk site) {
        return site.node().directory().findContainer(new ContainerName(BUCKET)).orElseThrow().ref();
    }

    private static Candidates.Candidate object(SiteOnDisk site) throws Exception {
        return site.node().directory().candidates().current(bucket(site), KEY).orElseThrow();
    }

    private static void read(SiteOnDisk site) throws Exception {
        var _ = site.node().directory()
                .propose(new TieringCommand.NoteReads(bucket(site),
                        List.of(new TieringCommand.ReadNote(KEY, object(site).generation().version(), LATER))))
                .applied();
    }

    @Test
    void anObjectInUseIsNotIdleAtThePromotedSite() throws Exception {
        pair();
        read(a);
        var _ = a.node().directory().propose(new TieringCommand.CountReads(bucket(a),
                List.of(new TieringCommand.ReadCount(KEY, object(a).generation().version(), LATER, 2)))).applied();

        b.pair().promote(false, List.of());

        assertThat(object(b).lastRead()).contains(LATER);
        assertThat(object(b).readTimes()).containsExactly(LATER, LATER);
    }

    @Test
    void readingAnOlderVersionDoesNotGiveUpTheOneThatIsLate() throws Exception {
        pair();
        a.pair().changeOrder(List.of(), List.of(BUCKET));
        b.cutOff();
        a.put(BUCKET, KEY.value(), bytes(100_000, 1));
        Path chunk = chunkOf(a);
        Files.write(chunk, new byte[(int) Files.size(chunk)]);
        b.fail(SiteOnDisk.Fault.NONE);
        await("it is late", () -> !late(b).isEmpty());
        failOver();

        read(b);

        assertThat(b.node().directory().stream().lateSlots(bucket(b), Optional.empty(), 10)).hasSize(1);
    }

    private record Counted(Map<String, String> months) implements StateTable {
        @Override
        public StateKind kind() {
            return StateKind.USAGE_LEDGER;
        }

        @Override
        public Map<String, String> read(NamespaceName namespace) {
            return Map.copyOf(months);
        }

        @Override
        public void write(NamespaceName namespace, String id, Optional<String> value) {
            months.put(id, value.orElseThrow());
        }

        @Override
        public void mergeLegacyCounters(NamespaceName namespace, String id, String value) {
            months.merge(id, value, (ours, theirs) -> ours.contains(theirs) ? ours : ours + theirs);
        }
    }

    @Test
    void anUpgradeAfterASwitchoverKeepsWhatBothSitesCounted() throws Exception {
        pair();
        b.pair().promote(false, List.of());
        var former = new Counted(new ConcurrentHashMap<>(Map.of("2027-04", "a")));
        a.revertToLevel24();
        b.revertToLevel24();
        a.stop();
        b.stop();
        a.replicate(former);
        b.replicate(new Counted(new ConcurrentHashMap<>(Map.of("2027-04", "b"))));

        b.open();
        a.open();

        await("the primary's figures", () -> !former.months().containsValue("a"));
        assertThat(former.months()).containsEntry("2027-04", "ba");
    }

    @Test
    void anUpgradeSendsOlderExemptionsAndKeepsDeletedKeysDeleted() throws Exception {
        addKeys(a, "DELETED", "KEPT");
        pair();
        var _ = a.pair().verify();
        a.revertToLevel24();
        b.revertToLevel24();
        read(a);
        exempt(a);
        skipPendingChanges();
        assertThat(object(b).stays()).isEmpty();
        a.keys().remove("DELETED");
        a.stop();
        b.stop();

        b.open();
        a.open();
        await("the deletion", () -> keys(b).equals(List.of("KEPT")));
        awaitRecoveryPoint();
        b.pair().promote(false, List.of());

        assertThat(object(b).stays()).contains(LATER);
        assertThat(object(b).lastRead()).contains(LATER);
    }

    /** Advances the secondary past exemptions and reads without applying them, as format level 24 did. */
    private void skipPendingChanges() throws Exception {
        var there = b.node().directory().stream();
        Section pending = a.node().directory().stream()
                .nextSection(bucket(a),
                        new Section.Ask(Section.SITE_FOLLOWER, there.replicationState(bucket(b)), List.of(), Map.of(),
                                Map.of(), there.sectionBytes(), 0, Optional.empty(), Optional.empty(), Optional.empty(),
                                Optional.empty()))
                .orElseThrow();
        var _ = there.applySection(bucket(b),
                new Section(pending.epochs(), pending.from(), pending.to(), pending.complete(), Optional.empty(),
                        Optional.empty(), List.of(), Optional.empty(), Optional.empty(), Optional.empty(),
                        Optional.empty()),
                List.of());
    }

    private static void exempt(SiteOnDisk site) throws Exception {
        var _ = site.node().directory()
                .propose(new TieringCommand.Stay(bucket(site), List.of(object(site).generation()), LATER)).applied();
    }

    @Test
    void anExemptionThatWasNotSentIsMerged() throws Exception {
        pair();
        b.cutOff();
        exempt(a);
        failOver();

        rejoin();

        await("the merge", () -> object(b).stays().equals(Optional.of(LATER)));
        await("nothing stays listed", () -> a.pair().lag().orElseThrow().left() == 0);
    }

    @Test
    void anExemptObjectThatThePromotedSiteRemovedIsLeftBehind() throws Exception {
        pair();
        b.cutOff();
        exempt(a);
        failOver();
        b.delete(BUCKET, KEY.value(), Optional.empty());

        rejoin();
        awaitEqual(b, a, BUCKET);

        assertThat(a.pair().leftBehind().list(ALL_LEFT, Optional.empty()).objects()).hasSize(1);
        await("the primary hears of it", () -> b.pair().leftBehind().peerCount() == 1);
        assertThat(b.pair().leftBehind().recover(named(KEY.value()), Optional.empty(), Optional.empty()).kept())
                .isEmpty();
        assertThat(b.read(BUCKET, KEY.value())).isEqualTo(text("one"));
    }

    @Test
    void anEmptyBucketThatWasNotSentIsListedAndCanBeTaken() throws Exception {
        a.create(BUCKET);
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        b.cutOff();
        a.create("empty");
        failOver();

        rejoin();

        assertThat(a.pair().leftBehind().changes().list(ALL_LEFT, DivergentChangePage.Cursor.START).entries())
                .map(entry -> entry.container().name().value()).containsExactly("empty");
        await("the primary hears of it", () -> b.pair().leftBehind().changes().total().all() == 1);
        assertThat(b.pair().leftBehind().changes().recover(ALL_LEFT, DivergentChangePage.Cursor.START).done()).isOne();
        b.put("empty", "first", text("b"));
        b.skip(Duration.ofSeconds(10));
        awaitEqual(b, a, "empty");
    }
}
