package io.spillway.appliance.survey;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

import io.spillway.admin.SurveyAnswer.Quote;
import io.spillway.cluster.api.text.Plural;
import io.spillway.policy.Budget;
import io.spillway.policy.Policy;
import io.spillway.policy.Rule;
import io.spillway.policy.Schedule;
import io.spillway.policy.Window;
import io.spillway.policy.bill.BillingTerms;
import io.spillway.policy.bill.BreakEven;
import io.spillway.policy.bill.Simulation;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.language.TargetPrices;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.price.Money;
import io.spillway.policy.price.PriceBooks;
import io.spillway.policy.price.Tariff;
import io.spillway.policy.price.TariffId;
import io.spillway.policy.scope.Scope;
import io.spillway.share.survey.FileSum;
import io.spillway.tiering.TierException;
import io.spillway.tiering.cost.price.BillRequest;
import io.spillway.transfer.TransferException.Refused;
import io.spillway.transfer.job.TransferJob;

/** Prices the due files of a survey by simulating a year in which they are tiered at once, and then left alone. */
final class SurveyPricing {

    /** These are the providers' cheapest classes that need no restore before a read. */
    private static final List<String> DEFAULT_LOCATIONS = List.of("aws:us-east-1:GLACIER_IR", "azure:eastus:Cold",
            "b2:us-west:standard");
    private static final int MAX_LOCATIONS = 10;
    private static final double MAX_LOCAL_COST = 999_999;
    private static final String TARGET = "cold";
    private static final Policy TIER_ALL = new Policy("survey", Scope.EVERYTHING, Optional.empty(), false,
            new Schedule.Every(Duration.ofDays(1)), Window.ALWAYS, Budget.NONE, Duration.ZERO,
            Policy.DEFAULT_BRAKE_PERCENT,
            List.of(new Rule("due", Predicate.always(), new Rule.Action.Tier(TARGET, Duration.ZERO))));

    private final List<BillingTerms> locations = new ArrayList<>();
    private final Optional<Double> localCost;
    private final long speed;

    SurveyPricing(SurveyRequest request, PriceBooks books, Instant asOf) throws Refused, TierException {
        localCost = Optional.ofNullable(request.localCost());
        speed = Objects.requireNonNullElse(request.speed(), TransferJob.ASSUMED_BYTES_PER_SECOND);
        List<String> names = Optional.ofNullable(request.locations()).filter(given -> !given.isEmpty())
                .orElse(DEFAULT_LOCATIONS);
        if (speed <= 0) {
            throw new Refused("the speed must be above 0 bytes a second");
        }
        if (localCost.filter(cost -> !(cost >= 0 && cost <= MAX_LOCAL_COST)).isPresent()) {
            throw new Refused("the local cost is not an amount per TiB-month; write it like 20 or 12.50");
        }
        if (names.size() > MAX_LOCATIONS) {
            throw new Refused("a survey compares at most " + MAX_LOCATIONS + " locations");
        }
        for (String name : names) {
            TariffId location = TariffId.parse(String.valueOf(name))
                    .orElseThrow(() -> new Refused("\"" + name + "\" is not a location; " + TariffId.REMEDY));
            if (books.find(location).isEmpty()) {
                throw new Refused("no prices are known for " + location + "; " + books.remedy(location));
            }
            locations.add(BillRequest.NO_ASSUMPTIONS.terms(asOf, books, Map.of(TARGET, location), Map.of(),
                    BillRequest.DEFAULT_LAYOUT));
        }
        if (locations.stream().map(BillingTerms::currency).distinct().count() > 1) {
            throw new Refused("the locations' prices are in several currencies; compare those of one currency");
        }
    }

    /** Returns the prices for {@code worthwhile()} in a policy, as if each target were at the first location. */
    TargetPrices targetPrices() {
        BillingTerms first = locations.getFirst();
        return (target, months) -> BreakEven.of(Map.of(target, tariffOf(first)),
                localCost.map(cost -> Tariff.disks(cost, first.currency())), first.layout()).worthwhile(target, months);
    }

    /** Estimates the upload as the plan of an offload does. */
    long uploadSeconds(long files, long bytes) {
        return (long) Math.ceil((double) bytes / speed + (double) files / TransferJob.ASSUMED_FILES);
    }

    List<Quote> quote(List<FileSum> dueBySize, long freedBytes) {
        return locations.stream().map(terms -> quote(terms, dueBySize, freedBytes)).toList();
    }

    private Quote quote(BillingTerms terms, List<FileSum> dueBySize, long freedBytes) {
        var simulation = new Simulation(TIER_ALL, terms);
        double remoteObjects = 0;
        double bytes = 0;
        for (FileSum group : dueBySize) {
            simulation.add(Facts.of("default", "share", "file").withSize(group.bytes() / group.files())
                    .withCreated(Instant.EPOCH), Optional.empty(), Optional.empty(), (double) group.files());
            remoteObjects += terms.layout().remoteObjects(group.files(), group.bytes());
            bytes += (double) group.bytes();
        }
        Money firstYear = dueBySize.isEmpty() ? Money.ZERO : Simulation.bill(List.of(simulation)).total().firstYear();
        Tariff tariff = tariffOf(terms);
        Money recall = tariff.inRegionReadCost(remoteObjects, bytes).plus(tariff.egressCost(bytes, bytes));
        return new Quote(tariff.place().toString(), terms.currency(), firstYear.amount(), recall.amount(),
                localCost.filter(_ -> firstYear.complete() && recall.complete())
                        .map(cost -> Savings.yearlyLocalCost(freedBytes, cost) - firstYear.plus(recall).amount())
                        .orElse(null),
                firstYear.complete() && recall.complete());
    }

    List<String> describeAssumptions() {
        return List.of("The first year is the upload, storage, backups and audits of the files that are due today,"
                + " without compression, reads, later rules or taxes. The oldest prices date from "
                + locations.stream().map(terms -> tariffOf(terms).book().date()).sorted().findFirst().orElseThrow()
                + ". Upload times assume " + BigDecimal.valueOf(speed, 6).stripTrailingZeros().toPlainString()
                + " MB/s and " + Plural.count(TransferJob.ASSUMED_FILES, "file") + " a second.",
                "Before Spillway removes files, it downloads them once to compare them,"
                        + " at the price of getting all back.",
                localCost.map(cost -> "The saving values the freed space at " + Money.of(cost).formatWithCents() + " "
                        + locations.getFirst().currency() + " per TiB-month, less the first year and that download.")
                        .orElse("No saving is shown, because no local cost was given.")
                        + " Snapshots of the file server keep freed space in use until they expire.");
    }

    private static Tariff tariffOf(BillingTerms terms) {
        return Objects.requireNonNull(terms.targets().get(TARGET));
    }
}
