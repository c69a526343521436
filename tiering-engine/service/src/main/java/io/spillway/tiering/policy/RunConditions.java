package io.spillway.tiering.policy;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.bill.BillingTerms;
import io.spillway.policy.bill.BillingTerms.TargetUsage;
import io.spillway.policy.forecast.Conditions;
import io.spillway.policy.forecast.Conditions.Link;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tiering.TierException;
import io.spillway.tiering.cost.price.BillRequest;
import io.spillway.tiering.cost.price.PriceCatalog;
import io.spillway.tiering.targets.LineSpeeds;
import io.spillway.tiering.targets.OpenTargets;

/** Gathers the state of this appliance that plans and estimates start from. */
public record RunConditions(TieringEngine engine, PriceCatalog prices, Supplier<Map<String, TargetUsage>> stored,
        LineSpeeds lines,
        OpenTargets targets, Conditions.Upkeep upkeep) {
    /** The prices, and what the targets hold. */
    public BillingTerms terms(BillRequest request, Instant from) throws TierException {
        return prices.terms(request.staying().isPresent() ? request : request.staying(prices.localDiskPrice()), from,
                stored.get());
    }

    /** Adds the conditions of a policy's next run. If a capacity rule acts, this reads the policy's buckets. */
    public BillingTerms of(Policy policy, BillingTerms terms) throws ObjectStoreException {
        return of(policy, terms, _ -> {});
    }

    /** @param notes receives the plan's notes on the pool's fill level */
    public BillingTerms of(Policy policy, BillingTerms terms, Consumer<String> notes) throws ObjectStoreException {
        return terms
                .withConditions(new Conditions(
                        Optional.of(engine.runs().previewUnderPressure(new PolicyVersion(policy, 0),
                                terms.from(), notes)),
                        engine.spending().spent(policy, terms.from()), target -> link(target, terms.bytesPerSecond()),
                        Optional.of(upkeep)));
    }

    /** A pair is as slow as its slower target, and has the budgets of both. */
    private Link link(String target, double given) {
        return TargetRecords.members(target).stream()
                .map(member -> lines.link(member, Optional.of(given).filter(rate -> rate > 0), targets.spent(member)))
                .reduce(Link::and).orElseThrow();
    }
}
