package io.spillway.policy.price;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.spillway.policy.price.Tariff.StoredUsage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

class PairPricesTest {
    private static final Duration MONTH = Duration.ofDays(365).dividedBy(12);

    private static Tariff of(String place) {
        return PriceBooks.builtIn().find(TariffId.parse(place).orElseThrow()).orElseThrow();
    }

    /** Large objects, of which no part is priced otherwise than the rest. */
    @ParameterizedTest
    @CsvSource({"aws:us-east-1:STANDARD, b2:us-west:standard", "b2:us-west:standard, aws:us-east-1:DEEP_ARCHIVE",
            "aws:us-east-1:GLACIER, aws:us-east-1:GLACIER_IR"})
    void keepingObjectsInTwoPlacesCostsWhatEachCosts(String one, String other) {
        Tariff first = of(one);
        Tariff second = of(other);
        Tariff both = PairPrices.addPairs(Map.of("a", first, "b", second)).get("a+b");
        StoredUsage stock = new StoredUsage(1e5, 200e12, 0, 0, List.of(0.0, 0.0));

        double apart = first.storageCost(stock, 0, MONTH).amount() + second.storageCost(stock, 0, MONTH).amount();
        assertThat(both.storageCost(stock, 0, MONTH).amount()).isCloseTo(apart, within(apart / 1000));
        assertThat(both.uploadCost(1e6, 1e6).amount())
                .isCloseTo(first.uploadCost(1e6, 1e6).amount() + second.uploadCost(1e6, 1e6).amount(), within(1e-6));
    }

    @Test
    void readsComeFromThePlaceThatNeedsNoRestore() {
        Tariff deep = of("aws:us-east-1:DEEP_ARCHIVE");
        Tariff b2 = of("b2:us-west:standard");
        Tariff both = PairPrices.addPairs(Map.of("deep", deep, "near", b2)).get("deep+near");
        assertThat(both.restores()).isEmpty();
        assertThat(both.singleReadCost(1L << 30).amount()).isCloseTo(b2.singleReadCost(1L << 30).amount(),
                within(1e-4));
    }
}
