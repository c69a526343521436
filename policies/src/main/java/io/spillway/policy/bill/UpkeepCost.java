package io.spillway.policy.bill;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.policy.Rule.Action;
import io.spillway.policy.bill.Prognosis.UpkeepBill;
import io.spillway.policy.forecast.Destination;
import io.spillway.policy.forecast.Traffic;
import io.spillway.policy.forecast.TrafficLog;
import io.spillway.policy.forecast.TrafficLog.Purpose;
import io.spillway.policy.price.Money;

/** Prices the audits, backups and compaction of a replay, in the targets that its lines touch. */
record UpkeepCost(BillingTerms terms, BillingYear months, TrafficLog log, List<LineItem> lines) {
    List<UpkeepBill> bills() {
        return log.targets().stream()
                .filter(target -> terms.conditions().upkeep().isPresent() && itemsInTarget(target).findAny()
                        .isPresent())
                .flatMap(target -> Stream.of(Purpose.AUDITS, Purpose.BACKUPS, Purpose.COMPACTION)
                        .map(purpose -> bill(target, purpose)))
                .filter(bill -> bill.sum().requests() > 0).toList();
    }

    private Stream<LineItem> itemsInTarget(String target) {
        return lines.stream().filter(line -> Destination.members(line.target).contains(target));
    }

    private UpkeepBill bill(String target, Purpose purpose) {
        Optional<TrafficPrices> prices = TrafficPrices.of(terms, target)
                .map(all -> purpose == Purpose.BACKUPS ? all.ofBackups() : all);
        List<Money> costs = IntStream.range(0, BillingYear.COUNT)
                .mapToObj(month -> prices.map(known -> monthlyCost(known, target, purpose, month))
                        .orElse(Money.UNKNOWN))
                .toList();
        return new UpkeepBill(purpose, target,
                Bill.CostSummary.of(0, 0, Math.round(log.sum(target, 0, Integer.MAX_VALUE, purpose).requests()),
                        Optional.empty(), Money.ZERO, costs, List.of(), 0, 0));
    }

    private Money monthlyCost(TrafficPrices prices, String target, Purpose purpose, int month) {
        int first = months.firstDay(month);
        int days = months.firstDay(month + 1) - first;
        Traffic own = log.sum(target, first, first + days, purpose);
        Traffic packs = log.sum(target, first, first + days, Purpose.MOVES, Purpose.MINIMUM);
        double alive = itemsInTarget(target).filter(line -> line.action instanceof Action.Tier)
                .mapToDouble(line -> line.paid.average(month).bytes()).sum();
        // Live objects are billed to the rules, and all other bytes in packs to compaction.
        return prices.monthlyCost(
                purpose == Purpose.COMPACTION ? own.withByteDays(Math.max(0, packs.byteDays() - alive * days)) : own,
                Traffic.reading(0, packs.egress() + alive * terms.readShare())
                        .withByteDays((alive + terms.existingBytesIn(target)) * days),
                days);
    }
}
