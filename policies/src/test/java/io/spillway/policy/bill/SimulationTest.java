package io.spillway.policy.bill;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.policy.Policy;
import io.spillway.policy.TestPolicies;
import io.spillway.policy.bill.BillingTerms.Growth;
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

/** The examples and their sums were worked out by hand from the providers' price lists. */
class SimulationTest {
    private static final PriceBooks BOOKS = PriceBooks.builtIn();
    /** Ninety days after it, three whole months have passed. */
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final RemoteLayout ALONE = RemoteLayout.unpacked(Long.MAX_VALUE, 1);
    private static final RemoteLayout PACKS = new RemoteLayout(16 << 20, 4096, Long.MAX_VALUE, 1);
    private static final Policy ALL = TestPolicies.of("object.size > 0 => { tier: warm }").policy();
    private static final Offset<Double> CENT = Offset.offset(0.01);

    /**
     * 10 million objects of 20 KiB take 190.73 GiB, and an archive bills 40 KiB more for each: 305.18 GiB at its own price
     * and 76.29 at STANDARD's. Uploads cost 10,000 x 0.05 = 500; a month (190.73 + 305.18) x 0.00099 + 76.29 x 0.023 = 2.246.
     * Here it is a hundredth of that.
     */
    @ParameterizedTest
    @CsvSource({"us-east-1, 5.00, 0.0225, 5.2695", "eu-west-3, 6.00, 0.0272, 6.3268"})
    void anArchiveOfSmallObjectsCostsItsRequests(String region, double once, double month, double year) {
        Bill bill = bill(ALL, 100_000, 20 << 10, terms("aws", region, "DEEP_ARCHIVE", ALONE));

        assertBill(bill, once, month, year);
        assertThat(bill.warnings()).anyMatch(trap -> trap.contains("bills 40 KiB more for every object"));
        assertThat(bill.warnings()).anyMatch(trap -> trap.contains("are for the move itself"));
    }

    /** The same in 12,208 packs of 16 MiB: 12.208 x 0.05 = 0.61, and 0.19 a month; a hundredth of it again. */
    @Test
    void theSameObjectsInPacksCostAlmostNothing() {
        assertBill(bill(ALL, 100_000, 20 << 10, terms("aws", "us-east-1", "DEEP_ARCHIVE", PACKS)), 0.0061, 0.0019,
                0.0291);
    }

    /** As if there were no packs: 100,000 requests. */
    @Test
    void whereEachObjectHasItsOwnNameEachIsARequest() {
        BillingTerms terms = terms("aws", "us-east-1", "DEEP_ARCHIVE", PACKS.withOverrides(Map.of("warm", ALONE)));
        assertThat(bill(ALL, 100_000, 20 << 10, terms).total().once())
                .isEqualTo(bill(ALL, 100_000, 20 << 10, terms("aws", "us-east-1", "DEEP_ARCHIVE", ALONE)).total()
                        .once())
                .isNotEqualTo(bill(ALL, 100_000, 20 << 10, terms("aws", "us-east-1", "DEEP_ARCHIVE",
                        PACKS.withOverrides(Map.of("another", ALONE)))).total().once());
    }

    /** What is older than 399 days goes to the disks first, and out afterwards. */
    @Test
    void anotherStoragePolicyCostsNothingAndTheMoveAfterItCountsAsBefore() {
        Policy both = TestPolicies.of("object.age > days(430) => { tier: warm }",
                "object.age > days(399) => { store: disks }").policy();
        Policy alone = TestPolicies.of("object.age > days(430) => { tier: warm }").policy();
        BillingTerms terms = terms("aws", "us-east-1", "STANDARD", ALONE);

        Bill bill = bill(both, 1_000, 20 << 10, terms);

        assertThat(bill.total()).isEqualTo(bill(alone, 1_000, 20 << 10, terms).total());
        assertThat(bill.rules()).singleElement().satisfies(rule -> assertThat(rule.rule()).isEqualTo("r1"));
        assertThat(bill.warnings()).anyMatch(note -> note.startsWith("rule \"r2\" is not in the estimate"));
    }

    @Test
    void aPairIsSentEveryObjectTwice() {
        Policy both = TestPolicies.of("object.size > 0 => { tier: [warm, deep] }").policy();
        BillingTerms terms = terms("aws", "us-east-1", "STANDARD", ALONE);
        assertThat(bill(ALL, 1_000, 20 << 10, terms).total().requests()).isEqualTo(1_000);
        assertThat(bill(both, 1_000, 20 << 10, terms).total().requests()).isEqualTo(2_000);
    }

