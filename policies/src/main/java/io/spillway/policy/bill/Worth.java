package io.spillway.policy.bill;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

import io.spillway.policy.language.TargetPrices;
import io.spillway.policy.language.TargetPrices.Answer;
import io.spillway.policy.price.Money;
import io.spillway.policy.price.Tariff;

/** Computes the object size from which a move saves money. */
public final class Worth {
    static final int TEN_YEARS = 120;
    private static final int LONGEST = 1200;
    /** The largest object that S3 takes. */
    private static final long LARGEST = 50L << 40;

    private Worth() {}

    /** Returns a break-even lookup for the given target and source prices. */
    public static TargetPrices of(Map<String, Tariff> targets, Optional<Tariff> here, RemoteLayout layout) {
        return (target, months) -> {
            Tariff there = targets.get(target);
            if (there == null || here.isEmpty()) {
                return new Answer.Unknown(there == null
                        ? "no prices are known for target \"" + target + "\""
                        : "the local storage cost per TiB is not set",
                        there == null
                                ? "use a target at a provider with prices, or compare object.size"
                                : "set prices.disks in the configuration, or compare object.size");
            }
            if (months < 1 || months > LONGEST) {
                return new Answer.Unknown("a move cannot pay within " + months + " months",
                        "write from 1 to " + LONGEST + " months");
            }
            OptionalLong size = leastSize(there, here.get(), layout.in(target), (int) months);
            return size.isPresent() ? new Answer.From(size.getAsLong()) : new Answer.Never();
        };
    }

    /**
     * The least size of an object whose move has paid for itself after so many months; empty if no size is large enough, or
     * a price that decides is not known.
     */
    public static OptionalLong leastSize(Tariff there, Tariff here, RemoteLayout layout, int months) {
        if (!saves(there, here, layout, months, LARGEST)) {
            return OptionalLong.empty();
        }
        long too = 0;
        long enough = LARGEST;
        while (enough - too > 1) {
            long middle = (too + enough) >>> 1;
            if (saves(there, here, layout, months, middle)) {
                enough = middle;
            } else {
                too = middle;
            }
        }
        return OptionalLong.of(enough);
    }

    private static boolean saves(Tariff there, Tariff here, RemoteLayout layout, int months, long size) {
        MovePrice move = new MovePrice(there, layout);
        Money leaving = here.isBeside(there) ? here.fetching(1, (double) size) : here.readingOne(size);
        Money moved = leaving.plus(move.uploads(size)).plus(move.months(size, months));
        Money stayed = new MovePrice(here, RemoteLayout.single(Long.MAX_VALUE, 1)).months(size, months);
        return moved.complete() && stayed.complete() && moved.amount() <= stayed.amount();
    }
}
