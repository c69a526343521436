package io.spillway.tier.audit;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.SortedMap;

import io.spillway.tier.audit.AuditReport.Figure;

/** Limits an audit's requests and bytes read. The counts survive a restart. */
final class AuditBudget {
    /** Missing and orphaned objects are detected within this time, if the budget allows. */
    static final Duration MAX_LISTING_PAUSE = Duration.ofDays(1);
    private static final Duration MIN_LISTING_PAUSE = Duration.ofMinutes(10);
    /** The pause after a listing is this many times its duration. */
    private static final int PAUSE_FACTOR = 50;
    /** A budget that cannot pay for a listing this often raises an alarm. */
    private static final Duration ALARM_INTERVAL = Duration.ofDays(7);

    private final AuditSettings settings;
    private final AuditState state;
    private final boolean metered;

    AuditBudget(AuditSettings settings, AuditState state) {
        this(settings, state, true);
    }

    private AuditBudget(AuditSettings settings, AuditState state, boolean metered) {
        this.settings = settings;
        this.state = state;
        this.metered = metered;
    }

    /** Returns a view of this budget for requests that cost nothing. */
    AuditBudget unmetered() {
        return new AuditBudget(settings, state, false);
    }

    /** Counts a request that has to be made. */
    void chargeRequest() throws AuditSuspendedException {
        if (!metered) {
            return;
        }
        if (requestsLeft() < 1) {
            throw new AuditSuspendedException(
                    "the requests of tier.audit-requests are used up; the audit continues in the next"
                            + " tier.audit-every interval");
        }
        state.add(Figure.REQUESTS, 1);
    }

    void chargeBytes(long bytes) {
        state.add(Figure.BYTES_READ, bytes);
    }

    /** Returns whether the budget covers an optional verification. */
    boolean allows(long requests, long bytes) {
        return requestsLeft() >= requests && (bytes == 0 || bytesLeft() >= bytes);
    }

    /** Returns the requests needed to list this many objects. */
    static long requestsToList(long objects) {
        return 5 + objects / TargetListing.PAGE_SIZE;
    }

    /**
     * Returns the pause between listings that limits them to a quarter of the budget.
     *
     * @param listing the requests per listing
     * @param read the bytes that a listing reads to check suspect objects
     * @param took the duration of the last listing
     */
    Duration pauseBetweenListings(long listing, long read, Duration took) {
        long paid = (long) (settings.every().toSeconds() * 4 * Math.max((double) listing / settings.requests(),
                (double) read / Math.max(1, settings.bytes())));
        return Duration.ofSeconds(Math.clamp(Math.max(paid, took.toSeconds() * PAUSE_FACTOR),
                MIN_LISTING_PAUSE.toSeconds(),
                MAX_LISTING_PAUSE.toSeconds()));
    }

    /** Returns the requests of the next listing. The last one shows what other programs' objects add. */
    long nextListing() {
        return Math.max(requestsToList(state.count(Figure.OBJECTS)),
                state.suspectContainers().isEmpty() ? state.spentByLastListing(Figure.REQUESTS) : 0);
    }

    /** Returns the pause that spreads the listings which the budget still pays for over the rest of the interval. */
    Duration affordablePause(Instant lastListing) {
        return Duration.between(lastListing, state.began().orElse(lastListing).plus(settings.every()))
                .dividedBy(Math.max(0, requestsLeft()) / nextListing() + 1);
    }

    /** Returns the budget that weekly listings need, if the configured one is smaller. They may take half of it. */
    Optional<Long> shortfall() {
        boolean spentOnListing = !state.isFinished() && requestsLeft() < 1 && state.suspectContainers().isEmpty();
        long weekly = 2 * Math.max(1, settings.every().dividedBy(ALARM_INTERVAL)) * nextListing();
        return Optional.of(Math.max(weekly, spentOnListing ? 2 * settings.requests() : 0))
                .filter(needed -> needed > settings.requests());
    }

    private long requestsLeft() {
        return settings.requests() - state.count(Figure.REQUESTS);
    }

    long bytesLeft() {
        return settings.bytes() - state.count(Figure.BYTES_READ);
    }

    /** The number and size of some remote objects. */
    record Totals(long objects, long bytes) {
        static final Totals NONE = new Totals(0, 0);

        Totals plus(long length) {
            return new Totals(objects + 1, bytes + length);
        }
    }

    /**
     * Selects the least recently verified objects, as far as the budget allows.
     *
     * @param day objects last verified up to this day are selected
     * @param lastDayLimit how many objects of that day are verified; one day's uploads can exceed the whole budget
     */
    record VerificationPlan(long day, long lastDayLimit) {}

    /**
     * Returns how many objects the requests of the budget can verify.
     *
     * @param listing the requests needed by this listing and each later one
     */
    long affordableVerifications(long listing) {
        // If even daily listings cost too much, they get half of the budget.
        long looks = Math.min(settings.every().dividedBy(pauseBetweenListings(listing, 0, Duration.ZERO)) * listing,
                settings.requests() / 2 / listing * listing);
        return Math.max(0, requestsLeft() - listing - looks) / AuditVerifier.MAX_REQUESTS_PER_OBJECT;
    }

    /** Plans which objects to sample, given their totals by the day of their last verification. */
    static VerificationPlan planSamples(SortedMap<Long, Totals> days, long proofs) {
        long objects = 0;
        long last = Long.MIN_VALUE;
        long lastDayLimit = 0;
        for (var day : days.entrySet()) {
            if (objects >= proofs) {
                break;
            }
            lastDayLimit = Math.min(day.getValue().objects(), proofs - objects);
            objects += lastDayLimit;
            last = day.getKey();
        }
        return new VerificationPlan(last, lastDayLimit);
    }
}
