package io.spillway.policy.bill;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.spillway.policy.Rule.Action;
import io.spillway.policy.price.Tariff;
import io.spillway.policy.price.Tariff.Unread;

/** What one rule moves into one target, or brings back from it, added up. */
final class Line {
    /** Stands where others have a target's name. */
    static final String HERE = "";
    /** The weeks that are looked at one by one, after what is due at once. */
    static final int WEEKS = 13;

    final Action action;
    final String target;
    private final Terms terms;
    private final Months months;
    final Optional<Tariff> tariff;
    private final boolean out;
    /** Whoever moves then or later is not in the bill. */
    private final Instant end;
    private final double until;
    /** How long the target is paid for at least. */
    private final Duration least;

    /** Whether protection has put what comes from here into the target already, and pays for it. */
    final boolean copied;
    Lot moved = Lot.NONE;
    /** What moving home does not pay back in ten years. */
    Lot useless = Lot.NONE;
    /** By the week in which they are due; the first place is for what is due at once. */
    final Lot[] weeks = new Lot[WEEKS + 1];
    final Lot[] expected = new Lot[WEEKS + 1];
    /** In the target, as it is paid: at least for the class's least time. */
    final Occupancy paid = new Occupancy();
    /** In the target for as long as they are there. */
    final Occupancy kept = new Occupancy();
    /** The same by where they would be without the policy; {@link #HERE} or a target. */
    final Map<String, Occupancy> instead = new TreeMap<>();
    /** What moved, by where it came from. */
    final Map<String, Lot> fetched = new TreeMap<>();
    private final long usefulFrom;
    /** What was counted since {@link #settle}. */
    private final Days fromHere;
    private final Map<Way, Days> fromTargets = new HashMap<>();
    private final Map<Way, Days> left = new HashMap<>();
    /** From when on what has left is not paid any more: at first in whole, then by the stages of what nobody reads. */
    private final List<Days> unpaid = new ArrayList<>();

    /** Where objects come from with this move, and where they were when the bill began. */
    record Way(String from, String origin) {
        static final Way FROM_HERE = new Way(HERE, HERE);
    }

    Line(Action action, String target, Terms terms, Months months, long usefulFrom, boolean copied) {
        this.copied = copied;
        this.action = action;
        this.target = target;
        this.terms = terms;
        this.months = months;
        this.usefulFrom = usefulFrom;
        tariff = Optional.ofNullable(terms.targets().get(target));
        out = action instanceof Action.Tier;
        end = terms.until().filter(months.end()::isAfter).orElse(months.end());
        until = months.passed(end);
        least = Duration.ofDays(out ? tariff.map(prices -> prices.least().days()).orElse(0) : 0);
        fromHere = new Days(terms.from());
        Arrays.fill(weeks, Lot.NONE);
        Arrays.fill(expected, Lot.NONE);
    }

    /**
     * Counts an object.
     *
     * @param at when it moves, not before the bill begins
     */
    @SuppressWarnings("ReferenceEquality") // FROM_HERE is a sentinel
    void add(Lot lot, Instant at, Way way) {
        if (at.isBefore(end)) {
            (way == Way.FROM_HERE ? fromHere : fromTargets.computeIfAbsent(way, _ -> new Days(terms.from())))
                    .add(lot, at);
            judge(lot);
        }
    }

    /** Counts an object that a rule deletes then. */
    void expire(Lot lot, Instant at, boolean isExpected) {
        if (at.isBefore(end)) {
            moved = moved.plus(lot);
            Lot[] seen = isExpected ? expected : weeks;
            int week = week(at);
            if (week <= WEEKS) {
                seen[week] = seen[week].plus(lot);
            }
        }
    }

