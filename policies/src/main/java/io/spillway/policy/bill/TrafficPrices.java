package io.spillway.policy.bill;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.spillway.policy.forecast.Traffic;
import io.spillway.policy.price.Money;
import io.spillway.policy.price.Tariff;
import io.spillway.policy.price.Tariff.Stock;

/**
 * Prices what a single target counts.
 *
 * @param data the class of its packs
 * @param plain the class of its backups and its marker, which also prices listings
 */
public record TrafficPrices(Tariff data, Tariff plain) {
    /** Returns the target's prices, if it has any. */
    public static Optional<TrafficPrices> of(Terms terms, String target) {
        return Optional.ofNullable(terms.targets().get(target)).map(data -> new TrafficPrices(data,
                terms.alternatives().getOrDefault(target, List.of()).stream()
                        .filter(other -> data.least().days() > 0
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
    public Money month(Traffic traffic, Traffic besides, int days) {
        double stored = traffic.byteDays() / days;
        double others = besides.byteDays() / days;
        Money egress = traffic.egress() == 0
                ? Money.ZERO
                : data.egress(besides.egress() + traffic.egress(), others + stored)
                        .minus(data.egress(besides.egress(), others + stored));
        return data.uploads(traffic.uploads(), traffic.parts()).plus(plain.uploads(traffic.listings(), 0))
                .plus(data.questions(traffic.reads())).plus(plain.questions(traffic.checks()))
                .plus(data.fetching(0, traffic.egress())).plus(egress)
                .plus(data.storage(new Stock(0, stored, 0, 0, List.of(0.0, 0.0)), others, Duration.ofDays(days)));
    }
}
