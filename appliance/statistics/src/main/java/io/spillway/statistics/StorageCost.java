package io.spillway.statistics;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;

import io.spillway.admin.StatisticsAnswer;
import io.spillway.cluster.api.account.AccountUsage;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.policy.bill.MovePrice;
import io.spillway.policy.price.Money;
import io.spillway.tiering.cost.price.PriceCatalog;
import io.spillway.tiering.status.TierStatistics;

/** What the objects in targets cost per month, in the currency of the first target that has prices. */
record StorageCost(String currency, Money monthly, Optional<Double> saving) {
    private static final double TIB = 1L << 40;

    static Optional<StorageCost> of(TierStatistics.Count count, PriceCatalog prices) {
        String currency = "";
        Money monthly = Money.ZERO;
        for (String target : new TreeSet<>(prices.places().keySet())) {
            Optional<MovePrice> price = prices.movePrice(target);
            TierStatistics.TargetTotals held = count.of(target);
            if (price.isPresent() && (currency.isEmpty() || currency.equals(price.get().currency()))) {
                currency = price.get().currency();
                monthly = monthly.plus(price.get().existingStorageCost(held.objects(), held.bytes()));
            } else if (held.objects() > 0) {
                monthly = monthly.plus(Money.UNKNOWN);
            }
        }
        Money total = monthly;
        long freed = count.targets().values().stream().mapToLong(TierStatistics.TargetTotals::bytesOnlyThere).sum();
        return currency.isEmpty()
                ? Optional.empty()
                : Optional.of(new StorageCost(currency, total, prices.localDiskPrice()
                        .filter(_ -> total.complete())
                        .map(perTib -> Double.parseDouble(perTib) * freed / TIB - total.amount())));
    }

    /** @param history each sample's cost holds until the next, also across an outage */
    StatisticsAnswer.Cost inMonth(List<Sample> history, Instant now) {
        ZonedDateTime first = now.atZone(ZoneOffset.UTC).withDayOfMonth(1).truncatedTo(ChronoUnit.DAYS);
        long begin = first.toEpochSecond();
        long end = first.plusMonths(1).toEpochSecond();
        long until = now.getEpochSecond();
        double accrued = 0;
        for (Sample sample : history.reversed()) {
            long from = Math.max(begin, sample.at());
            accrued += sample.get(Sample.COST) * (until - from);
            until = from;
        }
        double soFar = accrued / (end - begin);
        return new StatisticsAnswer.Cost(currency, monthly.complete(), monthly.amount(), soFar,
                soFar + monthly.amount() * (end - now.getEpochSecond()) / (end - begin), saving.orElse(null),
                Instant.ofEpochSecond(until));
    }

    /** The bytes and monthly cost by account, place and policy. A target's cost is divided in proportion to bytes. */
    static Map<UsageLedger.Item, Sample> byAccount(List<AccountUsage> accounts, Optional<TierStatistics.Count> tiered,
            PriceCatalog prices) {
        Map<UsageLedger.Item, Map<String, Double>> items = new HashMap<>();
        Map<AccountName, Long> away = new HashMap<>();
        Map<String, Optional<MovePrice>> known = new HashMap<>();
        tiered.ifPresent(count -> count.shares().forEach((share, held) -> {
            away.merge(share.account(), held.bytesOnlyThere(), Long::sum);
            for (String target : TargetRecords.members(share.target())) {
                Optional<MovePrice> price = known.computeIfAbsent(target, prices::movePrice);
                TierStatistics.TargetTotals all = count.of(target);
                add(items,
                        new UsageLedger.Item(share.account().value(), target, share.policy(),
                                price.map(MovePrice::currency).orElse("")),
                        held.bytes(),
                        price.map(tariff -> tariff.existingStorageCost(all.objects(), all.bytes()))
                                .filter(Money::complete)
                                .map(money -> money.amount() / all.bytes()));
            }
        }));
        Optional<Double> disks = prices.localDiskPrice().map(perTib -> Double.parseDouble(perTib) / TIB);
        String currency = tiered.filter(_ -> disks.isPresent()).flatMap(count -> of(count, prices))
                .map(StorageCost::currency).orElse("");
        accounts.forEach(usage -> add(items, new UsageLedger.Item(usage.account().value(), "local", "", currency),
                usage.bytes() - away.getOrDefault(usage.account(), 0L), disks));
        return items.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, item -> new Sample(0, item.getValue())));
    }

    private static void add(Map<UsageLedger.Item, Map<String, Double>> items, UsageLedger.Item item, long bytes,
            Optional<Double> perByte) {
        if (bytes > 0) {
            Map<String, Double> values = items.computeIfAbsent(item, _ -> new HashMap<>());
            values.merge(UsageLedger.BYTES, (double) bytes, Double::sum);
            perByte.ifPresent(price -> values.merge(Sample.COST, price * bytes, Double::sum));
        }
    }
}
