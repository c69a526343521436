package io.spillway.policy.bill;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

import io.spillway.policy.language.TargetPrices;
import io.spillway.policy.language.TargetPrices.Payback;
import io.spillway.policy.price.Money;
import io.spillway.policy.price.Tariff;

/** Computes the object size from which a move saves money. */
public final class BreakEven {
    static final int TEN_YEARS_IN_MONTHS = 120;
    private static final int MAX_MONTHS = 1200;
    /** The largest object that S3 takes. */
    private static final long MAX_OBJECT_BYTES = 50L << 40;

    private BreakEven() {}

    /** Returns a break-even lookup for the given target and source prices. */
    public static TargetPrices of(Map<String, Tariff> targets, Optional<Tariff> here, RemoteLayout layout) {
        return (target, months) -> {
            Tariff there = targets.get(target);
            if (there == null || here.isEmpty()) {
                return new Payback.Unknown(there == null
                        ? "no prices are known for target \"" + target + "\""
                        : "the local storage cost per TiB is not set",
                        there == null
                                ? "use a target at a provider with prices, or compare object.size"
                                : "set prices.disks in the configuration, or compare object.size");
            }
            if (months < 1 || months > MAX_MONTHS) {
                return new Payback.Unknown("a move cannot pay within " + months + " months",
                        "write from 1 to " + MAX_MONTHS + " months");
            }
            OptionalLong size = minSize(there, here.get(), layout.forTarget(target), (int) months);
            return size.isPresent() ? new Payback.FromSize(size.getAsLong()) : new Payback.Never();
        };
    }

    /**
     * The least size of an object whose move has paid for itself after so many months; empty if no size is large
     * enough, or a price that decides is not known.
     */
    public static OptionalLong minSize(Tariff there, Tariff here, RemoteLayout layout, int months) {
        if (!saves(there, here, layout, months, MAX_OBJECT_BYTES)) {
            return OptionalLong.empty();
        }
        long tooSmall = 0;
        long enough = MAX_OBJECT_BYTES;
        while (enough - tooSmall > 1) {
            long middle = (tooSmall + enough) >>> 1;
            if (saves(there, here, layout, months, middle)) {
                enough = middle;
            } else {
                tooSmall = middle;
            }
        }
        return OptionalLong.of(enough);
    }

    private static boolean saves(Tariff there, Tariff here, RemoteLayout layout, int months, long size) {
        MovePrice move = new MovePrice(there, layout);
        Money leaving = here.isSameRegion(there) ? here.inRegionReadCost(1, (double) size) : here.singleReadCost(size);
        Money moved = leaving.plus(move.uploadCost(size)).plus(move.storageCost(size, months));
        Money stayed = new MovePrice(here, RemoteLayout.unpacked(Long.MAX_VALUE, 1)).storageCost(size, months);
        return moved.complete() && stayed.complete() && moved.amount() <= stayed.amount();
    }
}
