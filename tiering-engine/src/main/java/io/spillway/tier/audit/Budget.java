package io.spillway.tier.audit;

import java.time.Duration;
import java.util.SortedMap;

import io.spillway.tier.audit.AuditReport.Figure;

/** What an audit may ask of its target. It is counted where it outlasts a restart. */
final class Budget {
    /** What is missing in a target, or nobody's, is known for so long at the latest; and listings come no closer. */
    static final Duration LONGEST_REST = Duration.ofDays(1);
    private static final Duration SHORTEST_REST = Duration.ofMinutes(10);
    /** Times as long as a listing took. */
    private static final int RESTS = 50;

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
     */
    record Aim(long day, double whole) {}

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
                settings.requests() / 2);
        long proofs = (requestsLeft() - listing - looks) / each;
        long objects = 0;
        long bytes = 0;
        long last = Long.MIN_VALUE;
        for (var day : days.entrySet()) {
            if (objects >= proofs || (onlyWhole && bytes >= bytesLeft())) {
                break;
            }
            objects += day.getValue().objects();
            bytes += day.getValue().bytes();
            last = day.getKey();
        }
        return new Aim(last, bytes == 0 ? 1 : Math.min(1, (double) Math.max(0, bytesLeft()) / bytes));
    }
}
