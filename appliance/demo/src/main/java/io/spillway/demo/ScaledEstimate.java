package io.spillway.demo;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.admin.BillAnswer;
import io.spillway.appliance.admin.BillAnswers;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.policy.bill.BillingTerms;
import io.spillway.policy.bill.Simulation;
import io.spillway.policy.check.CheckResult;
import io.spillway.policy.check.PolicyChecker;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.price.PriceBooks;
import io.spillway.tiering.TierException;
import io.spillway.tiering.cost.price.BillRequest;

/**
 * Prices a policy for a larger archive with the same mix of files, with the cost model of {@code policy simulate}. Each
 * file stands for many, since multiplying a small bill would ignore free allowances, volume tiers and packing.
 *
 * @param place the target's {@code PROVIDER:REGION:CLASS}
 * @param readShare the share of tiered data that is downloaded each month, from 0 to 1
 */
record ScaledEstimate(DemoPolicy policy, String place, double readShare) {
    BillAnswer estimateBill(SourceTree source, DataSize size) throws IOException, TierException {
        Instant now = Instant.now();
        PriceBooks books = PriceBooks.builtIn();
        var request = new BillRequest(Map.of(DemoPolicy.TARGET, place), Optional.empty(), readShare,
                new BillingTerms.Growth.None(), Optional.empty(), Optional.empty(), 0);
        BillingTerms terms = request.terms(now, books, Map.of(), Map.of(), BillRequest.DEFAULT_LAYOUT)
                .withMarket(request.providerTariffs(books));
        CheckResult checked = new PolicyChecker().check(policy.text(), Set.of(DemoPolicy.TARGET));
        if (!(checked instanceof CheckResult.Accepted accepted)) {
            throw new IllegalStateException("the demo's policy is invalid: " + checked);
        }
        Simulation simulation = new Simulation(accepted.policy(), terms);
        double weight = (double) size.bytes() / source.sumFileSizes(_ -> true);
        source.forEachFile((file, attributes) -> {
            Instant modified = attributes.lastModifiedTime().toInstant();
            Facts facts = Facts.of("default", DemoPolicy.BUCKET, file.toString()).withSize(attributes.size())
                    .withCreated(modified.isAfter(now) ? now : modified);
            simulation.add(facts, Optional.empty(), Optional.empty(), weight);
        });
        return BillAnswers.of(Simulation.bill(List.of(simulation)), terms, 0);
    }
}
