package io.spillway.appliance.survey;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

import io.spillway.admin.free.SavingAnswer;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.policy.bill.MovePrice;
import io.spillway.policy.price.Money;
import io.spillway.share.free.FreedSpace;
import io.spillway.transfer.TransferException.Refused;

/**
 * Prices the space that was freed on shares.
 *
 * @param targetPrices the prices of the targets to which a bucket's policy tiers; empty for a target without any
 * @param configuredCost the setting {@code prices.disks}
 */
public record Savings(FreedSpace freed, Function<ContainerName, List<Optional<MovePrice>>> targetPrices,
        Optional<String> configuredCost) {

    /** The answer states this assumption, and the caller can replace it. */
    private static final String DEFAULT_LOCAL_COST = "20";
    private static final double TIB = 1L << 40;
    private static final int MONTHS = 12;

    static double yearlyLocalCost(long bytes, double costPerTibMonth) {
        return bytes / TIB * costPerTibMonth * MONTHS;
    }

    SavingAnswer estimate(NamespaceName namespace, Optional<String> givenCost) throws Refused {
        String cost = givenCost.or(() -> configuredCost).orElse(DEFAULT_LOCAL_COST);
        if (!cost.matches("[0-9]{1,6}([.][0-9]{1,6})?")) {
            throw new Refused("the local cost is not an amount per TiB-month; write it like 20 or 12.50");
        }
        List<FreedSpace.Row> shares = freed.list().stream()
                .filter(share -> namespace.contains(share.bucket().value()) && share.freed().bytes() > 0).toList();
        String currency = shares.stream().flatMap(share -> targetPrices.apply(share.bucket()).stream())
                .flatMap(Optional::stream).map(MovePrice::currency).sorted().findFirst().orElse("USD");
        Set<String> unpriced = new TreeSet<>();
        double monthly = 0;
        for (FreedSpace.Row share : shares) {
            List<Money> costs = targetPrices.apply(share.bucket()).stream()
                    .map(target -> target.filter(price -> price.currency().equals(currency))
                            .map(price -> monthlyCost(price, share)).orElse(Money.UNKNOWN))
                    .toList();
            if (costs.isEmpty() || !costs.stream().allMatch(Money::complete)) {
                unpriced.add(share.bucket().localName());
            } else {
                monthly += costs.stream().mapToDouble(Money::amount).max().orElseThrow();
            }
        }
        long bytes = shares.stream().mapToLong(share -> share.freed().bytes()).sum();
        double localCost = Double.parseDouble(cost);
        return new SavingAnswer(shares.stream().mapToLong(share -> share.freed().objects()).sum(), bytes, localCost,
                currency, yearlyLocalCost(bytes, localCost), monthly * MONTHS, List.copyOf(unpriced));
    }

    private static Money monthlyCost(MovePrice price, FreedSpace.Row share) {
        long bytes = share.freed().bytes();
        return price.existingStorageCost(Math.round(price.layout().remoteObjects(share.freed().objects(), bytes)),
                bytes);
    }
}
