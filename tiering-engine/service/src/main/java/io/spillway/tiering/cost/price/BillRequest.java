package io.spillway.tiering.cost.price;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudStore;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.policy.bill.BillingTerms;
import io.spillway.policy.bill.BillingTerms.Growth;
import io.spillway.policy.bill.BillingTerms.TargetUsage;
import io.spillway.policy.bill.RemoteLayout;
import io.spillway.policy.forecast.Conditions;
import io.spillway.policy.price.PairPrices;
import io.spillway.policy.price.PriceBooks;
import io.spillway.policy.price.PriceNotice;
import io.spillway.policy.price.Tariff;
import io.spillway.policy.price.TariffId;
import io.spillway.policy.yaml.Problem;
import io.spillway.tier.engine.EngineSettings;
import io.spillway.tier.targets.Target.PackSize;
import io.spillway.tiering.TierException;
import io.spillway.tiering.targets.LineSpeeds;
import io.spillway.tiering.targets.TargetRequest;

/**
 * The assumptions of a cost estimate.
 *
 * @param targets price locations by target name, for targets that do not exist or have no prices
 * @param staying the cost of not moving: a price location, or an amount per TiB-month
 * @param readShare the fraction of tiered bytes read per month
 * @param until when the objects are deleted
 * @param prices the text of a price book with overrides
 * @param bytesPerSecond the bandwidth for moves; 0 if unknown
 */
