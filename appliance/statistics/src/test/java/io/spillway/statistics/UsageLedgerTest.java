package io.spillway.statistics;

import java.time.Duration;
import java.time.Instant;
import java.time.YearMonth;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.functions.api.UsageSource;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class UsageLedgerTest {
    private static final YearMonth APRIL = YearMonth.of(2027, 4);
    private static final Instant BEGIN = Instant.parse("2027-04-01T00:00:00Z");

    private final StateStore rows = new StateStore.InMemoryStateStore();

    private static Optional<Map<UsageLedger.Item, Sample>> stored(double bytes) {
        return Optional.of(Map.of(new UsageLedger.Item("lab", "cold", "old", "USD"),
                new Sample(0, Map.of(UsageLedger.BYTES, bytes, Sample.COST, bytes / 10))));
    }

    @Test
    void storageAccruesAcrossRestartsAndIntoTheNextMonth() throws Exception {
        new UsageLedger(rows).save(BEGIN, stored(100));
        new UsageLedger(rows).save(BEGIN.plus(Duration.ofDays(15)), stored(300));
        Instant midMay = Instant.parse("2027-05-16T12:00:00Z");
        var ledger = new UsageLedger(rows);
        ledger.save(midMay, Optional.of(Map.of()));

        UsageSource.UsageEntry april = ledger.read(APRIL, midMay, stored(7)).getFirst();
        assertThat(april.bytes()).isEqualTo(300);
        assertThat(april.byteMonths()).isEqualTo(200);
        assertThat(april.cost()).hasValue(20);
        UsageSource.UsageEntry may = ledger.read(APRIL.plusMonths(1), midMay.plusSeconds(9999), Optional.empty())
                .getFirst();
        assertThat(may.bytes()).isZero();
        assertThat(may.cost()).hasValue(15);
    }

    @Test
    void requestsOfManyAccountsCountOnce() throws Exception {
        var ledger = new UsageLedger(rows);
        for (int round = 0; round < 2; round++) {
            for (int account = 0; account < 250; account++) {
                assertThat(ledger.extract(Sample.parse("0 +reads=3 +reads/a" + account + "=3")).values())
                        .containsOnlyKeys("+reads");
            }
            ledger.save(BEGIN, Optional.empty());
        }

        assertThat(ledger.read(APRIL, BEGIN, Optional.empty())).hasSize(250)
                .allMatch(line -> line.reads() == 6 && line.cost().isEmpty());
    }

    @Test
    void aPromotedSiteGoesOnWithThePrimarysLedgerAndKeepsItsOtherNamespaces() throws Exception {
        var primary = new UsageLedger(rows);
        var secondary = new UsageLedger(new StateStore.InMemoryStateStore());
        Sample copy = new Sample(0, Map.of(UsageLedger.BYTES, 7.0));
        secondary.save(BEGIN, Optional.of(Map.of(new UsageLedger.Item("lab", "local", "", ""), copy,
                new UsageLedger.Item("own~lab", "local", "", ""), copy)));
        primary.save(BEGIN, stored(100));
        primary.save(BEGIN.plus(Duration.ofDays(15)), stored(300));

        secondary.write(NamespaceName.DEFAULT, "2027-04",
                Optional.of(primary.read(NamespaceName.DEFAULT).get("2027-04")));

        assertThat(secondary.read(APRIL, BEGIN.plus(Duration.ofDays(40)), Optional.empty()))
                .map(line -> line.account() + " " + line.byteMonths()).containsExactly("lab 200.0", "own~lab 7.0");
    }

    @Test
    void aFormerPrimaryKeepsTheMonthsThatItsPeerNeverHad() throws Exception {
        var former = new UsageLedger(rows);
        Instant may = BEGIN.plus(Duration.ofDays(40));
        former.save(BEGIN, stored(100));
        former.save(BEGIN.plus(Duration.ofDays(15)), stored(100));
        former.save(may, stored(100));

        former.write(NamespaceName.DEFAULT, "2027-04",
                Optional.of("lab\tlocal\t\t\t" + BEGIN.getEpochSecond() + " @bytes=100"));

        assertThat(former.read(APRIL, may, Optional.empty()).getFirst().cost()).hasValue(10);
    }

    @Test
    void whatAFormerPrimaryCountedThisMonthIsAddedOnce() throws Exception {
        var former = new UsageLedger(new StateStore.InMemoryStateStore());
        var primary = new UsageLedger(rows);
        Instant switchover = BEGIN.plus(Duration.ofDays(15));
        former.save(BEGIN, stored(100));
        var _ = former.extract(Sample.parse("0 +reads/lab=3"));
        former.save(switchover, stored(100));
        var _ = primary.extract(Sample.parse("0 +reads/lab=4"));
        primary.save(switchover, stored(100));

        for (int attempt = 0; attempt < 2; attempt++) {
            primary.mergeLegacyCounters(NamespaceName.DEFAULT, "2027-04",
                    former.read(NamespaceName.DEFAULT).get("2027-04"));
            primary.save(switchover, stored(100));
        }

        assertThat(primary.read(APRIL, BEGIN.plus(Duration.ofDays(40)), Optional.empty()))
                .map(line -> line.reads() + " " + line.byteMonths()).containsExactly("7 0.0", "0 100.0");
    }
}
