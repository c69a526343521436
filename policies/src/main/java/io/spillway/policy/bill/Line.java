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

/** What one rule moves into one target, or brings back from it, added up. */
final class Line {
    static final String HERE = Cohort.HERE;
    /** The weeks that are looked at one by one, after what is due at once. */
    static final int WEEKS = 13;

    final Action action;
    final String target;
    final Optional<Tariff> tariff;
    private final Months months;
    private final double until;
    /** How long the target is paid for at least. */
    private final Duration least;
    private final long usefulFrom;

    Lot moved = Lot.NONE;
    /** What has to be transferred: all but what protection has put into the target already. */
    Lot sent = Lot.NONE;
    /** What moving home does not pay back in ten years. */
    Lot useless = Lot.NONE;
    /** By the week in which they move; the first place is for what moves at once. */
    final Lot[] weeks = new Lot[WEEKS + 1];
    final Lot[] expected = new Lot[WEEKS + 1];
    /** In the target, as it is paid: at least for the class's least time. */
    final Occupancy paid = new Occupancy();
    /** In the target for as long as they are there. */
    final Occupancy kept = new Occupancy();
    /** The same by where they would be without the policy; {@link #HERE} or a target. */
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
