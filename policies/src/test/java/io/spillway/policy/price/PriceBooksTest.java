package io.spillway.policy.price;

import java.time.Duration;
import java.util.List;

import io.spillway.policy.price.PriceBooks.ParseResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

class PriceBooksTest {
    private static final PriceBooks OURS = PriceBooks.builtIn();
    private static final String CONTRACT = """
            apiVersion: spillway/v1
            prices: aws
            currency: USD
            source: our contract of 2026
            date: 2026-12-01
            regions:
              us-east-1:
                classes:
                  GLACIER_IR: { storage: 0.003 }
              eu-north-1:
                classes:
                  STANDARD: { storage: 0.02, put: 0.005 }
            """;

    @Test
    void placesAreFoundHoweverTheirCaseIsWritten() {
        assertThat(OURS.find(new TariffId("AWS", "us-east-1", "glacier_ir"))).isPresent();
        assertThat(OURS.find(TariffId.parse("b2:us-west:standard").orElseThrow())).isPresent();
        assertThat(OURS.find(new TariffId("aws", "us-east-1", "GLACIER_XL"))).isEmpty();
        assertThat(OURS.remedy(new TariffId("aws", "us-east-1", "GLACIER_IRR"))).contains(
                "did you mean aws:us-east-1:GLACIER_IR?");
    }

    /** A million objects of 100 GB in 250 packs. The first 100 GB a month leave AWS for free. */
    @Test
    void theWayBackFromAnArchiveCostsRequestsRestoresAndTheRestOfTheLeastTime() {
        Tariff deep = OURS.find(new TariffId("aws", "us-east-1", "DEEP_ARCHIVE")).orElseThrow();

        Tariff.RecallEstimate slow = deep.estimateRecall(1e6, 250, 100L << 30, "bulk");
        Tariff.RecallEstimate fast = deep.estimateRecall(1e6, 250, 100L << 30, "standard");

        assertThat(slow.cost().amount()).isCloseTo(0.4 + 0.25 + 0.00625, within(1e-9));
        assertThat(fast.cost().amount()).isCloseTo(0.4 + 2 + 0.025, within(1e-9));
        assertThat(List.of(slow.hours(), fast.hours())).containsExactly(48, 12);
        assertThat(slow.early().amount()).as("six months").isCloseTo(6 * 0.099, within(1e-9));
    }

    /** A pack of 16 MiB that stays for seven days after its rewrite. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            # Its download is free.
            b2:us-west:standard,       0.4,  10,  70, true
            b2:us-west:standard,       0.4,  10,  10, false
            # The download costs as much as four months there.
            aws:us-east-1:STANDARD,    0.05, 10,  70, false
            aws:us-east-1:STANDARD,    0.05, 10, 180, true
            aws:us-east-1:STANDARD,    0.45, 10, 180, false
            """)
    void aRewritePaysWhereItCostsLessThanTheDeadBytes(String place, double alive, int age, int left, boolean pays) {
        assertThat(pays(OURS.find(TariffId.parse(place).orElseThrow()).orElseThrow(), 16 << 20, alive, age, left))
                .isEqualTo(pays);
    }

    @Test
    void theLeastTimeAndTheRequestsCountForARewrite() {
        Tariff rare = accepted("""
                apiVersion: spillway/v1
                prices: other
                currency: USD
                source: a contract without a price for downloads
                date: 2026-12-01
                regions:
                  here:
                    download: { price: 0 }
                    classes:
                      rare: { storage: 0.007, put: 0.01, get: 0.001, least: { days: 90 } }
                """).find(new TariffId("other", "here", "rare")).orElseThrow();
        assertThat(pays(rare, 16 << 20, 0.2, 100, 70)).isTrue();
        assertThat(pays(rare, 16 << 20, 0.2, 10, 70)).as("it is paid for 90 days anyway").isFalse();
        assertThat(pays(rare, 100 << 10, 0.2, 100, 70)).as("the upload costs more than its room").isFalse();
        assertThat(pays(accepted(CONTRACT).find(new TariffId("aws", "eu-north-1", "STANDARD")).orElseThrow(), 16 << 20,
                0.01, 100, 700)).as("its downloads have no known price").isFalse();
    }

    private static boolean pays(Tariff tariff, long bytes, double alive, int age, int left) {
        return tariff.rewritePays(bytes, alive, Duration.ofDays(age), Duration.ofDays(left), Duration.ofDays(7));
    }

    @Test
    void aContractChangesWhatItNamesAndKeepsTheRest() {
        PriceBooks ours = accepted(CONTRACT);
        Tariff before = OURS.find(new TariffId("aws", "us-east-1", "GLACIER_IR")).orElseThrow();
        Tariff after = ours.find(before.place()).orElseThrow();

        assertThat(after.storage()).containsExactly(new Tariff.PriceTier(Double.POSITIVE_INFINITY, Money.of(0.003)));
        assertThat(List.of(after.put(), after.part(), after.minimums(), after.download())).isEqualTo(
                List.of(before.put(), before.part(), before.minimums(), before.download()));
        assertThat(after.book().source()).isEqualTo("our contract of 2026");
    }

    @Test
    void aPriceThatNobodyGaveIsUnknownAndNeverNothing() {
        Tariff north = accepted(CONTRACT).find(new TariffId("aws", "eu-north-1", "STANDARD")).orElseThrow();

        assertThat(north.get().complete()).isFalse();
        assertThat(north.getRequestCost(1000).format("USD")).isEqualTo("an unknown sum");
        assertThat(north.uploadCost(1000, 0)).isEqualTo(Money.of(0.005));
        assertThat(north.uploadCost(1000, 0).plus(north.getRequestCost(10)).format("USD")).isEqualTo("at least $0.01");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
            "storage: 0.003 | storage: -1 | \"-1\" is not a price",
            "storage: 0.003 | storage: [{ upTo: 5, price: 1 }] | the last step has an end",
            "storage: 0.003 | storage: [{ upTo: 5, price: 1 }, { upTo: 4, price: 1 }, { price: 1 }] | the steps do not grow",
            "storage: 0.003 | least: { size: 128 } | \"128\" is not a size",
            "storage: 0.003 | least: { days: 1.5 } | \"days\" has to be a whole number up to 3650",
            "storage: 0.003 | stroage: 1 | unknown key \"stroage\" in a storage class",
            "date: 2026-12-01 | date: yesterday | \"yesterday\" is not a day",
            "date: 2026-12-01 | dat: 2026-12-01 | a price book has no \"date\"",
            "prices: aws | prices: a:b | \"a:b\" is not a valid name",
            "us-east-1: | \"us east\": | \"us east\" cannot name a region"})
    void whatIsWrongIsNamedWithItsPlace(String right, String wrong, String message) {
        assertThat(OURS.with(CONTRACT.replace(right, wrong))).isInstanceOfSatisfying(ParseResult.Rejected.class,
                rejected -> assertThat(rejected.problems()).anySatisfy(problem -> {
                    assertThat(problem.message()).isEqualTo(message);
                    assertThat(problem.line()).isPositive();
                    assertThat(problem.remedy()).isNotBlank();
                }));
    }

    private static PriceBooks accepted(String text) {
        ParseResult read = OURS.with(text);
        assertThat(read).isInstanceOf(ParseResult.Accepted.class);
        return ((ParseResult.Accepted) read).books();
    }
}