    /** 20,000 files of 100 MB take 1,862.65 GiB: 20 x 0.03 once, 6.71 a month; deleted after 60 days, paid for 90. */
    @Test
    void whatIsDeletedEarlyIsPaidForTheLeastTime() {
        BillingTerms terms = terms("aws", "us-east-1", "GLACIER", ALONE);
        Bill bill = bill(ALL, 20_000, 100_000_000,
                new BillingTerms(NOW, terms.targets(), Map.of(), Optional.empty(), Map.of(),
                        0, new Growth.None(), Optional.of(NOW.plus(Duration.ofDays(60))), ALONE, 0));

        assertBill(bill, 0.60, 6.71, 20.73);
        assertThat(bill.total().months().get(3)).isEqualTo(Money.ZERO);
        // 30 of the 31 days of March: 6.49.
        assertThat(bill.warnings()).anyMatch(trap -> trap.contains("at least 90 days")
                && trap.endsWith("after these are deleted or moved on costs $6"));
    }

    /** (300 - 10) GB x 0.00695 for 30 days, and 365 days of it; of 90 GB read a month, up to 900 are free. */
    @Test
    void backblazeGivesTenGigabytesAndReadsUpToThreeTimesWhatIsStored() {
        BillingTerms terms = terms("b2", "us-west", "standard", ALONE);
        Bill bill = bill(ALL, 3_000, 100_000_000,
                new BillingTerms(NOW, terms.targets(), Map.of(), Optional.empty(), Map.of(),
                        0.3, new Growth.None(), Optional.empty(), ALONE, 0));

        assertThat(bill.total().once()).isEqualTo(Money.ZERO);
        assertThat(bill.total().firstYear().amount()).isCloseTo(24.52, CENT);
    }

    /** 5 million objects of 60 KiB are billed as 128 KiB: 610.35 GiB x 0.0125 = 7.63 a month, and uploads cost 50. */
    @Test
    void smallObjectsInAClassForLargeOnesCostMoreThanInTheUsualClass() {
        BillingTerms terms = terms("aws", "us-east-1", "STANDARD_IA", ALONE);
        Tariff standard = tariff("aws", "us-east-1", "STANDARD");
        Bill bill = bill(ALL, 50_000, 60 << 10,
                new BillingTerms(NOW, terms.targets(), Map.of(), Optional.empty(), Map.of(
                        "warm", List.of(standard)), 0, new Growth.None(), Optional.empty(), ALONE, 0));

        assertBill(bill, 0.50, 0.0763, 1.4155);
        assertThat(bill.warnings()).anyMatch(trap -> trap.contains("50,000 objects are smaller than 128 KiB"));
        // With uploads at half the price, 103.96 against 141.55.
        assertThat(bill(ALL, 500_000, 60 << 10,
                new BillingTerms(NOW, terms.targets(), Map.of(), Optional.empty(), Map.of(
                        "warm", List.of(standard)), 0, new Growth.None(), Optional.empty(), ALONE, 0))
                .warnings())
                .anyMatch(trap -> trap.contains("STANDARD would cost $10 in the first year"));
    }

    /** Below 128 KiB x 0.0125 / 0.023 = 69.6 KiB the class for rare reads never pays, whatever the time. */
    @Test
    void theSizeFromWhichAMovePaysIsWhereBothPricesMeet() {
        long size = BreakEven.minSize(tariff("aws", "us-east-1", "STANDARD_IA"), tariff("aws", "us-east-1", "STANDARD"),
                ALONE, 1_000_000).orElseThrow();

        assertThat(size / 1024.0).isCloseTo(69.6, Offset.offset(0.1));
        assertThat(BreakEven.minSize(tariff("aws", "us-east-1", "STANDARD"), tariff("aws", "us-east-1", "GLACIER_IR"),
                ALONE, 120)).isEmpty();
    }

    @Test
    void aMoveThatStaysDearerThanStayingNeverPays() {
        BillingTerms terms = terms("aws", "us-east-1", "STANDARD_IA", ALONE);
        BillingTerms beside = new BillingTerms(NOW, terms.targets(), Map.of(),
                Optional.of(tariff("aws", "us-east-1", "STANDARD")),
                Map.of(), 0, new Growth.None(), Optional.empty(), ALONE, 0);

        Bill.CostSummary small = bill(ALL, 1_000, 60 << 10, beside).total();
        Bill.CostSummary large = bill(ALL, 1_000, 10 << 20, beside).total();

        assertThat(small.paysAfter()).isEmpty();
        assertThat(small.uselessObjects()).isEqualTo(1_000);
        // 9.77 GiB x 0.0105 = 0.103 saved a month, and the uploads cost 0.01.
        assertThat(large.paysAfter()).hasValue(1);
        assertThat(large.uselessObjects()).isZero();
    }

