package io.spillway.tier.audit;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.SortedMap;

import io.spillway.tier.audit.AuditReport.Figure;

/** What an audit may ask of its target. It is counted where it outlasts a restart. */
final class Budget {
    /** What is missing in a target, or nobody's, is known after so long if the budget allows; and listings come no closer. */
    static final Duration LONGEST_REST = Duration.ofDays(1);
    private static final Duration SHORTEST_REST = Duration.ofMinutes(10);
    /** Times as long as a listing took. */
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

    /** Counts bytes that are read. */
    void read(long bytes) {
        state.add(Figure.BYTES_READ, bytes);
    }

    /** Whether there is enough for a proof that nobody needs to make. */
    boolean allows(long requests, long bytes) {
        return requestsLeft() >= requests && (bytes == 0 || bytesLeft() >= bytes);
    }

    /** Requests that it takes to look through so many objects without proving any. */
    static long listing(long objects) {
        return 5 + objects / Listed.PAGE;
    }

    /**
     * From the end of one listing to the beginning of the next, so that all of them take a quarter of the budget.
     *
     * @param listing requests of one
     * @param read bytes that it reads, of objects that do not stand as they should
     * @param took the last one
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

    /** Remote objects whose last proof was on the same day. */
    record SameDay(long objects, long bytes) {
        SameDay plus(long length) {
            return new SameDay(objects + 1, bytes + length);
        }
    }

    /**
     * Which objects are proven by more than their listing: those with the oldest proofs, as far as the budget goes.
     *
     * @param day of the last proof up to which they are
     * @param whole the part of them of which there are bytes enough to read every one
     * @param ofLastDay how many objects of that day are verified; one day's uploads can exceed the whole budget
     */
    record Aim(long day, double whole, long ofLastDay) {}

    /**
     * Chooses the aim.
     *
     * @param listing requests that the rest of the audit needs in any case, and each look after it
     * @param each requests that one proof takes
     * @param onlyWhole whether a proof always reads all bytes
     */
    Aim aim(SortedMap<Long, SameDay> days, long listing, int each, boolean onlyWhole) {
        // Where there are too many objects even for daily looks, these take half of what there is.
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
