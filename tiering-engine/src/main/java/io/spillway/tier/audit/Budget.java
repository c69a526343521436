package io.spillway.tier.audit;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.SortedMap;

import io.spillway.tier.audit.AuditReport.Figure;

/** Limits an audit's requests and bytes read. The counts survive a restart. */
final class Budget {
    /** Missing and orphaned objects are detected within this time, if the budget allows. */
    static final Duration LONGEST_REST = Duration.ofDays(1);
    private static final Duration SHORTEST_REST = Duration.ofMinutes(10);
    /** The pause after a listing is this many times its duration. */
    private static final int RESTS = 50;
    /** A budget that cannot pay for a listing this often raises an alarm. */
    private static final Duration ALARM_INTERVAL = Duration.ofDays(7);

    private final AuditSettings settings;
    private final AuditState state;

    Budget(AuditSettings settings, AuditState state) {
        this.settings = settings;
        this.state = state;
    }

    /** Counts a request that has to be made. */
    void request() throws CutShortException {
        if (requestsLeft() < 1) {
            throw new CutShortException(
                    "the requests of tier.audit-requests are used up; the audit continues in the next tier.audit-every interval");
        }
        state.add(Figure.REQUESTS, 1);
    }

    void read(long bytes) {
        state.add(Figure.BYTES_READ, bytes);
    }

    /** Returns whether the budget covers an optional verification. */
    boolean allows(long requests, long bytes) {
        return requestsLeft() >= requests && (bytes == 0 || bytesLeft() >= bytes);
    }

    /** Returns the requests needed to list this many objects. */
    static long listing(long objects) {
        return 5 + objects / Listed.PAGE;
    }

    /**
     * Returns the pause between listings that limits them to a quarter of the budget.
     *
     * @param listing the requests per listing
     * @param read the bytes that a listing reads to check suspect objects
     * @param took the duration of the last listing
     */
    Duration betweenListings(long listing, long read, Duration took) {
        long paid = (long) (settings.every().toSeconds() * 4 * Math.max((double) listing / settings.requests(),
                (double) read / Math.max(1, settings.bytes())));
        return Duration.ofSeconds(Math.clamp(Math.max(paid, took.toSeconds() * RESTS), SHORTEST_REST.toSeconds(),
                LONGEST_REST.toSeconds()));
    }

    /** Returns the requests of the next listing. The last one shows what other programs' objects add. */
    long nextListing() {
        return Math.max(listing(state.count(Figure.OBJECTS)),
                state.doubtful().isEmpty() ? state.ofLook(Figure.REQUESTS) : 0);
    }

    /** Returns the pause that spreads the listings which the budget still pays for over the rest of the interval. */
    Duration affordablePause(Instant lastListing) {
        return Duration.between(lastListing, state.began().orElse(lastListing).plus(settings.every()))
                .dividedBy(Math.max(0, requestsLeft()) / nextListing() + 1);
    }

    /** Returns the budget that weekly listings need, if the configured one is smaller. They may take half of it. */
    Optional<Long> shortfall() {
        boolean spentOnListing = !state.isOver() && requestsLeft() < 1 && state.doubtful().isEmpty();
        long weekly = 2 * Math.max(1, settings.every().dividedBy(ALARM_INTERVAL)) * nextListing();
        return Optional.of(Math.max(weekly, spentOnListing ? 2 * settings.requests() : 0))
                .filter(needed -> needed > settings.requests());
    }

    private long requestsLeft() {
        return settings.requests() - state.count(Figure.REQUESTS);
    }

    private long bytesLeft() {
        return settings.bytes() - state.count(Figure.BYTES_READ);
    }

    /** Totals of the remote objects that were last verified on one day. */
    record SameDay(long objects, long bytes) {
        SameDay plus(long length) {
            return new SameDay(objects + 1, bytes + length);
        }
    }

    /**
     * Selects the least recently verified objects, as far as the budget allows.
     *
     * @param day objects last verified up to this day are selected
     * @param whole the fraction of them that can be read in full
     * @param ofLastDay how many objects of that day are verified; one day's uploads can exceed the whole budget
     */
    record Aim(long day, double whole, long ofLastDay) {}

    /**
     * Plans which objects to verify.
     *
     * @param listing the requests needed by this listing and each later one
     * @param each the requests per verification
     * @param onlyWhole whether verification always reads all bytes
     */
    Aim aim(SortedMap<Long, SameDay> days, long listing, int each, boolean onlyWhole) {
        // If even daily listings cost too much, they get half of the budget.
        long looks = Math.min(settings.every().dividedBy(betweenListings(listing, 0, Duration.ZERO)) * listing,
                settings.requests() / 2 / listing * listing);
        long proofs = (requestsLeft() - listing - looks) / each;
        long objects = 0;
        long bytes = 0;
        long last = Long.MIN_VALUE;
        long ofLastDay = 0;
        for (var day : days.entrySet()) {
            if (objects >= proofs || (onlyWhole && bytes >= bytesLeft())) {
                break;
            }
            ofLastDay = Math.min(day.getValue().objects(), proofs - objects);
            objects += ofLastDay;
            bytes += (long) ((double) ofLastDay / day.getValue().objects() * day.getValue().bytes());
            last = day.getKey();
        }
        return new Aim(last, bytes == 0 ? 1 : Math.min(1, (double) Math.max(0, bytesLeft()) / bytes), ofLastDay);
    }
}
