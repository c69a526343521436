package io.spillway.policy.bill;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.spillway.policy.forecast.Conditions;
import io.spillway.policy.forecast.Destination;
import io.spillway.policy.price.Money;
import io.spillway.policy.price.PairPrices;
import io.spillway.policy.price.Tariff;

/**
 * The inputs of an estimate other than the objects.
 *
 * @param from the start; anything due by then moves then
 * @param targets the known prices, by target name
 * @param existingUsage each target's existing usage, which counts towards volume discounts
 * @param sourceTariff the prices of the objects' current location
 * @param alternatives the provider's other storage classes in the region, by target name
 * @param readShare the fraction of tiered bytes read back each month, from 0 to 1
 * @param until when the objects are deleted, if ever
 * @param bytesPerSecond the bandwidth for moves; 0 if not given
 * @param warnings warnings about the prices
 * @param market the prices to compare the targets with
 */
public record BillingTerms(Instant from, Map<String, Tariff> targets, Map<String, TargetUsage> existingUsage,
        Optional<Tariff> sourceTariff,
        Map<String, List<Tariff>> alternatives, double readShare, Growth growth, Optional<Instant> until,
        RemoteLayout layout, double bytesPerSecond, List<String> warnings, Conditions conditions, List<Tariff> market) {

    public BillingTerms(Instant from, Map<String, Tariff> targets, Map<String, TargetUsage> existingUsage,
            Optional<Tariff> sourceTariff,
            Map<String, List<Tariff>> alternatives, double readShare, Growth growth, Optional<Instant> until,
            RemoteLayout layout, double bytesPerSecond) {
        this(from, targets, existingUsage, sourceTariff, alternatives, readShare, growth, until, layout, bytesPerSecond,
                List.of(),
                Conditions.IDEAL, List.of());
    }

    public BillingTerms {
        warnings = List.copyOf(warnings);
        targets = Map.copyOf(targets);
        existingUsage = Map.copyOf(existingUsage);
        alternatives = Map.copyOf(alternatives);
        if (readShare < 0 || bytesPerSecond < 0) {
            throw new IllegalArgumentException("negative: " + readShare + ", " + bytesPerSecond);
        }
    }

    /**
     * A bill has one currency: that of {@code here} if it is a provider's, else that of the first used target with
     * prices. Other targets count as without prices.
     */
    public BillingTerms inOneCurrency(List<String> used) {
        Map<String, Tariff> kept = new TreeMap<>(targets);
        Optional<String> currency = Stream.of(sourceTariff.filter(place -> !place.book().date().isEmpty()).stream(),
                used.stream().filter(targets::containsKey).map(targets::get), kept.values().stream())
                .flatMap(tariffs -> tariffs).map(tariff -> tariff.book().currency()).findFirst();
        List<String> all = new ArrayList<>(warnings);
        new TreeMap<>(targets).forEach((name, tariff) -> {
            if (!tariff.book().currency().equals(currency.orElseThrow())) {
                kept.remove(name);
                if (used.contains(name) || existingBytesIn(name) > 0) {
                    all.add(("the prices of target %s are in %s, and are left out of this estimate in %s; enter them in"
                            + " one currency with: spillway target prices set")
                            .formatted(name, tariff.book().currency(), currency.orElseThrow()));
                }
            }
        });
        return new BillingTerms(from, kept, existingUsage, sourceTariff, alternatives, readShare, growth, until, layout,
                bytesPerSecond, all,
                conditions, market);
    }

    /** Terms without any price, limit or upkeep. */
    public static BillingTerms unpriced(Instant from) {
        return new BillingTerms(from, Map.of(), Map.of(), Optional.empty(), Map.of(), 0, new Growth.None(),
                Optional.empty(),
                RemoteLayout.unpacked(Long.MAX_VALUE, 1), 0);
    }

    public BillingTerms withConditions(Conditions other) {
        return new BillingTerms(from, targets, existingUsage, sourceTariff, alternatives, readShare, growth, until,
                layout, bytesPerSecond,
                warnings, other, market);
    }

    /** The currency of the bill. */
    public String currency() {
        return Stream.concat(targets.values().stream(), sourceTariff.stream()).map(tariff -> tariff.book().currency())
                .findFirst().orElse("USD");
    }

    /** Adds a comparison with those of the places that have the bill's currency. */
    public BillingTerms withMarket(List<Tariff> places) {
        return new BillingTerms(from, targets, existingUsage, sourceTariff, alternatives, readShare, growth, until,
                layout, bytesPerSecond,
                warnings, conditions,
                places.stream().filter(place -> place.book().currency().equals(currency())).toList());
    }

    /** Returns these terms with other prices for one target, including in pairs that contain it. */
    BillingTerms withTariff(String target, Tariff prices) {
        Map<String, Tariff> single = new TreeMap<>(targets);
        single.keySet().removeIf(name -> Destination.members(name).size() > 1);
        single.put(target, prices);
        return new BillingTerms(from, PairPrices.addPairs(single), existingUsage, sourceTariff, alternatives, readShare,
                growth, until, layout,
                bytesPerSecond);
    }

    public Destination destination(String target) {
        RemoteLayout there = layout.forTarget(target);
        Optional<Tariff> tariff = Optional.ofNullable(targets.get(target));
        return new Destination(target, there.packBytes(), there.packObjects(), tariff,
                size -> tariff.map(prices -> new MovePrice(prices, there).of(size)).orElse(Money.UNKNOWN));
    }

    /** Returns the end of the estimate: after twelve months, or when the objects are deleted. */
    Instant end() {
        Instant year = new BillingYear(from).end();
        return until.filter(year::isAfter).orElse(year);
    }

    public record TargetUsage(long objects, long bytes) {
        static final TargetUsage NOTHING = new TargetUsage(0, 0);
    }

    public long existingBytesIn(String target) {
        return existingUsage.getOrDefault(target, TargetUsage.NOTHING).bytes();
    }

    /** The assumed growth. Future objects resemble the existing ones. */
    public sealed interface Growth {
        record None() implements Growth {}

        /** Grows by a fraction, from 0 to 1, each month. All existing objects serve as samples. */
        record Monthly(double share) implements Growth {}

        /** Grows as in the last 28 days, excluding weeks with a bulk import. */
        record RecentTrend() implements Growth {}
    }
}
