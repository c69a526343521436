package io.spillway.policy.bill;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.spillway.policy.Rule.Action;
import io.spillway.policy.forecast.Cohort;
import io.spillway.policy.forecast.Traffic;
import io.spillway.policy.price.Tariff;
import io.spillway.policy.price.Tariff.IdleTier;

/** The totals of what one rule moves to, or recalls from, one target. */
final class LineItem {
    static final String LOCAL = Cohort.LOCAL;
    /** The number of weeks that are reported individually, after the moves due immediately. */
    static final int WEEKS = 13;

    final Action action;
    final String target;
    final Optional<Tariff> tariff;
    private final BillingYear months;
    private final double until;
    /** The target's minimum billed storage duration. */
    private final Duration minDuration;
    private final long breakEvenSize;

    BillableUnits moved = BillableUnits.NONE;
    /** Counts the data to transfer, which excludes protection copies already in the target. */
    BillableUnits sent = BillableUnits.NONE;
    /** The objects whose move does not pay back in ten years. */
    BillableUnits unprofitable = BillableUnits.NONE;
    /** The moves by week. Index 0 holds those due immediately. */
    final BillableUnits[] weeks = new BillableUnits[WEEKS + 1];
    final BillableUnits[] expected = new BillableUnits[WEEKS + 1];
    /** The billed storage in the target, including the class's minimum duration. */
    final Occupancy paid = new Occupancy();
    /** The storage actually used in the target. */
    final Occupancy kept = new Occupancy();
    /** The storage that the objects would use without the policy, by location: {@link #LOCAL} or a target. */
    final Map<String, Occupancy> baseline = new TreeMap<>();
    /** The reads of what was sent, by where it came from. */
    final Map<String, Traffic> fetched = new TreeMap<>();

    LineItem(Action action, String target, BillingTerms terms, BillingYear months, long breakEvenSize) {
        this.action = action;
        this.target = target;
        this.months = months;
        this.breakEvenSize = breakEvenSize;
        tariff = Optional.ofNullable(terms.targets().get(target));
        until = months.elapsedMonths(terms.end());
        minDuration = Duration
                .ofDays(action instanceof Action.Tier ? tariff.map(prices -> prices.minimums().days()).orElse(0) : 0);
        Arrays.fill(weeks, BillableUnits.NONE);
        Arrays.fill(expected, BillableUnits.NONE);
    }

    /** Counts objects that the rule moves or deletes. */
    void recordMove(BillableUnits lot, long week, boolean isExpected) {
        moved = moved.plus(lot);
        BillableUnits[] seen = isExpected ? expected : weeks;
        if (week <= WEEKS) {
            seen[(int) week] = seen[(int) week].plus(lot);
        }
        if (action instanceof Action.Tier && lot.bytes() < breakEvenSize * lot.objects()) {
            unprofitable = unprofitable.plus(lot);
        }
    }

    void recordTransfer(BillableUnits lot, String from, double reads) {
        sent = sent.plus(lot);
        fetched.merge(from, Traffic.reading(reads, lot.bytes()), Traffic::plus);
    }

    /**
     * Objects are in the target from then on. Those without remote objects are paid for by the line of their
     * protection.
     */
    void recordArrival(BillableUnits lot, String origin, Instant at) {
        occupy(lot, origin, at);
        if (lot.remote() > 0) {
            addBilledStorage(lot, at, at, Math.max(until, months.elapsedMonths(at.plus(minDuration))));
        }
    }

    void recordDeparture(BillableUnits lot, String origin, Instant came, Instant at) {
        occupy(lot.times(-1), origin, at);
        if (lot.remote() > 0) {
            addBilledStorage(lot.times(-1), came, Collections.max(List.of(at, came.plus(minDuration))), until);
        }
    }

    private void occupy(BillableUnits lot, String origin, Instant from) {
        kept.add(lot, months.elapsedMonths(from), until);
        baseline.computeIfAbsent(origin, _ -> new Occupancy()).add(lot, months.elapsedMonths(from), until);
    }

    private void addBilledStorage(BillableUnits lot, Instant came, Instant from, double to) {
        paid.add(lot, months.elapsedMonths(from), to);
        int stage = 0;
        for (IdleTier unread : tariff.map(prices -> prices.autoTiering().unread()).orElse(List.of())) {
            paid.addUnread(stage++, lot,
                    Math.max(months.elapsedMonths(from),
                            months.elapsedMonths(came.plus(Duration.ofDays(unread.days())))),
                    to);
        }
    }
}
