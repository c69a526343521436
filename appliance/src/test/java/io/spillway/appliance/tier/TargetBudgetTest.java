package io.spillway.appliance.tier;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.policy.check.CheckResult;
import io.spillway.statistics.Statistics;
import io.spillway.statistics.UsageLedger;
import io.spillway.tiering.status.TierStatistics;
import io.spillway.tiering.targets.TargetBudget;
import io.spillway.tiering.targets.TargetRateLimit;
import io.spillway.tiering.targets.TargetRequest;
import io.spillway.tiering.targets.admin.TargetAdministration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class TargetBudgetTest {
    private static final ZoneId PARIS = ZoneId.of("Europe/Paris");
    private static final NodeId NODE = new NodeId(new UUID(1, 1));

    @TempDir
    Path folder;
    private final SetClock clock = new SetClock(Instant.parse("2027-01-30T22:00:00Z"));

    @Test
    void daysAndMonthsBeginAtTheTargetsMidnightAndOutliveARestart() throws Exception {
        TargetRateLimit pace = TargetRateLimit.of(Map.of())
                .withSettings(Map.of("budget", "1MiB/day, 10 calls/month", "zone", PARIS.toString()));
        StateStore texts = new StateStore.InMemoryStateStore();
        try (TargetBudget budget = new TargetBudget(texts, NODE, clock)) {
            budget.recordUsage("cold", PARIS, 1 << 20, 9);
            assertThat(budget.status("cold", pace)).extracting(TargetBudget.BudgetStatus::text)
                    .containsExactly("1 MiB of 1MiB/day", "9 calls of 10 calls/month");
            assertThat(budget.usedUpUntil("other", pace)).isEmpty();
        }
        try (TargetBudget budget = new TargetBudget(texts, NODE, clock)) {
            assertThat(budget.usedUpUntil("cold", pace)).contains(Instant.parse("2027-01-30T23:00:00Z"));
            clock.now = Instant.parse("2027-01-30T23:00:00Z");
            assertThat(budget.usedUpUntil("cold", pace)).isEmpty();
            budget.recordUsage("cold", PARIS, 0, 1);
            assertThat(budget.usedUpUntil("cold", pace)).contains(Instant.parse("2027-01-31T23:00:00Z"));
            clock.now = Instant.parse("2031-01-01T00:00:00Z");
            assertThat(budget.usedUpUntil("cold", pace)).isEmpty();
            budget.recordUsage("cold", PARIS, 2 << 20, 0);
            clock.now = Instant.parse("2027-02-01T00:00:00Z");
            assertThat(budget.usedUpUntil("cold", pace)).as("the clock was ahead").isEmpty();
        }
    }

    /** Another node that leads begins no new month. */
    @Test
    void whatAllNodesHaveUsedCounts() throws Exception {
        TargetRateLimit pace = TargetRateLimit.of(Map.of())
                .withSettings(Map.of("budget", "10 calls/month", "zone", PARIS.toString()));
        StateStore texts = new StateStore.InMemoryStateStore();
        try (TargetBudget lost = new TargetBudget(texts, NODE, clock)) {
            lost.recordUsage("cold", PARIS, 0, 6);
        }

        try (TargetBudget leads = new TargetBudget(texts, new NodeId(new UUID(1, 2)), clock)) {
            leads.recordUsage("cold", PARIS, 0, 3);
            assertThat(leads.usedUpUntil("cold", pace)).isEmpty();
            leads.recordUsage("cold", PARIS, 0, 1);
            assertThat(leads.usedUpUntil("cold", pace)).contains(Instant.parse("2027-01-31T23:00:00Z"));
            clock.now = Instant.parse("2027-02-01T00:00:00Z");
            assertThat(leads.usedUpUntil("cold", pace)).isEmpty();
        }
    }

    @Test
    void movesWaitForTheNextDayAndReadersForNothing() throws Exception {
        clock.now = Instant.now();
        try (TierOnDisk node = TierOnDisk.open(folder, NodeIdentity.fresh(clock), clock)) {
            assertThatThrownBy(() -> add(node, Map.of("budget", "much"))).hasMessageContaining("is not a valid budget");
            add(node, Map.of("budget", "10KB/day"));
            node.createBucket("one");
            move(node, "first");
            assertThat(isThere(node, "first")).isTrue();

            move(node, "second");

            assertThat(isThere(node, "second")).isFalse();
            TargetAdministration.TargetDescription cold = node.routes().targets().find("cold").orElseThrow();
            assertThat(cold.rest()).hasValueSatisfying(rest -> assertThat(rest.until()).isAfter(clock.now));
            assertThat(node.read("one", "first")).hasSize(20_000);
            assertThat(node.routes().targets().find("cold").orElseThrow().budget()).as("readers use none of it")
                    .isEqualTo(cold.budget());

            clock.now = clock.now.plus(Duration.ofDays(1));
            assertThat(node.routes().engine().loop().awaitRunMoves("all", clock.now, Duration.ofMinutes(2))).isTrue();
            assertThat(isThere(node, "second")).isTrue();

            move(node, "third");
            assertThat(isThere(node, "third")).isFalse();
            assertThat(node.routes().targets().setRateLimit("cold", Map.of("budget", "none")).rest()).isEmpty();
            assertThat(node.routes().engine().loop().awaitRunMoves("all", clock.now, Duration.ofMinutes(2))).isTrue();
            assertThat(isThere(node, "third")).as("without a restart").isTrue();
        }
    }

    @Test
    void theCensusTellsTheBytesOfWhatWasDeletedUntilTheyGo() throws Exception {
        clock.now = Instant.now();
        try (TierOnDisk node = TierOnDisk.open(folder, NodeIdentity.fresh(clock), clock)) {
            add(node, Map.of("compression", "off"));
            node.createBucket("one");
            move(node, "first");
            TierStatistics.TargetTotals before = node.routes().census().latest().orElseThrow().of("cold");
            assertThat(before.deadBytes()).isZero();

            node.delete("one", "first");

            clock.now = clock.now.plus(Duration.ofMinutes(1));
            TierStatistics.TargetTotals after = node.routes().census().latest().orElseThrow().of("cold");
            assertThat(after.objects()).isZero();
            assertThat(after.deadBytes()).isPositive().isEqualTo(before.bytes());
        }
    }

    /** What nobody can read, and when there is a backup though none of everything was made yet. */
    @Test
    void theCensusTellsShreddedObjectsAndTheBackupThatCameWithAMove() throws Exception {
        clock.now = Instant.now();
        try (TierOnDisk node = TierOnDisk.open(folder, NodeIdentity.fresh(clock), clock)) {
            add(node, Map.of("encryption", "on"));
            node.createBucket("one");
            move(node, "first");
            TierStatistics.TargetTotals before = node.routes().census().latest().orElseThrow().of("cold");
            assertThat(before.shredded()).isZero();
            assertThat(before.backup()).isPresent();
            assertThat(node.routes().backups().backupTimes("cold").last()).isEmpty();

            assertThat(node.routes().encryption().shred(new AccountName("default"), Optional::empty).problems())
                    .isEmpty();

            clock.now = clock.now.plus(Duration.ofMinutes(1));
            assertThat(node.routes().census().latest().orElseThrow().of("cold").shredded()).isOne();
            assertThatThrownBy(() -> node.read("one", "first"))
                    .hasMessageContaining(
                            "it is permanently unreadable, because the encryption key of its account was destroyed");
        }
    }

    @Test
    void usageIsPricedByAccountPlaceAndPolicy() throws Exception {
        clock.now = Instant.now();
        Files.writeString(folder.resolve(TierOnDisk.PRICES), """
                apiVersion: spillway/v1
                prices: own
                currency: EUR
                source: a test
                date: 2026-12-01
                regions: { targets: { classes: { cold: { storage: 1000000, put: 0, get: 0 } } } }
                """);
        NodeIdentity identity = NodeIdentity.fresh(clock);
        try (TierOnDisk node = TierOnDisk.open(folder, identity, clock);
                var statistics = new Statistics(node.engine().stateStore(), new UsageLedger(node.engine().stateStore()),
                        () -> false, List::of, node.view(identity),
                        node.routes().census(), node.routes().prices(), Optional::empty, Duration.ZERO,
                        clock)) {
            add(node, Map.of());
            node.createBucket("one");
            move(node, "first");

            assertThat(statistics.of(YearMonth.from(clock.now.atZone(ZoneOffset.UTC))))
                    .filteredOn(line -> line.place().equals("cold"))
                    .singleElement().satisfies(line -> {
                        assertThat(line).extracting("account", "policy", "bytes", "currency")
                                .containsExactly(AccountName.DEFAULT, "all", 20_000L, "EUR");
                        assertThat(line.monthlyCost().orElseThrow()).isBetween(18.0, 21.0);
                    });
        }
    }

    private void add(TierOnDisk node, Map<String, String> more) throws Exception {
        node.supplyRecoveryKey();
        Map<String, String> settings = new HashMap<>(more);
        settings.put("path", folder.resolve("target").toString());
        var _ = node.routes().targets().add(new TargetRequest("cold", "directory", settings, Map.of()));
    }

    private void move(TierOnDisk node, String key) throws Exception {
        node.put("one", key, new byte[20_000]);
        String text = """
                apiVersion: spillway/v1
                policy: all
                applies: { account: default, containers: [one] }
                rules: [{ name: all, when: object.size > 0, then: { tier: cold } }]
                """;
        if (node.routes().policies().inForce().isEmpty()) {
            node.routes().policies().register(
                    ((CheckResult.Accepted) node.routes().policies().check(NamespaceName.DEFAULT, text)).policy(),
                    text);
        }
        node.routes().runs().requestRun("all", Optional.empty());
        assertThat(node.routes().runs().runDue()).isPositive();
        assertThat(node.routes().engine().loop().awaitRunMoves("all", clock.now, Duration.ofMinutes(2))).isTrue();
    }

    private static boolean isThere(TierOnDisk node, String key) throws Exception {
        return node.routes().history().list(new ContainerName("one"), key, Optional.empty(), 1)
                .objects().getFirst().object().target().isPresent();
    }
}
