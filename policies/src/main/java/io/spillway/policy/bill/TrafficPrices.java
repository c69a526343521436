package io.spillway.policy.bill;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.spillway.policy.forecast.Traffic;
import io.spillway.policy.price.Money;
import io.spillway.policy.price.Tariff;
import io.spillway.policy.price.Tariff.StoredUsage;

/**
 * Prices what a single target counts.
 *
 * @param data the class of its packs
 * @param plain the class of its backups and its marker, which also prices listings
 */
public record TrafficPrices(Tariff data, Tariff plain) {
    /** Returns the target's prices, if it has any. */
    public static Optional<TrafficPrices> of(BillingTerms terms, String target) {
        return Optional.ofNullable(terms.targets().get(target)).map(data -> new TrafficPrices(data,
                terms.alternatives().getOrDefault(target, List.of()).stream()
                        .filter(other -> data.minimums().days() > 0
                                && List.of("STANDARD", "Hot").contains(other.place().storageClass()))
                        .findFirst().orElse(data)));
    }

    TrafficPrices ofBackups() {
        return new TrafficPrices(plain, plain);
    }

    /**
     * The cost of traffic within one month.
     *
     * @param besides what the target counts besides in that month, which uses up allowances and volume tiers first
     */
    public Money monthlyCost(Traffic traffic, Traffic besides, int days) {
        double stored = traffic.byteDays() / days;
        double others = besides.byteDays() / days;
        Money egress = traffic.egress() == 0
                ? Money.ZERO
                : data.egressCost(besides.egress() + traffic.egress(), others + stored)
                        .minus(data.egressCost(besides.egress(), others + stored));
        return data.uploadCost(traffic.uploads(), traffic.parts()).plus(plain.uploadCost(traffic.listings(), 0))
                .plus(data.getRequestCost(traffic.reads())).plus(plain.getRequestCost(traffic.checks()))
                .plus(data.inRegionReadCost(0, traffic.egress())).plus(egress)
                .plus(data.storageCost(new StoredUsage(0, stored, 0, 0, List.of(0.0, 0.0)), others,
                        Duration.ofDays(days)));
    }
}
