package io.spillway.policy.price;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

import io.spillway.policy.price.Tariff.AutoTiering;
import io.spillway.policy.price.Tariff.Book;
import io.spillway.policy.price.Tariff.Minimums;
import io.spillway.policy.price.Tariff.Overhead;
import io.spillway.policy.price.Tariff.PriceTier;

/** What it costs to keep the same objects in two places: both are paid, and one of them is read. */
public final class PairPrices {
    /** The average length of a calendar month. */
    private static final Duration MONTH = Duration.ofDays(365).dividedBy(12);

    private final Tariff first;
    private final Tariff second;
    /** The ratio of the first provider's gigabyte to the second's, which converts the second's prices. */
    private final double gigabyteRatio;

    private PairPrices(Tariff first, Tariff second) {
        this.first = first;
        this.second = second;
        this.gigabyteRatio = (double) first.book().gigabyte() / second.book().gigabyte();
    }

    /** The prices by the names of targets, with those of each pair that is paid in one currency. */
    public static Map<String, Tariff> addPairs(Map<String, Tariff> targets) {
        Map<String, Tariff> all = new HashMap<>(targets);
        for (Map.Entry<String, Tariff> one : targets.entrySet()) {
            for (Map.Entry<String, Tariff> other : targets.entrySet()) {
                if (one.getKey().compareTo(other.getKey()) < 0
                        && one.getValue().book().currency().equals(other.getValue().book().currency())) {
                    all.put(one.getKey() + "+" + other.getKey(),
                            new PairPrices(one.getValue(), other.getValue()).tariff());
                }
            }
        }
        return all;
    }

    /**
     * Returns an upper bound of the pair's prices: it ignores discounts for unread data, and applies either member's
     * minimums to both.
     */
    @SuppressWarnings("ReferenceEquality") // the members may have equal tariffs
    private Tariff tariff() {
        Tariff read = isPreferredForReads(first, second) ? first : second;
        double unit = read == first ? 1 : gigabyteRatio;
        // The pair has no price source, because each member reports its own.
        Book book = new Book(first.book().provider() + " and " + second.book().provider(), first.book().currency(), "",
                "", first.book().gigabyte(), first.book().month());
        return new Tariff(new TariffId(first.place() + "+" + second.place(), "", ""), book, storage(),
                first.put().plus(second.put()), first.part().plus(second.part()), first.get().plus(second.get()),
                read.retrieval().times(unit),
                read.restores().stream().map(restore -> new Tariff.Restore(restore.speed(), restore.hours(),
                        restore.retrieval().times(unit), restore.requests(), restore.copy().times(unit),
                        restore.rate() / unit)).toList(),
                new Minimums(Math.max(first.minimums().size(), second.minimums().size()),
                        Math.max(first.minimums().days(), second.minimums().days())),
                overhead(), AutoTiering.DISABLED,
                new Tariff.Download(read.download().free() / unit, read.download().freeShare(),
                        read.download().steps().stream()
                                .map(step -> new PriceTier(step.upTo() / unit, step.price().times(unit))).toList()));
    }

    private static boolean isPreferredForReads(Tariff one, Tariff other) {
        return one.restores().isEmpty() == other.restores().isEmpty()
                ? one.singleReadCost(1 << 30).amount() <= other.singleReadCost(1 << 30).amount()
                : one.restores().isEmpty();
    }

    private double gigabyteMonthRatio() {
        return (double) month(first).toMillis() / month(second).toMillis() * gigabyteRatio;
    }

    private static Duration month(Tariff tariff) {
        return tariff.book().month().isZero() ? MONTH : tariff.book().month();
    }

    private List<PriceTier> storage() {
        SortedSet<Double> ends = new TreeSet<>();
        first.storage().forEach(step -> ends.add(step.upTo()));
        second.storage().forEach(step -> ends.add(step.upTo() / gigabyteRatio));
        List<PriceTier> steps = new ArrayList<>();
        for (double end : ends) {
            steps.add(new PriceTier(end, price(first, end).plus(price(second, end * gigabyteRatio)
                    .times(gigabyteMonthRatio()))));
        }
        return steps;
    }

    /** Returns the storage price of the tier that contains the gigabytes just below {@code upTo}. */
    private static Money price(Tariff tariff, double upTo) {
        return tariff.storage().stream().filter(step -> step.upTo() >= upTo * (1 - 1e-9)).findFirst()
                .orElse(tariff.storage().getLast()).price();
    }

    /** Returns the combined per-object overhead of both targets, priced to give the same total. */
    private Overhead overhead() {
        Money sum = overhead(first).plus(overhead(second).times(gigabyteMonthRatio()));
        long bytes = first.overhead().own() + first.overhead().index() + second.overhead().own()
                + second.overhead().index();
        return bytes == 0 ? Overhead.NONE : new Overhead(0, bytes, sum.times(1.0 / bytes));
    }

    private static Money overhead(Tariff tariff) {
        return tariff.storage().getFirst().price().times(tariff.overhead().own())
                .plus(tariff.overhead().indexPrice().times(tariff.overhead().index()));
    }
}
