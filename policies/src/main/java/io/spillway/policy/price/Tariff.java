package io.spillway.policy.price;

import java.time.Duration;
import java.util.List;

/**
 * The prices of one storage class in one region. Request prices are per 1,000 requests, and all others per gigabyte as
 * the provider defines it.
 *
 * @param book the source of the prices
 * @param storage the monthly price, tiered by the total stored in the class
 * @param put uploading an object, or completing a multipart upload
 * @param part starting a multipart upload, or uploading a part
 * @param get a GET or HEAD request
 * @param retrieval the fee for bytes read, excluding egress
 * @param restores the archive restore options, cheapest first; empty if reads need no restore
 * @param minimums the minimum billed size and duration
 * @param overhead the extra bytes billed per archived object
 * @param autoTiering the prices of automatic tiering
 * @param download egress to the internet
 */
public record Tariff(TariffId place, Book book, List<PriceTier> storage, Money put, Money part, Money get,
        Money retrieval,
        List<Restore> restores, Minimums minimums, Overhead overhead, AutoTiering autoTiering, Download download) {
    private static final double THOUSAND = 1000;

    public Tariff {
        storage = List.copyOf(storage);
        restores = List.copyOf(restores);
    }

    /**
     * What all prices of one provider have in common.
     *
     * @param gigabyte bytes of what the provider calls a GB
     * @param month of which the price of storage is; zero where it is the month of the calendar
     */
    public record Book(String provider, String currency, String source, String date, long gigabyte, Duration month) {}

    /** A price tier, from the end of the previous tier up to {@code upTo} gigabytes. */
    public record PriceTier(double upTo, Money price) {}

    /**
     * An archive restore option.
     *
     * @param hours the maximum time for one object
     * @param retrieval the price per gigabyte
     * @param requests the price per 1,000 requests
     * @param copy the monthly storage price of the restored copy
     * @param rate the account's limit in gigabytes per hour; 0 if the provider states none
     */
    public record Restore(String speed, int hours, Money retrieval, Money requests, Money copy, double rate) {
        /** A restored copy is billed for as long as the engine keeps it for a recall or move. */
        private static final double COPY_MONTHS = 7.0 / 30;

        int hoursFor(double gigabytes) {
            return rate == 0 ? hours : Math.max(hours, (int) Math.ceil(gigabytes / rate));
        }

        Money perGigabyte() {
            return retrieval.plus(copy.times(COPY_MONTHS));
        }
    }

    public record Minimums(long size, int days) {}

    /**
     * Bytes of every object besides its own.
     *
     * @param own paid at the price of the class
     * @param index paid at {@code indexPrice}
     */
    public record Overhead(long own, long index, Money indexPrice) {
        static final Overhead NONE = new Overhead(0, 0, Money.ZERO);
    }

    /**
     * The prices of automatic tiering, in which the provider monitors objects and stores unread ones more cheaply.
     *
     * @param from the minimum monitored size; smaller objects cost the class's price
     * @param fee the monthly fee per 1,000 monitored objects
     * @param unread at most {@link #MAX_STAGES} lower prices, by time since the last read
     */
    public record AutoTiering(long from, Money fee, List<IdleTier> unread) {
        public static final int MAX_STAGES = 2;
        static final AutoTiering DISABLED = new AutoTiering(0, Money.ZERO, List.of());

        public AutoTiering {
            unread = List.copyOf(unread);
        }
    }

    public record IdleTier(int days, Money price) {}

    /**
     * Sending bytes to the internet.
     *
     * @param free gigabytes a month
     * @param freeShare of the month's average stored bytes, which are free as well
     */
    public record Download(double free, double freeShare, List<PriceTier> steps) {
        static final Download UNKNOWN = new Download(0, 0, List.of(new PriceTier(Double.POSITIVE_INFINITY,
                Money.UNKNOWN)));

        public Download {
            steps = List.copyOf(steps);
        }
    }

    /**
     * The average contents of a storage class over a period.
     *
     * @param small the number of {@linkplain #smallBelow small} objects
     * @param smallBytes their total size
     * @param unread the bytes of the other objects that have reached the first, and the second, {@link AutoTiering}
     *     stage
     */
    public record StoredUsage(double objects, double bytes, double small, double smallBytes, List<Double> unread) {
        public StoredUsage {
            unread = List.copyOf(unread);
        }
    }

    /** Returns this tariff for a book in another currency: free items stay free, and every other price is unknown. */
    Tariff withoutAmounts() {
        return new Tariff(place, book, unpriced(storage), unpriced(put), unpriced(part), unpriced(get),
                unpriced(retrieval),
                restores.stream()
                        .map(one -> new Restore(one.speed(), one.hours(), unpriced(one.retrieval()),
                                unpriced(one.requests()), unpriced(one.copy()), one.rate()))
                        .toList(),
                minimums, new Overhead(overhead.own(), overhead.index(), unpriced(overhead.indexPrice())),
                new AutoTiering(autoTiering.from(), unpriced(autoTiering.fee()),
                        autoTiering.unread().stream().map(one -> new IdleTier(one.days(), unpriced(one.price())))
                                .toList()),
                new Download(download.free(), download.freeShare(), unpriced(download.steps())));
    }

    private static List<PriceTier> unpriced(List<PriceTier> steps) {
        return steps.stream().map(step -> new PriceTier(step.upTo(), unpriced(step.price()))).toList();
    }

    private static Money unpriced(Money price) {
        return price.amount() == 0 ? price : Money.UNKNOWN;
    }

    /** Objects under this size are paid in another way than the rest. */
    public long smallBelow() {
        return Math.max(minimums.size(), autoTiering.from());
    }

    /** Returns a tariff for local disks, whose only cost is a monthly price per TiB. */
    public static Tariff disks(double tebibyte, String currency) {
        return new Tariff(new TariffId("here", "here", "disks"), new Book("here", currency, "what a TiB costs here", "",
                1L << 40, Duration.ZERO), List.of(new PriceTier(Double.POSITIVE_INFINITY, Money.of(tebibyte))),
                Money.ZERO,
                Money.ZERO, Money.ZERO, Money.ZERO, List.of(), new Minimums(0, 0), Overhead.NONE, AutoTiering.DISABLED,
                new Download(0, 0, List.of(new PriceTier(Double.POSITIVE_INFINITY, Money.ZERO))));
    }

    public double gigabytes(double bytes) {
        return bytes / book.gigabyte();
    }

    /** Bytes that are paid at the price of the class. */
    public double billedBytes(StoredUsage stock) {
        double missing = minimums.size() == 0 ? 0 : stock.small() * minimums.size() - stock.smallBytes();
        return stock.bytes() + missing + stock.objects() * overhead.own();
    }

    /**
     * What it costs to keep the objects for a time.
     *
     * @param already bytes that are stored in the class besides them, and make the next ones cheaper
     */
    public Money storageCost(StoredUsage stock, double already, Duration time) {
        double months = book.month().isZero() ? 1 : (double) time.toMillis() / book.month().toMillis();
        double unread = autoTiering.unread().isEmpty() ? 0 : stock.unread().getFirst();
        Money kept = tieredCost(storage, gigabytes(already), gigabytes(billedBytes(stock) - unread))
                .plus(unread(stock));
        Money index = overhead.indexPrice().times(gigabytes(stock.objects() * overhead.index()));
        Money fee = autoTiering.fee().times((stock.objects() - stock.small()) / THOUSAND);
        return kept.plus(index).plus(fee).times(months);
    }

    /** Prices the bytes in the automatic tiers, to which volume discounts do not apply. */
    private Money unread(StoredUsage stock) {
        Money sum = Money.ZERO;
        for (int stage = 0; stage < autoTiering.unread().size(); stage++) {
            double longer = stage + 1 < autoTiering.unread().size() ? stock.unread().get(stage + 1) : 0;
            sum = sum.plus(autoTiering.unread().get(stage).price().times(gigabytes(stock.unread()
                    .get(stage) - longer)));
        }
        return sum;
    }

    /**
     * Returns the monthly cost of reads, including egress and the cheapest archive restore.
     *
     * @param share the fraction of objects and bytes read in the month
     */
    public Money readCost(StoredUsage stock, double share) {
        return inRegionReadCost(stock.objects() * share, stock.bytes() * share)
                .plus(egressCost(stock.bytes() * share, stock.bytes()));
    }

    /**
     * Returns the cost of sending {@code bytes} to the internet in a month in which {@code stored} bytes are stored.
     */
    public Money egressCost(double bytes, double stored) {
        return tieredCost(download.steps(), 0,
                Math.max(0, gigabytes(bytes) - download.free() - gigabytes(stored) * download.freeShare()));
    }

    /** What it costs to read objects without sending them out of the provider's region. */
    public Money inRegionReadCost(double objects, double bytes) {
        Money request = restores.isEmpty() ? get : get.plus(restores.getFirst().requests());
        Money gigabyte = restores.isEmpty() ? retrieval : retrieval.plus(restores.getFirst().perGigabyte());
        return request.times(objects / THOUSAND).plus(gigabyte.times(gigabytes(bytes)));
    }

    /**
     * The cost of a recall.
     *
     * @param hours the provider's stated time until archived objects are readable
     * @param early the maximum early deletion fee
     */
    public record RecallEstimate(Money cost, int hours, Money early) {}

    /**
     * Estimates a recall, restoring archived objects at the given speed.
     *
     * @param remoteObjects the number of remote objects, each of which is restored once
     */
    public RecallEstimate estimateRecall(double objects, double remoteObjects, double bytes, String speed) {
        double gigabytes = gigabytes(bytes);
        Money cost = get.times(objects / THOUSAND).plus(retrieval.times(gigabytes))
                .plus(tieredCost(download.steps(), 0, Math.max(0, gigabytes - download.free())));
        if (restores.isEmpty()) {
            return new RecallEstimate(cost, 0, earlyDeletionFee(bytes));
        }
        Restore restore = restores.stream().filter(one -> one.speed().equals(speed)).findFirst()
                .orElse(restores.getLast());
        return new RecallEstimate(cost.plus(restore.requests().times(remoteObjects / THOUSAND))
                .plus(restore.perGigabyte().times(gigabytes)), restore.hoursFor(gigabytes), earlyDeletionFee(bytes));
    }

    /** Returns the maximum fee for deleting these bytes before the minimum storage duration. */
    public Money earlyDeletionFee(double bytes) {
        return minimums.days() == 0
                ? Money.ZERO
                : storage.getFirst().price().times(gigabytes(bytes) * minimums.days() / 30);
    }

    /** The most that it costs to read one object of this size and send it home, when no free gigabytes are left. */
    public Money singleReadCost(long size) {
        return inRegionReadCost(1, (double) size).plus(download.steps().getFirst().price()
                .times(gigabytes((double) size)));
    }

    /**
     * Whether compacting a pack now costs less than keeping it until its compaction deadline; false if a price is
     * unknown. It assumes that waiting avoids the rewrite, because a pack's objects tend to be deleted together.
     *
     * @param alive the live fraction, from 0 to 1
     * @param age the pack's age; the class's minimum duration is billed in any case
     * @param left the time until the deadline
     * @param grace how long the old pack stays after a rewrite
     */
    public boolean rewritePays(long bytes, double alive, Duration age, Duration left, Duration grace) {
        double owed = Math.max(0, minimums.days() - days(age));
        // The last price tier is used, so that a free allowance does not distort the result.
        Money day = storage.getLast().price().times(gigabytes((double) bytes) / 30);
        Money keep = day.times(Math.max(days(left), owed));
        // Where downloads are free in proportion to what is stored, each byte may be read once.
        Money read = download.freeShare() >= 1 ? inRegionReadCost(1, (double) bytes) : singleReadCost(bytes);
        Money rewrite = read.plus(uploadCost(1, 0)).plus(getRequestCost(2)).plus(day.times(Math.max(days(grace), owed)))
                .plus(day.times(alive * days(left)));
        return keep.complete() && rewrite.complete() && rewrite.amount() < keep.amount();
    }

    private static double days(Duration time) {
        return (double) time.toSeconds() / Duration.ofDays(1).toSeconds();
    }

    /** Whether both tariffs have the same provider and region, so that transfers between them need no egress. */
    public boolean isSameRegion(Tariff other) {
        return place.provider().equals(other.place.provider()) && place.region().equals(other.place.region());
    }

    public Money uploadCost(double puts, double parts) {
        return put.times(puts / THOUSAND).plus(part.times(parts / THOUSAND));
    }

    public Money getRequestCost(double requests) {
        return get.times(requests / THOUSAND);
    }

    private static Money tieredCost(List<PriceTier> steps, double already, double more) {
        Money sum = Money.ZERO;
        double from = already;
        for (PriceTier step : steps) {
            double here = Math.max(0, Math.min(step.upTo(), already + more) - from);
            sum = sum.plus(step.price().times(here));
            from = Math.max(from, Math.min(step.upTo(), already + more));
        }
        return sum;
    }
}
