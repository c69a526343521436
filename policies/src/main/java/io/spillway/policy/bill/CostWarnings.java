package io.spillway.policy.bill;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.policy.Rule.Action;
import io.spillway.policy.bill.Bill.CostSummary;
import io.spillway.policy.price.Money;
import io.spillway.policy.price.Tariff;
import io.spillway.policy.price.Tariff.StoredUsage;

/** Warns of a rule's costs beyond plain storage. Each warning is one sentence with an amount. */
record CostWarnings(String rule, LineItem line, BillingTerms terms, BillingYear months, CostSummary sum) {
    /** A cost gets a warning if it exceeds this share of the total. */
    private static final double SIGNIFICANT_SHARE = 0.2;
    private static final Duration MONTH = Duration.ofDays(365).dividedBy(12);

    List<String> collect() {
        Tariff prices = terms.targets().get(line.target);
        List<String> warnings = new ArrayList<>();
        if (prices == null) {
            String each = Stream.of(line.target.split("\\+")).map(name -> "--target " + name + "=PROVIDER:REGION:CLASS")
                    .collect(Collectors.joining(" "));
            warnings.add("no prices are known for target " + line.target + "; give them with " + each
                    + ", or permanently with: spillway target prices set");
        } else if (line.action instanceof Action.Tier) {
            StoredUsage all = stock(line.moved);
            Money month = prices.storageCost(all, existingBytes(), MONTH);
            checkSmallObjects(prices, all, month, warnings);
            checkOverhead(prices, all, month, warnings);
            checkEarlyDeletion(prices, warnings);
            checkMoveCost(warnings);
            checkReadCost(prices, all, month, warnings);
            checkRestoreDelay(prices, warnings);
            suggestCheaperClass(prices, warnings);
        }
        return warnings.stream().map(trap -> "rule \"" + rule + "\": " + trap).toList();
    }

    /** Treats everything that the rule moves in the year as stored at the same time. */
    private static StoredUsage stock(BillableUnits lot) {
        return new StoredUsage(lot.remote(), lot.bytes(), lot.small(), lot.smallBytes(), List.of(0.0, 0.0));
    }

    private double existingBytes() {
        return terms.existingBytesIn(line.target);
    }

    private String formatMoney(Money money) {
        return money.format(line.tariff.orElseThrow().book().currency());
    }

    private void checkSmallObjects(Tariff prices, StoredUsage all, Money month, List<String> warnings) {
        if (prices.minimums().size() > 0 && all.small() > 0) {
            StoredUsage exact = new StoredUsage(all.objects(), all.bytes(), 0, 0, all.unread());
            warnings.add("%,d %s smaller than %d KiB, and %s bills each as if it were as large: %s of %s a month"
                    .formatted(Math.round(all.small()), Math.round(all.small()) == 1 ? "object is" : "objects are",
                            prices.minimums().size() >> 10, prices.place(),
                            formatMoney(month.minus(prices.storageCost(exact, existingBytes(), MONTH))),
                            formatMoney(month)));
        }
    }

    private void checkOverhead(Tariff prices, StoredUsage all, Money month, List<String> warnings) {
        long bytes = prices.overhead().own() + prices.overhead().index();
        Money bare = prices.storageCost(new StoredUsage(0, all.bytes(), 0, 0, all.unread()), existingBytes(), MONTH);
        if (bytes > 0 && month.amount() - bare.amount() > SIGNIFICANT_SHARE * month.amount()) {
            warnings.add("%s bills %d KiB more for every object: %s of %s a month".formatted(prices.place(),
                    bytes >> 10,
                    formatMoney(month.minus(bare)), formatMoney(month)));
        }
    }

    private void checkEarlyDeletion(Tariff prices, List<String> warnings) {
        double after = IntStream.range(0, BillingYear.COUNT).mapToDouble(month -> {
            Duration length = months.length(month);
            return prices.storageCost(line.paid.average(month), 0, length).amount()
                    - prices.storageCost(line.kept.average(month), 0, length).amount();
        }).sum();
        if (terms.until().isPresent() && after >= 0.01) {
            warnings.add(
                    "%s bills every object for at least %d days; the time after these are deleted or moved on costs %s"
                            .formatted(
                                    prices.place(), prices.minimums().days(), formatMoney(Money.of(after))));
        }
    }

    private void checkMoveCost(List<String> warnings) {
        Money year = sum.firstYear();
        if (sum.once().amount() > 0.5 * year.amount() && sum.once().amount() >= 1) {
            warnings.add("%s of the first year's %s are for the move itself".formatted(
                    formatMoney(sum.once()), formatMoney(year)));
        }
    }

    private void checkReadCost(Tariff prices, StoredUsage all, Money month, List<String> warnings) {
        Money home = prices.readCost(all, 1);
        if (home.amount() <= month.amount()) {
            return;
        }
        // Some egress is free each month, so the break-even share is found by bisection.
        double low = 0;
        double high = 1;
        while (high - low > 0.001) {
            double middle = (low + high) / 2;
            if (prices.readCost(all, middle).amount() > month.amount()) {
                high = middle;
            } else {
                low = middle;
            }
        }
        long percent = Math.round(100 * high);
        Money reads = prices.readCost(all, terms.readShare());
        warnings.add(reads.amount() > month.amount()
                ? "reads cost more than storage: %s and %s a month".formatted(formatMoney(reads), formatMoney(month))
                : "to bring everything back costs %s; reading more than %s a month costs more than storage"
                        .formatted(formatMoney(home), percent == 0 ? "1 %" : percent + " %"));
    }

    private void checkRestoreDelay(Tariff prices, List<String> warnings) {
        if (!prices.restores().isEmpty()) {
            warnings.add(
                    "objects in %s can be read only after a restore, which takes up to %d hours at the cheapest speed"
                            .formatted(prices.place(), prices.restores().getFirst().hours()));
        }
    }

    /** Compares with classes that can be read at once and see the same objects as small. */
    private void suggestCheaperClass(Tariff prices, List<String> warnings) {
        // This excludes the cost of leaving the current location, which is the same for every class.
        double ours = firstYear(prices).amount();
        terms.alternatives().getOrDefault(line.target, List.of()).stream()
                .filter(other -> other.restores().isEmpty() && other.autoTiering().unread().isEmpty()
                        && (other.minimums().size() == 0 || other.smallBelow() == prices.smallBelow()))
                .filter(other -> firstYear(other).complete())
                .min(Comparator.comparingDouble(other -> firstYear(other).amount()))
                .filter(best -> firstYear(best).amount() < 0.95 * ours && ours - firstYear(best).amount() >= 1)
                .ifPresent(best -> warnings.add("%s would cost %s in the first year, %s costs %s".formatted(
                        best.place(),
                        formatMoney(firstYear(best)), prices.place(), formatMoney(Money.of(ours)))));
    }

    private Money firstYear(Tariff other) {
        return IntStream.range(0, BillingYear.COUNT).mapToObj(month -> {
            StoredUsage stock = line.paid.average(month);
            return other.storageCost(stock, existingBytes(), months.length(month)).plus(other.readCost(stock,
                    terms.readShare()));
        }).reduce(other.uploadCost(line.moved.remote(), line.moved.parts()), Money::plus);
    }
}
