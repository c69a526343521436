package io.spillway.tiering.cost.price;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.policy.bill.BillingTerms;
import io.spillway.policy.bill.BillingTerms.TargetUsage;
import io.spillway.policy.bill.BreakEven;
import io.spillway.policy.bill.MovePrice;
import io.spillway.policy.bill.RemoteLayout;
import io.spillway.policy.language.TargetPrices;
import io.spillway.policy.price.PairPrices;
import io.spillway.policy.price.PriceBooks;
import io.spillway.policy.price.Tariff;
import io.spillway.policy.price.TariffId;
import io.spillway.tier.targets.Target.Layout;
import io.spillway.tiering.TierException;
import io.spillway.tiering.targets.OpenTargets;
import io.spillway.tiering.targets.TargetProviders;
import io.spillway.tiering.targets.TargetRequest;
import org.jspecify.annotations.Nullable;

/** The prices known to this node: list prices, contract prices, entered prices and the cost of local disks. */
public final class PriceCatalog implements TargetPrices {
    private final TargetRecords targets;
    private final TargetProviders providers;
    private final EnteredPrices entered;
    private final Optional<String> contract;
    private final Optional<String> disks;
    /** Loaded lazily, because most runs never need prices. */
    private @Nullable PriceBooks books;

    /**
     * @param contract the text of a price book with one's own prices, if there is one
     * @param disks what a TiB on the disks here costs a month, if the configuration says so
     */
    public PriceCatalog(TargetRecords targets, TargetProviders providers, EnteredPrices entered,
            Optional<String> contract,
            Optional<String> disks) {
        this.targets = targets;
        this.providers = providers;
        this.entered = entered;
        this.contract = contract;
        this.disks = disks;
    }

    /**
     * Our price books with the contract's prices.
     *
     * @throws TierException if the contract is invalid
     */
    public synchronized PriceBooks books() throws TierException {
        if (books == null) {
            books = contract.isPresent()
                    ? BillRequest.addPriceBook(PriceBooks.builtIn(), contract.get())
                    : PriceBooks.builtIn();
        }
        return books;
    }

    public RemoteLayout layout() {
        return BillRequest.DEFAULT_LAYOUT.withOverrides(targets.list().stream()
                .collect(Collectors.toMap(TargetRecord::name,
                        target -> BillRequest.layout(TargetRequest.layout(target.settings()) == Layout.NATIVE
                                ? TargetRequest.NO_PACKING
                                : TargetRequest.packSize(target.settings())))));
    }

    public Optional<String> localDiskPrice() {
        return disks;
    }

    /** Returns each target's price location. A target without a known provider is priced under its own name. */
    public Map<String, TariffId> places() {
        Map<String, TariffId> places = new HashMap<>();
        for (TargetRecord target : targets.list()) {
            places.put(target.name(),
                    providers.of(target).priceKey(target.settings())
                            .map(key -> new TariffId(key.vendor(), key.region(), key.storageClass()))
                            .orElseGet(() -> new TariffId("own", "targets", target.name())));
        }
        return places;
    }

    public EnteredPrices entered() {
        return entered;
    }

    /**
     * The terms of a bill. An entered price has a place of its own, so that it changes no other target of the same
     * class.
     */
    public BillingTerms terms(BillRequest request, Instant from, Map<String, TargetUsage> already)
            throws TierException {
        Map<String, Tariff> tariffs = singleTariffs();
        Map<String, TariffId> places = places();
        tariffs.forEach((name, tariff) -> places.put(name, tariff.place()));
        return request.terms(from, books().with(List.copyOf(tariffs.values()), List.of()), places, already, layout());
    }

    private Map<String, Tariff> tariffs() throws TierException {
        return PairPrices.addPairs(singleTariffs());
    }

    /** The prices of the targets that have any, by name. */
    private Map<String, Tariff> singleTariffs() throws TierException {
        PriceBooks known = books();
        Map<String, Tariff> tariffs = new HashMap<>();
        places().forEach((name, place) -> entered.tariff(name, known.find(place)).or(() -> known.find(place))
                .ifPresent(tariff -> tariffs.put(name, tariff)));
        return tariffs;
    }

    /** The prices of a target, if they are known. */
    public Optional<Tariff> tariffOf(String target) {
        try {
            return Optional.ofNullable(tariffs().get(target));
        } catch (TierException _) {
            // The error is reported at startup and with every estimate.
            return Optional.empty();
        }
    }

    /** Whether the target's objects must be restored before they are read. */
    public boolean isArchive(String target) {
        // One target of a pair that can be read at once is enough.
        return TargetRecords.members(target).stream().allMatch(name -> targets.find(name)
                .map(OpenTargets::shownClass).filter(ObjectStat::isArchive).isPresent());
    }

    /** Returns the price of a move to the target, if it is known. */
    public Optional<MovePrice> movePrice(String target) {
        return tariffOf(target).map(there -> new MovePrice(there, layout().forTarget(target)));
    }

    @Override
    public Payback worthwhile(String target, long months) {
        try {
            return BreakEven
                    .of(tariffs(), disks.map(price -> Tariff.disks(Double.parseDouble(price), "")), layout())
                    .worthwhile(target, months);
        } catch (TierException e) {
            return new Payback.Unknown(String.valueOf(e.getMessage()), "correct the file of prices.contract");
        }
    }
}
