package io.spillway.policy.bill;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.policy.Policy;
import io.spillway.policy.check.CheckResult;
import io.spillway.policy.check.PolicyChecker;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.price.Money;
import io.spillway.policy.price.PriceBooks;
import io.spillway.policy.price.Tariff;
import io.spillway.policy.price.TariffId;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** 1,000 objects of 1 GiB, 400 days old, at S3's list prices. */
class ProtectionCostTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final Offset<Double> CENT = Offset.offset(0.01);
    private static final String PROTECT = "protect: { target: warm, every: 60s, history: 7d }\n";

    private static Bill bill(String storageClass, Optional<String> in, String body) {
        Policy policy = ((CheckResult.Accepted) new PolicyChecker().check(
                "apiVersion: spillway/v1\npolicy: p\napplies: { containers: ['*'] }\n" + body, Set.of("warm", "deep")))
                .policy();
        Tariff tariff = PriceBooks.builtIn().find(new TariffId("aws", "us-east-1", storageClass)).orElseThrow();
        var simulation = new Simulation(policy, new BillingTerms(NOW, Map.of("warm", tariff, "deep", tariff), Map.of(),
                Optional.of(Tariff.disks(10, "USD")), Map.of(), 0, new BillingTerms.Growth.None(), Optional.empty(),
                RemoteLayout.unpacked(Long.MAX_VALUE, 1), 0));
        simulation.add(Facts.of("default", "raw", "a").withSize(1L << 30).withCreated(NOW.minus(Duration.ofDays(400))),
                in, Optional.empty(), 1000);
        return Simulation.bill(List.of(simulation));
    }

    private static Bill bill(String body) {
        return bill("STANDARD", Optional.empty(), body);
    }

    private static String rule(int age, String then) {
        return "rules: [{ name: r, when: 'object.age >= days(" + age + ")', then: " + then + " }]";
    }

    @Test
    void theFirstCopyStorageRoundsAndHistoryArePriced() {
        Bill bill = bill(PROTECT);

        assertThat(bill.total().requests()).isEqualTo(1000);
        assertThat(bill.total().once().amount()).isCloseTo(0.005, Offset.offset(1e-6));
        assertThat(bill.total().firstYear().amount()).isCloseTo(12 * 23 + 0.005, CENT);
        assertThat(bill.weeks()).as("nothing leaves the disks").isEmpty();
        assertThat(bill.total().staying()).isEmpty();
        assertThat(bill.protection()).satisfiesExactly(
                storage -> assertThat(storage).contains("1,000 objects (1000.0 GiB)", "$23 for storage"),
                rounds -> assertThat(rounds).contains("475,200 requests a month, or 1.58 USD", "not known"),
                history -> assertThat(history).contains("disks for 1 day", "0.0054 USD", "not known"));
    }

    @Test
    void aRuleToTheSameTargetAddsNothing() {
        for (String storageClass : List.of("STANDARD", "GLACIER_IR")) {
            Bill both = bill(storageClass, Optional.empty(), PROTECT + rule(410, "{ tier: warm }"));
            Bill alone = bill(storageClass, Optional.empty(), PROTECT);

            assertThat(both.rules().getLast().sum().objects()).isEqualTo(1000);
            assertThat(both.rules().getLast().sum().firstYear()).isEqualTo(Money.ZERO);
            assertThat(both.total().requests()).isEqualTo(1000);
            assertThat(both.total().firstYear()).isEqualTo(alone.total().firstYear());
        }
    }

    /** January has 31 days. */
    @Test
    void theCopyEndsWithAMoveElsewhereOrWithTheHistoryOfAnExpiry() {
        for (String rule : List.of(rule(431, "{ tier: deep }"), rule(424, "{ expire: {} }"))) {
            assertThat(bill(PROTECT + rule).rules().getFirst().sum().firstYear().amount()).isCloseTo(23.005, CENT);
        }
    }

    @Test
    void whatIsInTheTargetIsNotCopiedAgainButItsStorageIsNamed() {
        Bill bill = bill("STANDARD", Optional.of("warm"), PROTECT);

        assertThat(bill.total().requests()).isZero();
        assertThat(bill.protection().getFirst()).contains("0 objects", "$23 for storage", "1000.0 GiB there already");
    }

    @Test
    void aRecallKeepsTheCopyAndSavesNoStorage() {
        Bill kept = bill("STANDARD", Optional.of("warm"), PROTECT + rule(1, "{ recall: {} }"));
        Bill dropped = bill("STANDARD", Optional.of("warm"), rule(1, "{ recall: {} }"));

        assertThat(kept.total().requests()).isEqualTo(dropped.total().requests());
        assertThat(kept.total().firstYear().minus(dropped.total().firstYear()).amount()).isCloseTo(12 * 23, CENT);
    }

    @Test
    void aMinimumDurationOutlastsAShortHistory() {
        assertThat(bill("STANDARD_IA", Optional.empty(), PROTECT).protection().getLast())
                .contains("0.0125 USD", "at least 30 days");
    }

    @Test
    void aHistoryAloneTakesOnlyDiskSpace() {
        Bill bill = bill("protect: { history: 7d }");

        assertThat(bill.rules()).isEmpty();
        assertThat(bill.protection()).singleElement().asString().contains("stays on the disks for 7 days");
    }

    @ParameterizedTest
    @CsvSource({"STANDARD,3,0.0054", "GLACIER_IR,30,0.03"})
    void lockRenewalsAreInTheTotalsAlsoForPacksThatAreThereAlready(String storageClass, int days, double renewal) {
        for (Optional<String> in : List.of(Optional.<String>empty(), Optional.of("warm"))) {
            Bill locked = bill(storageClass, in, PROTECT.replace("7d", "7d, lock: true"));

            assertThat(locked.total().firstYear().minus(bill(storageClass, in, PROTECT).total().firstYear()).amount())
                    .isCloseTo(renewal * 365 / days, CENT);
            assertThat(locked.protection().getLast()).contains("intervals of " + days + " days");
        }
    }
}
