package io.spillway.policy.bill;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.policy.Rule.Action;
import io.spillway.policy.bill.Bill.Sum;
import io.spillway.policy.price.Money;
import io.spillway.policy.price.Tariff;
import io.spillway.policy.price.Tariff.Stock;

/** Warns of a rule's costs beyond plain storage. Each warning is one sentence with an amount. */
record Traps(String rule, Line line, Terms terms, Months months, Sum sum) {
    /** A cost gets a warning if it exceeds this share of the total. */
    private static final double MUCH = 0.2;
    private static final Duration MONTH = Duration.ofDays(365).dividedBy(12);

    List<String> found() {
        Tariff prices = terms.targets().get(line.target);
        List<String> found = new ArrayList<>();
        if (prices == null) {
            String each = Stream.of(line.target.split("\\+")).map(name -> "--target " + name + "=PROVIDER:REGION:CLASS")
                    .collect(Collectors.joining(" "));
            found.add("no prices are known for target " + line.target + "; give them with " + each
                    + ", or permanently with: spillway target prices set");
        } else if (line.action instanceof Action.Tier) {
            Stock all = stock(line.moved);
            Money month = prices.storage(all, already(), MONTH);
            smallObjects(prices, all, month, found);
            overhead(prices, all, month, found);
            earlyDeletion(prices, found);
            requests(found);
            reading(prices, all, month, found);
            archive(prices, found);
            cheaper(prices, found);
        }
        return found.stream().map(trap -> "rule \"" + rule + "\": " + trap).toList();
    }

    /** Treats everything that the rule moves in the year as stored at the same time. */
    private static Stock stock(Lot lot) {
        return new Stock(lot.remote(), lot.bytes(), lot.small(), lot.smallBytes(), List.of(0.0, 0.0));
    }

    private double already() {
        return terms.alreadyIn(line.target);
    }

    private String money(Money money) {
        return money.text(line.tariff.orElseThrow().book().currency());
    }

    private void smallObjects(Tariff prices, Stock all, Money month, List<String> found) {
        if (prices.least().size() > 0 && all.small() > 0) {
            Stock exact = new Stock(all.objects(), all.bytes(), 0, 0, all.unread());
            found.add("%,d %s smaller than %d KiB, and %s bills each as if it were as large: %s of %s a month"
                    .formatted(Math.round(all.small()), Math.round(all.small()) == 1 ? "object is" : "objects are",
                            prices.least().size() >> 10, prices.place(),
                            money(month.minus(prices.storage(exact, already(), MONTH))), money(month)));
        }
    }

    private void overhead(Tariff prices, Stock all, Money month, List<String> found) {
        long bytes = prices.overhead().own() + prices.overhead().index();
        Money bare = prices.storage(new Stock(0, all.bytes(), 0, 0, all.unread()), already(), MONTH);
        if (bytes > 0 && month.amount() - bare.amount() > MUCH * month.amount()) {
            found.add("%s bills %d KiB more for every object: %s of %s a month".formatted(prices.place(), bytes >> 10,
                    money(month.minus(bare)), money(month)));
        }
    }

    private void earlyDeletion(Tariff prices, List<String> found) {
        double after = IntStream.range(0, Months.COUNT).mapToDouble(month -> {
            Duration length = months.length(month);
            return prices.storage(line.paid.average(month), 0, length).amount()
                    - prices.storage(line.kept.average(month), 0, length).amount();
        }).sum();
        if (terms.until().isPresent() && after >= 0.01) {
            found.add(
                    "%s bills every object for at least %d days; the time after these are deleted or moved on costs %s"
                            .formatted(
                                    prices.place(), prices.least().days(), money(Money.of(after))));
        }
    }

    private void requests(List<String> found) {
        Money year = sum.firstYear();
        if (sum.once().amount() > 0.5 * year.amount() && sum.once().amount() >= 1) {
            found.add("%s of the first year's %s are for the move itself".formatted(
                    money(sum.once()), money(year)));
        }
    }

    private void reading(Tariff prices, Stock all, Money month, List<String> found) {
        Money home = prices.reading(all, 1);
        if (home.amount() <= month.amount()) {
            return;
        }
        // Some egress is free each month, so the break-even share is found by bisection.
        double low = 0;
        double high = 1;
        while (high - low > 0.001) {
            double middle = (low + high) / 2;
            if (prices.reading(all, middle).amount() > month.amount()) {
                high = middle;
            } else {
                low = middle;
            }
        }
        long percent = Math.round(100 * high);
        Money reads = prices.reading(all, terms.readShare());
        found.add(reads.amount() > month.amount()
                ? "reads cost more than storage: %s and %s a month".formatted(money(reads), money(month))
                : "to bring everything back costs %s; reading more than %s a month costs more than storage"
                        .formatted(money(home), percent == 0 ? "1 %" : percent + " %"));
    }

    private void archive(Tariff prices, List<String> found) {
        if (!prices.restores().isEmpty()) {
            found.add(
                    "objects in %s can be read only after a restore, which takes up to %d hours at the cheapest speed"
                            .formatted(prices.place(), prices.restores().getFirst().hours()));
        }
    }

    /** Compares with classes that can be read at once and see the same objects as small. */
    private void cheaper(Tariff prices, List<String> found) {
        // This excludes the cost of leaving the current location, which is the same for every class.
        double ours = firstYear(prices).amount();
        terms.alternatives().getOrDefault(line.target, List.of()).stream()
                .filter(other -> other.restores().isEmpty() && other.watched().unread().isEmpty()
                        && (other.least().size() == 0 || other.smallBelow() == prices.smallBelow()))
                .filter(other -> firstYear(other).complete())
                .min(Comparator.comparingDouble(other -> firstYear(other).amount()))
                .filter(best -> firstYear(best).amount() < 0.95 * ours && ours - firstYear(best).amount() >= 1)
                .ifPresent(best -> found.add("%s would cost %s in the first year, %s costs %s".formatted(best.place(),
                        money(firstYear(best)), prices.place(), money(Money.of(ours)))));
    }

    private Money firstYear(Tariff other) {
        return IntStream.range(0, Months.COUNT).mapToObj(month -> {
            Stock stock = line.paid.average(month);
            return other.storage(stock, already(), months.length(month)).plus(other.reading(stock, terms.readShare()));
        }).reduce(other.uploads(line.moved.remote(), line.moved.parts()), Money::plus);
    }
}
