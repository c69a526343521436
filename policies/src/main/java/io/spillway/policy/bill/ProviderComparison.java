package io.spillway.policy.bill;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

import io.spillway.policy.Policy;
import io.spillway.policy.Rule;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.bill.Prognosis.Offer;
import io.spillway.policy.forecast.Cohort;
import io.spillway.policy.forecast.Destination;
import io.spillway.policy.forecast.Replay;
import io.spillway.policy.price.Tariff;

/**
 * Records a replay in the bill's line items, and again for each target with each alternative provider's prices and
 * minimums.
 */
final class ProviderComparison implements Replay.Observer {
    /** Each target adds about 25 bookings to every move. */
    private static final int MAX_TARGETS = 4;

    private final LineItems own;
    private final List<Variant> variants = new ArrayList<>();

    private record Variant(String target, Tariff prices, LineItems lines) {}

    ProviderComparison(Policy policy, BillingTerms terms, BillingYear months, LineItems own) {
        this.own = own;
        for (String target : policy.targets().distinct().limit(MAX_TARGETS).toList()) {
            // Protection refuses archive classes.
            boolean protects = policy.protect().target().filter(name -> Destination.members(name).contains(target))
                    .isPresent();
            terms.market().stream().filter(prices -> !protects || prices.restores().isEmpty())
                    .forEach(prices -> variants
                            .add(new Variant(target, prices, new LineItems(policy, terms.withTariff(target, prices),
                                    months))));
        }
    }

    /** Returns the object sizes at which an alternative's pricing changes. */
    static LongStream thresholds(BillingTerms terms) {
        return terms.market().stream().mapToLong(Tariff::smallBelow);
    }

    @Override
    public Replay.Residency onArrival(Cohort cohort, Replay.Move move) {
        List<Replay.Residency> stays = new ArrayList<>(List.of(own.onArrival(cohort, move)));
        variants.forEach(variant -> stays.add(variant.lines.onArrival(cohort, move)));
        return (left, at) -> stays.forEach(stay -> stay.onDeparture(left, at));
    }

    @Override
    public void onExpiry(Cohort cohort, Rule rule, String place, Instant at) {
        own.onExpiry(cohort, rule, place, at);
    }

    /**
     * For each target that gets data, every provider's cheapest class with immediate reads, and its cheapest archive.
     */
    List<Offer> offers() {
        Map<List<Object>, Offer> cheapest = new LinkedHashMap<>();
        variants.stream()
                .filter(variant -> variant.lines.nonEmptyItems().stream()
                        .anyMatch(line -> line.action instanceof Action.Tier
                                && Destination.members(line.target).contains(variant.target)))
                .map(variant -> new Offer(variant.target, variant.prices,
                        Bill.CostSummary.of(variant.lines.nonEmptyItems().stream().map(variant.lines::sum).toList())))
                .filter(offer -> offer.sum().firstYear().complete())
                .sorted(Comparator.comparing(Offer::target)
                        .thenComparingDouble(offer -> offer.sum().firstYear().amount()))
                .forEach(offer -> cheapest.putIfAbsent(
                        List.of(offer.target(), offer.prices().place().provider(), offer.prices().restores().isEmpty()),
                        offer));
        return List.copyOf(cheapest.values());
    }
}