    /** Counts that an object moves on to another target, where another line goes on with it. */
    void leave(Lot lot, Instant came, Instant at, Way way) {
        if (!at.isBefore(end)) {
            return;
        }
        left.computeIfAbsent(way, _ -> new Days(terms.from())).add(lot, at);
        if (isCopied(way)) {
            return;
        }
        List<Duration> since = new ArrayList<>(List.of(least));
        tariff.ifPresent(prices -> prices.watched().unread().forEach(unread -> since.add(
                Duration.ofDays(unread.days()))));
        for (int i = 0; i < since.size(); i++) {
            if (unpaid.size() == i) {
                unpaid.add(new Days(terms.from()));
            }
            Instant paid = came.plus(since.get(i));
            if (paid.isBefore(end)) {
                unpaid.get(i).add(lot, paid.isAfter(at) ? paid : at);
            }
        }
    }

    /** Adds up what was counted since the last time. */
    void settle() {
        fromHere.settle((lot, at) -> add(lot, at, Way.FROM_HERE, weeks));
        fromTargets.forEach((way, days) -> days.settle((lot, at) -> add(lot, at, way, weeks)));
        left.forEach((way, days) -> days.settle((lot, at) -> {
            kept.add(lot.times(-1), months.passed(at), until);
            instead(way).add(lot.times(-1), months.passed(at), until);
        }));
        for (int i = 0; i < unpaid.size(); i++) {
            int stage = i - 1;
            unpaid.get(i).settle((lot, at) -> {
                if (stage < 0) {
                    paid.add(lot.times(-1), months.passed(at), until);
                } else {
                    paid.addUnread(stage, lot.times(-1), months.passed(at), until);
                }
            });
        }
    }

    private Occupancy instead(Way way) {
        return instead.computeIfAbsent(way.origin(), _ -> new Occupancy());
    }

    /** Counts what is expected to be written, and to move then. */
    void expect(Lot lot, Instant at, Way way) {
        if (at.isBefore(end)) {
            add(lot, at, way, expected);
            judge(lot);
        }
    }

    private void judge(Lot lot) {
        if (out && lot.bytes() < usefulFrom * lot.objects()) {
            useless = useless.plus(lot);
        }
    }

    private void add(Lot lot, Instant at, Way way, Lot[] seen) {
        double from = months.passed(at);
        moved = moved.plus(lot);
        int week = week(at);
        if (week <= WEEKS) {
            seen[week] = seen[week].plus(lot);
        }
        kept.add(lot, from, until);
        instead(way).add(lot, from, until);
        if (isCopied(way)) {
            return;
        }
        fetched.merge(way.from(), lot, Lot::plus);
        double paidUntil = Math.max(until, months.passed(at.plus(least)));
        paid.add(lot, from, paidUntil);
        if (tariff.isPresent()) {
            int stage = 0;
            for (Unread unread : tariff.get().watched().unread()) {
                paid.addUnread(stage++, lot, months.passed(at.plus(Duration.ofDays(unread.days()))), paidUntil);
            }
        }
    }

    private boolean isCopied(Way way) {
        return copied && way.from().equals(HERE);
    }

    /** What has to be uploaded. */
    Lot sent() {
        return copied ? fetched.values().stream().reduce(Lot.NONE, Lot::plus) : moved;
    }

    private int week(Instant at) {
        return at.equals(terms.from())
                ? 0
                : (int) Math.min(WEEKS + 1L, Duration.between(terms.from(), at).toDays() / 7 + 1);
    }

    void join(Line other) {
        moved = moved.plus(other.moved);
        useless = useless.plus(other.useless);
        for (int week = 0; week <= WEEKS; week++) {
            weeks[week] = weeks[week].plus(other.weeks[week]);
            expected[week] = expected[week].plus(other.expected[week]);
        }
        paid.join(other.paid);
        kept.join(other.kept);
        other.instead.forEach((place, occupancy) -> instead.computeIfAbsent(place, _ -> new Occupancy()).join(
                occupancy));
        other.fetched.forEach((place, lot) -> fetched.merge(place, lot, Lot::plus));
    }
}
