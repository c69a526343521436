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
import io.spillway.policy.price.Tariff.Unread;

/** The totals of what one rule moves to, or recalls from, one target. */
final class Line {
    static final String HERE = Cohort.HERE;
    /** The number of weeks that are reported individually, after the moves due immediately. */
    static final int WEEKS = 13;

    final Action action;
    final String target;
    final Optional<Tariff> tariff;
    private final Months months;
    private final double until;
    /** The target's minimum billed storage duration. */
    private final Duration least;
    private final long usefulFrom;

    Lot moved = Lot.NONE;
    /** Counts the data to transfer, which excludes protection copies already in the target. */
    Lot sent = Lot.NONE;
    /** The objects whose move does not pay back in ten years. */
    Lot useless = Lot.NONE;
    /** The moves by week. Index 0 holds those due immediately. */
    final Lot[] weeks = new Lot[WEEKS + 1];
    final Lot[] expected = new Lot[WEEKS + 1];
    /** The billed storage in the target, including the class's minimum duration. */
    final Occupancy paid = new Occupancy();
    /** The storage actually used in the target. */
    final Occupancy kept = new Occupancy();
    /** The storage that the objects would use without the policy, by location: {@link #HERE} or a target. */
    final Map<String, Occupancy> instead = new TreeMap<>();
    /** The reads of what was sent, by where it came from. */
    final Map<String, Traffic> fetched = new TreeMap<>();

    Line(Action action, String target, Terms terms, Months months, long usefulFrom) {
        this.action = action;
        this.target = target;
        this.months = months;
        this.usefulFrom = usefulFrom;
        tariff = Optional.ofNullable(terms.targets().get(target));
        until = months.passed(terms.end());
        least = Duration
                .ofDays(action instanceof Action.Tier ? tariff.map(prices -> prices.least().days()).orElse(0) : 0);
        Arrays.fill(weeks, Lot.NONE);
        Arrays.fill(expected, Lot.NONE);
    }

    /** Counts objects that the rule moves or deletes. */
    void count(Lot lot, long week, boolean isExpected) {
        moved = moved.plus(lot);
        Lot[] seen = isExpected ? expected : weeks;
        if (week <= WEEKS) {
            seen[(int) week] = seen[(int) week].plus(lot);
        }
        if (action instanceof Action.Tier && lot.bytes() < usefulFrom * lot.objects()) {
            useless = useless.plus(lot);
        }
    }

    void send(Lot lot, String from, double reads) {
        sent = sent.plus(lot);
        fetched.merge(from, Traffic.reading(reads, lot.bytes()), Traffic::plus);
    }

    /** Objects are in the target from then on. Those without remote objects are paid for by the line of their protection. */
    void enter(Lot lot, String origin, Instant at) {
        occupy(lot, origin, at);
        if (lot.remote() > 0) {
            pay(lot, at, at, Math.max(until, months.passed(at.plus(least))));
        }
    }

    void leave(Lot lot, String origin, Instant came, Instant at) {
        occupy(lot.times(-1), origin, at);
        if (lot.remote() > 0) {
            pay(lot.times(-1), came, Collections.max(List.of(at, came.plus(least))), until);
        }
    }

    private void occupy(Lot lot, String origin, Instant from) {
        kept.add(lot, months.passed(from), until);
        instead.computeIfAbsent(origin, _ -> new Occupancy()).add(lot, months.passed(from), until);
    }

    private void pay(Lot lot, Instant came, Instant from, double to) {
        paid.add(lot, months.passed(from), to);
        int stage = 0;
        for (Unread unread : tariff.map(prices -> prices.watched().unread()).orElse(List.of())) {
            paid.addUnread(stage++, lot,
                    Math.max(months.passed(from), months.passed(came.plus(Duration.ofDays(unread.days())))), to);
        }
    }
}