    @Test
    void objectsMoveWhenTheyComeOfAgeAndArePaidFromThen() {
        Policy aged = TestPolicies.of("object.age >= days(30) => { tier: warm }").policy();
        Simulation simulation = new Simulation(aged, terms("aws", "us-east-1", "STANDARD", ALONE));
        // Due at once, on 10 January, and in a year and a day.
        for (int days : new int[]{-60, -21, 336}) {
            simulation.add(facts(1L << 30, NOW.plus(Duration.ofDays(days))), Optional.empty(), Optional.empty());
        }

        Bill bill = Simulation.bill(List.of(simulation));

        assertThat(bill.objects()).isEqualTo(3);
        assertThat(bill.total().objects()).isEqualTo(2);
        assertThat(bill.weeks().stream().map(Bill.WeeklyMoves::week)).containsExactly(0, 2);
        assertThat(bill.total().months().getFirst().amount()).isCloseTo(0.023 * (1 + 22 / 31.0), Offset.offset(1e-9));
        assertThat(bill.total().months().getLast().amount()).isCloseTo(0.046, Offset.offset(1e-9));
    }

    /**
     * 1 GiB is in warm (0.023 a month) from the beginning, and in deep (0.00099) after 90 days, when three whole months have
     * passed. It costs 0.01 x 0.00044 to fetch, and 0.00005 to send there; the bill without the policy is what it costs here.
     */
    @Test
    void anObjectMovesOnFromTargetToTarget() {
        Policy steps = TestPolicies
                .of("object.age >= days(90) => { tier: deep }", "object.age >= days(0) => { tier: warm }")
                .policy();
        BillingTerms terms = new BillingTerms(NOW,
                Map.of("warm", tariff("aws", "us-east-1", "STANDARD"), "deep", tariff("aws",
                        "us-east-1", "GLACIER_IR")),
                Map.of(), Optional.of(Tariff.disks(10.24, "USD")), Map.of(), 0,
                new Growth.None(), Optional.empty(), ALONE, 0);
        Simulation simulation = new Simulation(steps, terms);
        simulation.add(facts(1L << 30, NOW), Optional.empty(), Optional.empty());
        Bill bill = Simulation.bill(List.of(simulation));

        assertThat(bill.rules()).hasSize(2);
        assertThat(bill.total().months().get(2).amount()).isCloseTo(0.023, Offset.offset(1e-6));
        assertThat(bill.total().months().get(3).amount()).isCloseTo(0.004, Offset.offset(1e-6));
        assertThat(bill.total().staying()).allSatisfy(
                month -> assertThat(month.amount()).isCloseTo(0.01, Offset.offset(1e-6)));
    }

    /** What is in warm already and moves to deep saves what warm costs. */
    @Test
    void anObjectThatIsInATargetIsComparedWithItsPriceThere() {
        Policy move = TestPolicies.of("object.size > 0 => { tier: deep }").policy();
        BillingTerms terms = new BillingTerms(NOW,
                Map.of("warm", tariff("aws", "us-east-1", "STANDARD"), "deep", tariff("aws",
                        "us-east-1", "GLACIER_IR")),
                Map.of(), Optional.of(Tariff.disks(10.24, "USD")), Map.of(), 0,
                new Growth.None(), Optional.empty(), ALONE, 0);
        Simulation simulation = new Simulation(move, terms);
        simulation.add(facts(1L << 30, NOW), Optional.of("warm"), Optional.empty());
        simulation.add(facts(1L << 30, NOW), Optional.of("deep"), Optional.empty());
        Bill bill = Simulation.bill(List.of(simulation));

        assertThat(bill.total().objects()).isEqualTo(1);
        assertThat(bill.total().months().getFirst().amount()).isCloseTo(0.004, Offset.offset(1e-6));
        assertThat(bill.total().staying().getFirst().amount()).isCloseTo(0.023, Offset.offset(1e-6));
    }

    @Test
    void whatWasRecalledMovesWhenItsStayIsOver() {
        Simulation simulation = new Simulation(ALL, terms("aws", "us-east-1", "STANDARD", ALONE));
        simulation.add(facts(1 << 30, NOW.minus(Duration.ofDays(9))), Optional.empty(), Optional.of(NOW.plus(Duration
                .ofDays(31))));

        assertThat(Simulation.bill(List.of(simulation)).total().months().getFirst()).isEqualTo(Money.ZERO);
    }

