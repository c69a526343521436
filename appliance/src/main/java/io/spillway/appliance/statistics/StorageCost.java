package io.spillway.appliance.statistics;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

import io.spillway.admin.StatisticsAnswer;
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
            Optional<MovePrice> price = prices.move(target);
            TierStatistics.InTarget held = count.of(target);
            if (price.isPresent() && (currency.isEmpty() || currency.equals(price.get().currency()))) {
                currency = price.get().currency();
                monthly = monthly.plus(price.get().standing(held.objects(), held.bytes()));
            } else if (held.objects() > 0) {
                monthly = monthly.plus(Money.UNKNOWN);
            }
        }
        Money total = monthly;
        long freed = count.targets().values().stream().mapToLong(TierStatistics.InTarget::bytesOnlyThere).sum();
        return currency.isEmpty()
                ? Optional.empty()
                : Optional.of(new StorageCost(currency, total, prices.disks()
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
}
