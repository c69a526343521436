package io.spillway.tiering.cost.promise;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.policy.bill.BillingTerms;
import io.spillway.policy.bill.BillingYear;
import io.spillway.policy.bill.TrafficPrices;
import io.spillway.policy.forecast.Traffic;
import io.spillway.policy.forecast.TrafficLog;
import io.spillway.policy.forecast.TrafficLog.Purpose;
import io.spillway.policy.price.Money;

/**
 * The stored forecast of one policy version. Each list has the running total at the end of each day of twelve months.
 *
 * @param cost empty if a target had no prices
 */
public record Promise(long version, Instant since, Optional<Instant> finish, List<String> targets, String currency,
        List<Long> moved, List<Long> requests, List<Long> egress, List<Double> cost) {
    public record Figures(long moved, long requests, long egress, Optional<Double> cost) {}

    /** Leaves out what the appliance does not measure afterwards: the storage of backups, and minimum durations. */
    static Promise of(long version, Instant since, Optional<Instant> finish, TrafficLog log, BillingTerms terms) {
        BillingYear months = new BillingYear(since);
        Map<String, Map<Integer, Traffic>> counted = new TreeMap<>();
        List<Figures> days = new ArrayList<>();
        for (int month = 0; month < BillingYear.COUNT; month++) {
            for (int day = months.firstDay(month); day < months.firstDay(month + 1); day++) {
                for (String target : log.targets()) {
                    Traffic all = log.sum(target, day, day + 1, Purpose.values());
                    double before = terms.existingUsage().keySet().stream()
                            .filter(name -> TargetRecords.members(name).contains(target))
                            .mapToLong(terms::existingBytesIn).sum();
                    double stored = Math.max(0,
                            before + log.sum(target, day, day + 1, Purpose.MOVES, Purpose.EXISTING).byteDays());
                    // The meters do not tell checks from reads.
                    counted.computeIfAbsent(target, _ -> new TreeMap<>()).merge(month,
                            new Traffic(all.uploads(), all.parts(),
                                    all.listings(), all.reads() + all.checks(), 0, all.ingress(), all.egress(), stored),
                            Traffic::plus);
                }
                days.add(figures(Math.round(log.movedBytes(day + 1)), counted, months, terms));
            }
        }
        return new Promise(version, since, finish, log.targets(), currency(terms),
                days.stream().map(Figures::moved).toList(),
                days.stream().map(Figures::requests).toList(), days.stream().map(Figures::egress).toList(),
                days.getLast().cost.isEmpty() ? List.of() : days.stream().map(day -> day.cost.orElse(0.0)).toList());
    }

    static String currency(BillingTerms terms) {
        return terms.targets().values().stream().map(tariff -> tariff.book().currency()).findFirst().orElse("USD");
    }

    /** @param counted by target and month */
    static Figures figures(long moved, Map<String, Map<Integer, Traffic>> counted, BillingYear months,
            BillingTerms terms) {
        Traffic sum = Traffic.NONE;
        Money cost = Money.ZERO;
        for (var target : counted.entrySet()) {
            Optional<TrafficPrices> prices = TrafficPrices.of(terms, target.getKey());
            for (var month : target.getValue().entrySet()) {
                int days = months.firstDay(month.getKey() + 1) - months.firstDay(month.getKey());
                sum = sum.plus(month.getValue());
                cost = cost.plus(
                        prices.map(known -> known.monthlyCost(month.getValue(), Traffic.NONE, days))
                                .orElse(Money.UNKNOWN));
            }
        }
        return new Figures(moved, Math.round(sum.requests()), Math.round(sum.egress()),
                Optional.of(cost).filter(Money::complete).map(Money::amount));
    }

    public int days() {
        return moved.size();
    }

    /** Returns the totals after the given number of days, which must be at least 1. */
    public Figures totalsAfter(int days) {
        return new Figures(moved.get(days - 1), requests.get(days - 1), egress.get(days - 1),
                cost.isEmpty() ? Optional.empty() : Optional.of(cost.get(days - 1)));
    }
}
