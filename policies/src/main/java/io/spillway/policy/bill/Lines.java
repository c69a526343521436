package io.spillway.policy.bill;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.spillway.policy.Policy;
import io.spillway.policy.Rule;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.bill.Bill.Sum;
import io.spillway.policy.bill.Bill.Week;
import io.spillway.policy.forecast.Cohort;
import io.spillway.policy.forecast.Destination;
import io.spillway.policy.forecast.Replay;
import io.spillway.policy.forecast.Traffic;
import io.spillway.policy.price.Money;
import io.spillway.policy.price.Tariff;
import io.spillway.policy.price.Tariff.Stock;

/** Records a replay's moves as the line items of a bill, and prices them. */
final class Lines implements Replay.Observer {
    private final Policy policy;
    private final Terms terms;
    private final Months months;
    private final Map<Where, Line> lines = new LinkedHashMap<>();
    private final Map<String, Replay.Amount> soon = new HashMap<>();
    /** The run that takes the last of what is due soon. */
    private final Instant soonUntil;
    /** Moves of the first run that finish before this time count as immediate. */
    private final Instant atOnce;
    /** The copies that protection makes; empty without a target for them. */
    final Optional<Line> copies;

    private record Where(String rule, String target) {}

    Lines(Policy policy, Terms terms, Months months) {
        this.policy = policy;
        this.terms = terms;
        this.months = months;
        this.soonUntil = policy.run().next(terms.from().plus(Prognosis.SOON).minusNanos(1));
        this.atOnce = policy.window().opens(terms.from()).plus(Duration.ofDays(1));
        this.copies = policy.protect().target()
                .map(target -> line(Bill.PROTECT, new Action.Tier(target, Duration.ZERO), target));
    }

    @Override
    public Replay.Stay arrived(Cohort cohort, Replay.Move move) {
        Line line = move.rule().map(rule -> line(rule.name(), rule.then(), move.target())).or(() -> copies)
                .orElseThrow();
        Lot lot = lot(cohort, line, move.packs());
        line.count(lot, week(move.planned(), move.at()), cohort.expected());
        move.rule().ifPresent(rule -> countSoon(cohort, rule, move.planned()));
        if (move.packs() > 0) {
            line.send(lot, move.from(), move.from().equals(Line.HERE) ? cohort.count() : move.reads());
        }
        boolean out = line.action instanceof Action.Tier;
        // A recall saves what was paid before the bill began. What another line has moved out leaves that line.
        if (out || move.from().equals(cohort.origin())) {
            line.enter(lot, cohort.origin(), move.at());
        }
        return out
                ? (left, at) -> line.leave(lot.times(left.count() / lot.objects()), left.origin(), move.at(), at)
                : (_, _) -> {};
    }

    @Override
    public void expired(Cohort cohort, Rule rule, String place, Instant at) {
        Line line = line(rule.name(), rule.then(), place);
        line.count(lot(cohort, line, 0), week(at, at), cohort.expected());
        countSoon(cohort, rule, at);
    }

    private void countSoon(Cohort cohort, Rule rule, Instant run) {
        if (run.isAfter(terms.from()) && !run.isAfter(soonUntil) && !cohort.expected()) {
            soon.merge(rule.name(), new Replay.Amount(cohort.count(), cohort.bytes()),
                    (one, other) -> new Replay.Amount(one.objects() + other.objects(), one.bytes() + other.bytes()));
        }
    }

    private long week(Instant planned, Instant at) {
        return planned.equals(terms.from()) && at.isBefore(atOnce)
                ? 0
                : Duration.between(terms.from(), at).toDays() / 7 + 1;
    }

    private Lot lot(Cohort cohort, Line line, double packs) {
        boolean small = cohort.bytes() < packs * line.tariff.map(Tariff::smallBelow).orElse(0L);
        boolean smallAtHome = cohort.size() < terms.here().map(Tariff::smallBelow).orElse(0L);
        return new Lot(cohort.count(), cohort.bytes(), packs, small ? packs : 0, small ? cohort.bytes() : 0,
                cohort.parts(),
                smallAtHome ? cohort.count() : 0, smallAtHome ? cohort.bytes() : 0);
    }

