package io.spillway.policy.price;

import java.time.Duration;
import java.util.List;

/**
 * What one storage class costs in one region. Prices of requests are for a thousand of them, all others for a gigabyte as
 * the provider counts it.
 *
 * @param book where the prices come from
 * @param storage for a month, by how much is stored in the class altogether
 * @param put a whole object, or the completion of a large one
 * @param part the beginning and each part of a large object
 * @param get a read, or a question about an object
 * @param retrieval of bytes read, besides the way home
 * @param restores the ways to have an archived object made readable, beginning with the cheapest; none where reads need no such request
 * @param least size and time for which an object is paid at least
 * @param overhead bytes that an archived object is paid for besides its own
 * @param watched what a class costs that moves unread objects to cheaper storage by itself
 * @param download to the internet
 */
public record Tariff(Place place, Book book, List<Step> storage, Money put, Money part, Money get, Money retrieval,
        List<Restore> restores, Least least, Overhead overhead, Watched watched, Download download) {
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

    /** A price up to so many gigabytes, from where the step before it ends. */
    public record Step(double upTo, Money price) {}

    /**
     * Has an archived object made readable.
     *
     * @param hours that one object takes at most
     * @param retrieval of its bytes
     * @param requests a thousand of them
     * @param copy storage of the readable copy, for a month
     * @param rate gigabytes that a whole account gets in an hour; zero if the provider names no limit
     */
    public record Restore(String speed, int hours, Money retrieval, Money requests, Money copy, double rate) {
        /** As long as the engine keeps the copy for a recall or move. */
        private static final double COPY_MONTHS = 7.0 / 30;

        int hoursFor(double gigabytes) {
            return rate == 0 ? hours : Math.max(hours, (int) Math.ceil(gigabytes / rate));
        }

        Money perGigabyte() {
            return retrieval.plus(copy.times(COPY_MONTHS));
        }
    }

    public record Least(long size, int days) {}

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
     * Objects that the provider watches, and stores more cheaply while nobody reads them.
     *
     * @param from the least size of such an object; smaller ones cost the price of the class
     * @param fee for a thousand of them, for a month
     * @param unread cheaper prices, by how long an object was not read; at most {@link #STAGES}
     */
    public record Watched(long from, Money fee, List<Unread> unread) {
        public static final int STAGES = 2;
        static final Watched NOT = new Watched(0, Money.ZERO, List.of());

        public Watched {
            unread = List.copyOf(unread);
        }
    }

    public record Unread(int days, Money price) {}

    /**
     * Sending bytes to the internet.
     *
     * @param free gigabytes a month
     * @param freeShare of the month's average stored bytes, which are free as well
     */
    public record Download(double free, double freeShare, List<Step> steps) {
        static final Download UNKNOWN = new Download(0, 0, List.of(new Step(Double.POSITIVE_INFINITY, Money.UNKNOWN)));

        public Download {
            steps = List.copyOf(steps);
        }
    }

    /**
     * Objects in the class, as their average over a time.
     *
     * @param small those of the objects that are {@linkplain #smallBelow small}
     * @param smallBytes of those
     * @param unread bytes of the others that nobody has read for the first of the {@link Watched} times, and for the second
     */
    public record Stock(double objects, double bytes, double small, double smallBytes, List<Double> unread) {
        public Stock {
            unread = List.copyOf(unread);
        }
    }

    /** The same terms for a book in another currency: what was free stays free, and every other price is unknown. */
    Tariff withoutAmounts() {
        return new Tariff(place, book, unpriced(storage), unpriced(put), unpriced(part), unpriced(get),
                unpriced(retrieval),
                restores.stream()
                        .map(one -> new Restore(one.speed(), one.hours(), unpriced(one.retrieval()),
                                unpriced(one.requests()), unpriced(one.copy()), one.rate()))
                        .toList(),
                least, new Overhead(overhead.own(), overhead.index(), unpriced(overhead.indexPrice())),
                new Watched(watched.from(), unpriced(watched.fee()),
                        watched.unread().stream().map(one -> new Unread(one.days(), unpriced(one.price()))).toList()),
                new Download(download.free(), download.freeShare(), unpriced(download.steps())));
    }

    private static List<Step> unpriced(List<Step> steps) {
        return steps.stream().map(step -> new Step(step.upTo(), unpriced(step.price()))).toList();
    }

    private static Money unpriced(Money price) {
        return price.amount() == 0 ? price : Money.UNKNOWN;
    }

    /** Objects under this size are paid in another way than the rest. */
    public long smallBelow() {
        return Math.max(least.size(), watched.from());
    }

    /** Disks of one's own, of which a TiB costs so much a month, and all else nothing more. */
    public static Tariff disks(double tebibyte, String currency) {
        return new Tariff(new Place("here", "here", "disks"), new Book("here", currency, "what a TiB costs here", "",
                1L << 40, Duration.ZERO), List.of(new Step(Double.POSITIVE_INFINITY, Money.of(tebibyte))), Money.ZERO,
                Money.ZERO, Money.ZERO, Money.ZERO, List.of(), new Least(0, 0), Overhead.NONE, Watched.NOT,
                new Download(0, 0, List.of(new Step(Double.POSITIVE_INFINITY, Money.ZERO))));
    }

    public double gigabytes(double bytes) {
        return bytes / book.gigabyte();
    }

    /** Bytes that are paid at the price of the class. */
    public double billed(Stock stock) {
        double missing = least.size() == 0 ? 0 : stock.small() * least.size() - stock.smallBytes();
        return stock.bytes() + missing + stock.objects() * overhead.own();
    }

    /**
     * What it costs to keep the objects for a time.
     *
     * @param already bytes that are stored in the class besides them, and make the next ones cheaper
     */
    public Money storage(Stock stock, double already, Duration time) {
        double months = book.month().isZero() ? 1 : (double) time.toMillis() / book.month().toMillis();
        double unread = watched.unread().isEmpty() ? 0 : stock.unread().getFirst();
        Money kept = stepped(storage, gigabytes(already), gigabytes(billed(stock) - unread)).plus(unread(stock));
        Money index = overhead.indexPrice().times(gigabytes(stock.objects() * overhead.index()));
        Money fee = watched.fee().times((stock.objects() - stock.small()) / THOUSAND);
        return kept.plus(index).plus(fee).times(months);
    }

    /** What nobody has read for a while has a price of its own, whatever else is stored. */
    private Money unread(Stock stock) {
        Money sum = Money.ZERO;
        for (int stage = 0; stage < watched.unread().size(); stage++) {
            double longer = stage + 1 < watched.unread().size() ? stock.unread().get(stage + 1) : 0;
            sum = sum.plus(watched.unread().get(stage).price().times(gigabytes(stock.unread().get(stage) - longer)));
        }
        return sum;
    }

    /**
     * What it costs to read a part of what is stored, archives by the cheapest way, and to send it home.
     *
     * @param share of the objects and bytes that are read in the month
     */
    public Money reading(Stock stock, double share) {
        return fetching(stock.objects() * share, stock.bytes() * share)
                .plus(egress(stock.bytes() * share, stock.bytes()));
    }

    /** What it costs to send bytes to the internet in a month in which so many are stored. */
    public Money egress(double bytes, double stored) {
        return stepped(download.steps(), 0,
                Math.max(0, gigabytes(bytes) - download.free() - gigabytes(stored) * download.freeShare()));
    }

    /** What it costs to read objects without sending them out of the provider's region. */
    public Money fetching(double objects, double bytes) {
        Money request = restores.isEmpty() ? get : get.plus(restores.getFirst().requests());
        Money gigabyte = restores.isEmpty() ? retrieval : retrieval.plus(restores.getFirst().perGigabyte());
        return request.times(objects / THOUSAND).plus(gigabyte.times(gigabytes(bytes)));
    }

    /**
     * What it takes to bring objects home for good.
     *
     * @param hours until archived ones can be read, by the provider's figures
     * @param early at most what is still paid for those that were stored for less than the least time
     */
    public record Recall(Money cost, int hours, Money early) {}

    /**
     * Brings objects home, archived ones by a restore of this speed.
     *
     * @param remoteObjects that hold them, each of which is restored once
     */
    public Recall recalling(double objects, double remoteObjects, double bytes, String speed) {
        double gigabytes = gigabytes(bytes);
        Money cost = get.times(objects / THOUSAND).plus(retrieval.times(gigabytes))
                .plus(stepped(download.steps(), 0, Math.max(0, gigabytes - download.free())));
        if (restores.isEmpty()) {
            return new Recall(cost, 0, early(bytes));
        }
        Restore restore = restores.stream().filter(one -> one.speed().equals(speed)).findFirst()
                .orElse(restores.getLast());
        return new Recall(cost.plus(restore.requests().times(remoteObjects / THOUSAND))
                .plus(restore.perGigabyte().times(gigabytes)), restore.hoursFor(gigabytes), early(bytes));
    }

    /** At most what is still paid for bytes that leave before the least time. */
    public Money early(double bytes) {
        return least.days() == 0
                ? Money.ZERO
                : storage.getFirst().price().times(gigabytes(bytes) * least.days() / 30);
    }

    /** The most that it costs to read one object of this size and send it home, when no free gigabytes are left. */
    public Money readingOne(long size) {
        return fetching(1, (double) size).plus(download.steps().getFirst().price().times(gigabytes((double) size)));
    }

    /**
     * Whether it costs less to move the living part of a pack into a new one now than to keep the pack until its dead bytes have to go.
     * False if a price is unknown. To wait is taken to need no rewrite at all: what lies in one pack tends to die together.
     *
     * @param alive which part of it is, from 0 to 1
     * @param age of the pack, which is paid for the least time of its class in any case
     * @param left until its dead bytes have to go
     * @param grace for which it stays after a rewrite
     */
    public boolean rewritePays(long bytes, double alive, Duration age, Duration left, Duration grace) {
        double owed = Math.max(0, least.days() - days(age));
        // As among many others, past what some providers give away.
        Money day = storage.getLast().price().times(gigabytes((double) bytes) / 30);
        Money keep = day.times(Math.max(days(left), owed));
        // Where downloads are free in proportion to what is stored, each byte may be read once.
        Money read = download.freeShare() >= 1 ? fetching(1, (double) bytes) : readingOne(bytes);
        Money rewrite = read.plus(uploads(1, 0)).plus(questions(2)).plus(day.times(Math.max(days(grace), owed)))
                .plus(day.times(alive * days(left)));
        return keep.complete() && rewrite.complete() && rewrite.amount() < keep.amount();
    }

    private static double days(Duration time) {
        return (double) time.toSeconds() / Duration.ofDays(1).toSeconds();
    }

    /** Whether bytes go from one to the other without passing the internet. */
    public boolean isBeside(Tariff other) {
        return place.provider().equals(other.place.provider()) && place.region().equals(other.place.region());
    }

    public Money uploads(double puts, double parts) {
        return put.times(puts / THOUSAND).plus(part.times(parts / THOUSAND));
    }

    public Money questions(double questions) {
        return get.times(questions / THOUSAND);
    }

    private static Money stepped(List<Step> steps, double already, double more) {
        Money sum = Money.ZERO;
        double from = already;
        for (Step step : steps) {
            double here = Math.max(0, Math.min(step.upTo(), already + more) - from);
            sum = sum.plus(step.price().times(here));
            from = Math.max(from, Math.min(step.upTo(), already + more));
        }
        return sum;
    }
}