    @Test
    void aRecallCostsTheWayHomeAndSavesTheStorage() {
        Policy home = TestPolicies.of("object.size > 0 => { recall: {} }").policy();
        Simulation simulation = new Simulation(home, terms("aws", "us-east-1", "GLACIER_IR", ALONE));
        simulation.add(facts(200L << 30, NOW.minus(Duration.ofDays(9))), Optional.of("warm"), Optional.empty());

        Bill.CostSummary total = Simulation.bill(List.of(simulation)).total();

        // 200 GB x 0.03, and of the way home the first 100 GB are free. It comes in 51,200 ranges.
        assertThat(total.once().amount()).isCloseTo(200 * 0.03 + 100 * 0.09 + 51.2 * 0.01, Offset.offset(0.001));
        assertThat(total.months().getFirst().amount()).isCloseTo(-0.8, Offset.offset(0.001));
    }

    @Test
    void manyThreadsMakeTheSameBillAsOne() {
        BillingTerms terms = terms("aws", "us-east-1", "STANDARD_IA", ALONE);
        List<Simulation> parts = new ArrayList<>();
        for (int part = 0; part < 4; part++) {
            parts.add(filled(ALL, 250, 60 << 10, terms));
        }

        assertThat(Simulation.bill(parts).total()).usingRecursiveComparison().withComparatorForType((a, b) -> Math.abs(
                a - b) < 1e-9 ? 0 : 1, Double.class).isEqualTo(bill(ALL, 1_000, 60 << 10, terms).total());
    }

    @Test
    void dataThatGrowsIsExpectedAndPaid() {
        BillingTerms terms = terms("aws", "us-east-1", "STANDARD", ALONE);
        BillingTerms growing = new BillingTerms(NOW, terms.targets(), Map.of(), Optional.empty(), Map.of(), 0,
                new Growth.Monthly(
                        0.05),
                Optional.empty(), ALONE, 0);

        Bill bill = bill(ALL, 1_000, 1 << 30, growing);

        // 5 % more each month: 1.05 ^ 12 = 1.796 times the data after a year.
        assertThat(bill.total().bytes()).isCloseTo(Math.round(1.796 * 1000 * (1L << 30)), Offset.offset(20L << 30));
        assertThat(bill.total().months().getLast().amount() / 23).isBetween(1.70, 1.80);
        assertThat(bill.weeks()).anyMatch(week -> week.week() == 5 && week.expected() > 0 && week.objects() == 0);
    }

    @Test
    void aTargetWithoutPricesIsSaidAndNotTakenAsFree() {
        Bill bill = bill(ALL, 10, 1 << 20, new BillingTerms(NOW, Map.of(), Map.of(), Optional.empty(), Map.of(), 0,
                new Growth.None(), Optional.empty(), ALONE, 0));

        assertThat(bill.total().firstYear().complete()).isFalse();
        assertThat(bill.warnings())
                .containsExactly("rule \"r1\": no prices are known for target warm; give them with --target"
                        + " warm=PROVIDER:REGION:CLASS, or permanently with: spillway target prices set");
    }

    private static void assertBill(Bill bill, double once, double month, double year) {
        Offset<Double> near = Offset.offset(year / 500);
        assertThat(bill.total().once().amount()).isCloseTo(once, near);
        assertThat(bill.total().months().getFirst().amount()).isCloseTo(month, near);
        assertThat(bill.total().firstYear().amount()).isCloseTo(year, near);
        assertThat(bill.total().firstYear().complete()).isTrue();
    }

    private static Bill bill(Policy policy, int objects, long size, BillingTerms terms) {
        return Simulation.bill(List.of(filled(policy, objects, size, terms)));
    }

    private static Simulation filled(Policy policy, int objects, long size, BillingTerms terms) {
        Simulation simulation = new Simulation(policy, terms);
        for (int object = 0; object < objects; object++) {
            simulation.add(facts(size, NOW.minus(Duration.ofDays(400))), Optional.empty(), Optional.empty());
        }
        return simulation;
    }

    private static Facts facts(long size, Instant created) {
        return Facts.of("media", "raw", "a.mov").withSize(size).withCreated(created);
    }

    private static BillingTerms terms(String provider, String region, String storageClass, RemoteLayout layout) {
        return new BillingTerms(NOW, Map.of("warm", tariff(provider, region, storageClass)), Map.of(), Optional.empty(),
                Map
                        .of(),
                0, new Growth.None(), Optional.empty(), layout, 0);
    }

    private static Tariff tariff(String provider, String region, String storageClass) {
        return BOOKS.find(new TariffId(provider, region, storageClass)).orElseThrow();
    }
}