    private Line line(String rule, Action action, String target) {
        return lines.computeIfAbsent(new Where(rule, target),
                _ -> new Line(action, target, terms, months, usefulFrom(target)));
    }

    List<Line> of(Rule rule) {
        return lines.entrySet().stream().filter(line -> line.getKey().rule().equals(rule.name()))
                .map(Map.Entry::getValue).toList();
    }

    List<Line> acting() {
        return lines.values().stream().filter(line -> line.moved.objects() > 0).toList();
    }

    Map<String, Replay.Amount> soon() {
        return Map.copyOf(soon);
    }

    /** The sizes from which an object is packed or priced in another way. */
    LongStream thresholds() {
        Stream<String> targets = Stream.concat(policy.targets(), policy.rules().stream()
                .flatMap(rule -> rule.then() instanceof Action.Tier tier ? Stream.of(tier.target()) : Stream.empty()));
        return targets.distinct().flatMapToLong(target -> {
            RemoteLayout layout = terms.layout().in(target);
            return LongStream.of(layout.packBytes(), layout.packBytes() / 4, layout.partsFrom(), usefulFrom(target),
                    Optional.ofNullable(terms.targets().get(target)).map(Tariff::smallBelow).orElse(0L),
                    terms.here().map(Tariff::smallBelow).orElse(0L));
        });
    }

    private boolean isProtectedIn(String target) {
        return policy.protect().target().filter(target::equals).isPresent();
    }

    /** Returns the smallest object size whose move pays back; 0 if the prices to compare are unknown. */
    private long usefulFrom(String target) {
        Tariff there = terms.targets().get(target);
        return there == null || terms.here().isEmpty() || isProtectedIn(target)
                ? 0
                : Worth.leastSize(there, terms.here().get(), terms.layout().in(target), horizon())
                        .orElse(Long.MAX_VALUE);
    }

    /** The months within which a move has to pay: ten years, or until the objects are deleted. */
    private int horizon() {
        return terms.until().map(until -> Math.clamp(Duration.between(terms.from(), until).toDays() / 30, 1,
                Worth.TEN_YEARS)).orElse(Worth.TEN_YEARS);
    }

    Sum sum(Line line) {
        return sum(line, 0);
    }

    /** Prices a line, with the lock renewals of {@code earlierPacks} that were in its target before the bill. */
    Sum sum(Line line, double earlierPacks) {
        if (line.action instanceof Action.Expire) {
            return Sum.of(Math.round(line.moved.objects()), Math.round(line.moved.bytes()), 0,
                    Optional.of(Duration.ZERO),
                    Money.ZERO, each(_ -> Money.ZERO), List.of(), 0, 0);
        }
        boolean out = line.action instanceof Action.Tier;
        Lot moved = line.moved;
        Lot sent = line.sent;
        Optional<Tariff> tariff = line.tariff;
        double reads = line.fetched.entrySet().stream().filter(from -> !from.getKey().equals(Line.HERE))
                .mapToDouble(from -> from.getValue().reads()).sum();
        Money once = tariff.map(prices -> out
                ? line.fetched.entrySet().stream().map(from -> leaving(from.getKey(), from.getValue(), prices))
                        .reduce(prices.uploads(sent.remote(), sent.parts()), Money::plus)
                : prices.reading(new Stock(reads, moved.bytes(), 0, 0, List.of(0.0, 0.0)), 1))
                .orElse(Money.UNKNOWN);
        List<Money> months = each(month -> out
                ? tariff.map(prices -> month(line, prices, month)).orElse(Money.UNKNOWN)
                        .plus(renewals(line, earlierPacks, month))
                : here(line.kept, month).orElse(Money.ZERO)
                        // A recall leaves the protecting copy in its target.
                        .minus(tariff
                                .map(prices -> isProtectedIn(line.target) ? Money.ZERO : month(line, prices, month))
                                .orElse(
                                        Money.UNKNOWN)));
        // A protective copy saves nothing here, so it has no break-even.
        List<Money> staying = out && terms.here().isPresent() && !copies.equals(Optional.of(line))
                ? each(month -> staying(line, month))
                : List.of();
        return Sum.of(Math.round(moved.objects()), Math.round(moved.bytes()),
                Math.round(
                        reads + (out ? (sent.remote() + sent.parts()) * Destination.members(line.target).size() : 0)),
                terms.bytesPerSecond() == 0
                        ? Optional.empty()
                        : Optional.of(Duration.ofSeconds(Math.round(sent.bytes() / terms.bytesPerSecond()))),
                once, months, staying, Math.round(line.useless.objects()), Math.round(line.useless.bytes()));
    }