public record BillRequest(Map<String, String> targets, Optional<String> staying, double readShare, Growth growth,
        Optional<Instant> until, Optional<String> prices, double bytesPerSecond) {
    public static final RemoteLayout DEFAULT_LAYOUT = layout(TargetRequest.DEFAULT_PACK_SIZE);
    public static final BillRequest NO_ASSUMPTIONS = new BillRequest(Map.of(), Optional.empty(), 0, new Growth.None(),
            Optional.empty(), Optional.empty(), 0);
    /** The background traffic of an appliance with default settings. */
    private static final Conditions.Upkeep DEFAULT_UPKEEP = EngineSettings.DEFAULT.upkeep(Duration.ofDays(1), 8 << 10,
            Optional.of(Duration.ofDays(7)), 1L << 30);
    /** A misspelt provider would otherwise cause a warning for each storage class. */
    private static final int MAX_WARNINGS = 5;

    private static final String AMOUNT = "[0-9]{1,6}([.][0-9]{1,6})?";

    /** Returns the upload layout for a pack size, assuming S3's part sizes for every service. */
    static RemoteLayout layout(PackSize packs) {
        RemoteLayout alone = RemoteLayout.unpacked(CloudStore.MULTIPART_THRESHOLD, CloudStore.PART_SIZE);
        return packs.objects() == 1
                ? alone
                : new RemoteLayout(packs.bytes(), packs.objects(), alone.partsFrom(), alone.partBytes());
    }

    public BillRequest staying(Optional<String> price) {
        return new BillRequest(targets, price, readShare, growth, until, prices, bytesPerSecond);
    }

    /**
     * Resolves this request into the terms of an estimate.
     *
     * @param known the price locations of existing targets
     * @param already what each target stores now
     * @param layout how objects are uploaded
     */
    public BillingTerms terms(Instant from, PriceBooks books, Map<String, TariffId> known,
            Map<String, TargetUsage> already,
            RemoteLayout layout) throws TierException {
        if (until.filter(from::isAfter).isPresent()) {
            throw new TierException(
                    "the objects cannot be deleted at " + until.get() + ", which is past; write a time to"
                            + " come, as in +60d");
        }
        PriceBooks all = prices.isPresent() ? addPriceBook(books, prices.get()) : books;
        Map<String, Tariff> tariffs = new HashMap<>();
        known.forEach((name, place) -> all.find(place).ifPresent(tariff -> tariffs.put(name, tariff)));
        for (Map.Entry<String, String> target : targets.entrySet()) {
            tariffs.put(target.getKey(), tariff(all, "--target " + target.getKey() + "=" + target.getValue(), target
                    .getValue()));
        }
        Optional<Tariff> place = staying.isEmpty() || staying.get().matches(AMOUNT)
                ? Optional.empty()
                : Optional.of(tariff(all, "--local-cost " + staying.get(), staying.get()));
        List<String> currencies = Stream.concat(targets.keySet().stream().map(tariffs::get), place.stream())
                .map(tariff -> tariff.book().currency()).distinct().toList();
        if (currencies.size() > 1) {
            throw new TierException("the prices are in " + String.join(" and ", currencies)
                    + "; an estimate has one currency: give the others in it with --prices FILE,"
                    + " or enter them with: spillway target prices set");
        }
        Optional<Tariff> here = place.or(() -> staying.map(amount -> Tariff.disks(Double.parseDouble(amount),
                currencies.stream().findFirst().orElse("USD"))));
        return new BillingTerms(from, PairPrices.addPairs(tariffs), already, here,
                tariffs.entrySet().stream().collect(Collectors.toMap(
                        Map.Entry::getKey, target -> otherClassesInRegion(all, target.getValue()))),
                readShare, growth, until, layout,
                bytesPerSecond,
                warnings(books, all, Stream.concat(tariffs.values().stream(), place.stream()).toList()),
                new Conditions(Optional.empty(), Map.of(), _ -> link(), Optional.of(DEFAULT_UPKEEP)), List.of());
    }

    /** Returns all providers' tariffs, with this request's overrides. */
    public List<Tariff> providerTariffs(PriceBooks books) throws TierException {
        return (prices.isPresent() ? addPriceBook(books, prices.get()) : books).all().stream()
                .filter(tariff -> !tariff.place().provider().equals("own")).toList();
    }

    private Conditions.Link link() {
        return bytesPerSecond > 0
                ? Conditions.Link.steady(bytesPerSecond, "the given " + new DataSize(Math.round(bytesPerSecond)) + "/s")
                : Conditions.Link.steady((double) LineSpeeds.ASSUMED_RATE.bytes(),
                        "an assumed " + LineSpeeds.ASSUMED_RATE + "/s");
    }

    private List<String> warnings(PriceBooks before, PriceBooks all, List<Tariff> used) {
        List<TariffId> places = used.stream().map(Tariff::place).toList();
        List<String> warnings = new ArrayList<>(all.notices().stream().filter(notice -> notice.concerns(places))
                .map(PriceNotice::text).limit(MAX_WARNINGS).toList());
        if (prices.isPresent()
                && used.stream().allMatch(tariff -> before.find(tariff.place()).equals(Optional.of(tariff)))) {
            warnings.addFirst("the price book changes no price that this estimate uses; the estimate is for "
                    + (places.isEmpty()
                            ? "unknown"
                            : places.stream().map(TariffId::toString).distinct().sorted()
                                    .collect(Collectors.joining(", "))));
        }
        return warnings;
    }

    /** Parses a price book and adds it to the given ones. */
    public static PriceBooks addPriceBook(PriceBooks books, String text) throws TierException {
        return switch (books.with(text)) {
            case PriceBooks.ParseResult.Accepted(PriceBooks more, _) -> more;
            case PriceBooks.ParseResult.Rejected(List<Problem> problems) -> {
                Problem first = problems.getFirst();
                throw new TierException("the price book is invalid, beginning with line " + first.line() + ": "
                        + first.message() + "; check it with: spillway target prices check FILE");
            }
        };
    }

    private static Tariff tariff(PriceBooks books, String option, String written) throws TierException {
        TariffId place = TariffId.parse(written).orElseThrow(() -> new TierException(option + " names no place; "
                + TariffId.REMEDY));
        return books.find(place).orElseThrow(() -> new TierException("no prices are known for " + place + "; " + books
                .remedy(place)));
    }

    private static List<Tariff> otherClassesInRegion(PriceBooks books, Tariff tariff) {
        Function<Tariff, String> region = one -> one.place().provider() + ":" + one.place().region();
        return books.all().stream().filter(other -> !other.place().equals(tariff.place())
                && other.book().currency().equals(tariff.book().currency())
                && region.apply(other).equals(region.apply(tariff))).toList();
    }
}