    private Money renewals(Line line, double earlierPacks, int month) {
        return isProtectedIn(line.target)
                ? new ProtectionCost(policy, terms).renewals(earlierPacks + line.kept.average(month).objects(),
                        months.length(month))
                : Money.ZERO;
    }

    /** What it costs to read the objects where they are, and to send them to the target. */
    private Money leaving(String place, Traffic read, Tariff there) {
        boolean isHere = place.equals(Line.HERE);

        return (isHere ? terms.here() : Optional.ofNullable(terms.targets().get(place)))
                .map(from -> from.isBeside(there)
                        ? from.fetching(read.reads(), read.egress())
                        : from.reading(new Stock(read.reads(), read.egress(), 0, 0, List.of(0.0, 0.0)), 1))
                .orElse(isHere
                        ? Money.ZERO
                        : Money.UNKNOWN);
    }

    /** What a line's objects would cost in a month if the policy moved nothing. */
    private Money staying(Line line, int month) {
        return line.instead.entrySet().stream().map(place -> {
            if (place.getKey().equals(Line.HERE)) {
                return here(place.getValue(), month).orElseThrow();
            }
            Stock stock = place.getValue().average(month);
            return Optional.ofNullable(terms.targets().get(place.getKey())).map(prices -> prices.storage(stock, 0,
                    months.length(month)).plus(prices.reading(stock, terms.readShare()))).orElse(Money.UNKNOWN);
        }).reduce(Money.ZERO, Money::plus);
    }

    /** What a line's objects cost in a month where they are now, or come back to. */
    private Optional<Money> here(Occupancy kept, int month) {
        Stock stock = kept.averageAtHome(month);
        return terms.here().map(here -> here.storage(stock, 0, months.length(month)).plus(here.reading(stock, terms
                .readShare())));
    }

    private static List<Money> each(IntFunction<Money> month) {
        return IntStream.range(0, Months.COUNT).mapToObj(month).toList();
    }

    /**
     * A rule's part of what its target costs in a month. All rules share the steps of the price and the free gigabytes, by
     * the bytes that they have there.
     */
    private Money month(Line line, Tariff prices, int month) {
        Stock mine = line.paid.average(month);
        Occupancy all = new Occupancy();
        lines.values().stream().filter(other -> other.target.equals(line.target)
                && other.action.getClass().equals(line.action.getClass())).forEach(other -> all.join(other.paid));
        Stock whole = all.average(month);
        double billed = prices.billed(whole);
        if (billed <= 0) {
            return Money.ZERO;
        }
        long there = terms.alreadyIn(line.target);
        // A recall saves the bytes in the last, cheapest price tier.
        double already = line.action instanceof Action.Tier ? there : Math.max(0, there - whole.bytes());
        return prices.storage(whole, already, months.length(month)).plus(prices.reading(whole, terms.readShare()))
                .times(prices.billed(mine) / billed);
    }

    List<Week> weeks(Rule rule, Line line) {
        return IntStream.rangeClosed(0, Line.WEEKS).filter(week -> line.weeks[week].plus(line.expected[week])
                .objects() > 0).mapToObj(
                        week -> new Week(policy.name(), rule.name(), rule.then(), line.target, week,
                                Math.round(line.weeks[week].objects()), Math.round(line.weeks[week].bytes()),
                                Math.round(line.expected[week].bytes())))
                .toList();
    }
}
