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
import io.spillway.policy.bill.Bill.CostSummary;
import io.spillway.policy.bill.Bill.WeeklyMoves;
import io.spillway.policy.forecast.Cohort;
import io.spillway.policy.forecast.Destination;
import io.spillway.policy.forecast.Replay;
import io.spillway.policy.forecast.Traffic;
import io.spillway.policy.price.Money;
import io.spillway.policy.price.Tariff;
import io.spillway.policy.price.Tariff.StoredUsage;

/** Records a replay's moves as the line items of a bill, and prices them. */
final class LineItems implements Replay.Observer {
    private final Policy policy;
    private final BillingTerms terms;
    private final BillingYear months;
    private final Map<RuleAndTarget, LineItem> lines = new LinkedHashMap<>();
    private final Map<String, Replay.Amount> soon = new HashMap<>();
    /** The run that takes the last of what is due soon. */
    private final Instant soonUntil;
    /** Moves of the first run that finish before this time count as immediate. */
    private final Instant immediateUntil;
    /** The copies that protection makes; empty without a target for them. */
    final Optional<LineItem> copies;

    private record RuleAndTarget(String rule, String target) {}

    LineItems(Policy policy, BillingTerms terms, BillingYear months) {
        this.policy = policy;
        this.terms = terms;
        this.months = months;
        this.soonUntil = policy.run().next(terms.from().plus(Prognosis.SOON).minusNanos(1));
        this.immediateUntil = policy.window().nextOpenTime(terms.from()).plus(Duration.ofDays(1));
        this.copies = policy.protect().target()
                .map(target -> line(Bill.PROTECT, new Action.Tier(target, Duration.ZERO), target));
    }

    @Override
    public Replay.Residency onArrival(Cohort cohort, Replay.Move move) {
        LineItem line = move.rule().map(rule -> line(rule.name(), rule.then(), move.target())).or(() -> copies)
                .orElseThrow();
        BillableUnits lot = lot(cohort, line, move.packs());
        line.recordMove(lot, week(move.planned(), move.at()), cohort.expected());
        move.rule().ifPresent(rule -> countSoon(cohort, rule, move.planned()));
        if (move.packs() > 0) {
            line.recordTransfer(lot, move.from(), move.from().equals(LineItem.LOCAL) ? cohort.count() : move.reads());
        }
        boolean out = line.action instanceof Action.Tier;
        // A recall saves what was paid before the bill began. What another line has moved out leaves that line.
        if (out || move.from().equals(cohort.origin())) {
            line.recordArrival(lot, cohort.origin(), move.at());
        }
        return out
                ? (left, at) -> line.recordDeparture(lot.times(left.count() / lot.objects()), left.origin(), move.at(),
                        at)
                : (_, _) -> {};
    }

    @Override
    public void onExpiry(Cohort cohort, Rule rule, String place, Instant at) {
        LineItem line = line(rule.name(), rule.then(), place);
        line.recordMove(lot(cohort, line, 0), week(at, at), cohort.expected());
        countSoon(cohort, rule, at);
    }

    private void countSoon(Cohort cohort, Rule rule, Instant run) {
        if (run.isAfter(terms.from()) && !run.isAfter(soonUntil) && !cohort.expected()) {
            soon.merge(rule.name(), new Replay.Amount(cohort.count(), cohort.bytes()),
                    (one, other) -> new Replay.Amount(one.objects() + other.objects(), one.bytes() + other.bytes()));
        }
    }

    private long week(Instant planned, Instant at) {
        return planned.equals(terms.from()) && at.isBefore(immediateUntil)
                ? 0
                : Duration.between(terms.from(), at).toDays() / 7 + 1;
    }

    private BillableUnits lot(Cohort cohort, LineItem line, double packs) {
        boolean small = cohort.bytes() < packs * line.tariff.map(Tariff::smallBelow).orElse(0L);
        boolean smallAtHome = cohort.size() < terms.sourceTariff().map(Tariff::smallBelow).orElse(0L);
        return new BillableUnits(cohort.count(), cohort.bytes(), packs, small ? packs : 0, small ? cohort.bytes() : 0,
                cohort.parts(),
                smallAtHome ? cohort.count() : 0, smallAtHome ? cohort.bytes() : 0);
    }

    private LineItem line(String rule, Action action, String target) {
        return lines.computeIfAbsent(new RuleAndTarget(rule, target),
                _ -> new LineItem(action, target, terms, months, breakEvenSize(target)));
    }

    List<LineItem> of(Rule rule) {
        return lines.entrySet().stream().filter(line -> line.getKey().rule().equals(rule.name()))
                .map(Map.Entry::getValue).toList();
    }

    List<LineItem> nonEmptyItems() {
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
            RemoteLayout layout = terms.layout().forTarget(target);
            return LongStream.of(layout.packBytes(), layout.packBytes() / 4, layout.partsFrom(), breakEvenSize(target),
                    Optional.ofNullable(terms.targets().get(target)).map(Tariff::smallBelow).orElse(0L),
                    terms.sourceTariff().map(Tariff::smallBelow).orElse(0L));
        });
    }

    private boolean isProtectedIn(String target) {
        return policy.protect().target().filter(target::equals).isPresent();
    }

    /** Returns the smallest object size whose move pays back; 0 if the prices to compare are unknown. */
    private long breakEvenSize(String target) {
        Tariff there = terms.targets().get(target);
        return there == null || terms.sourceTariff().isEmpty() || isProtectedIn(target)
                ? 0
                : BreakEven.minSize(there, terms.sourceTariff().get(), terms.layout().forTarget(target),
                        paybackMonths())
                        .orElse(Long.MAX_VALUE);
    }

    /** The months within which a move has to pay: ten years, or until the objects are deleted. */
    private int paybackMonths() {
        return terms.until().map(until -> Math.clamp(Duration.between(terms.from(), until).toDays() / 30, 1,
                BreakEven.TEN_YEARS_IN_MONTHS)).orElse(BreakEven.TEN_YEARS_IN_MONTHS);
    }

    CostSummary sum(LineItem line) {
        return sum(line, 0);
    }

    /** Prices a line, with the lock renewals of {@code earlierPacks} that were in its target before the bill. */
    CostSummary sum(LineItem line, double earlierPacks) {
        if (line.action instanceof Action.Expire) {
            return CostSummary.of(Math.round(line.moved.objects()), Math.round(line.moved.bytes()), 0,
                    Optional.of(Duration.ZERO),
                    Money.ZERO, perMonth(_ -> Money.ZERO), List.of(), 0, 0);
        }
        boolean out = line.action instanceof Action.Tier;
        BillableUnits moved = line.moved;
        BillableUnits sent = line.sent;
        Optional<Tariff> tariff = line.tariff;
        double reads = line.fetched.entrySet().stream().filter(from -> !from.getKey().equals(LineItem.LOCAL))
                .mapToDouble(from -> from.getValue().reads()).sum();
        Money once = tariff.map(prices -> out
                ? line.fetched.entrySet().stream().map(from -> sourceReadCost(from.getKey(), from.getValue(), prices))
                        .reduce(prices.uploadCost(sent.remote(), sent.parts()), Money::plus)
                : prices.readCost(new StoredUsage(reads, moved.bytes(), 0, 0, List.of(0.0, 0.0)), 1))
                .orElse(Money.UNKNOWN);
        List<Money> months = perMonth(month -> out
                ? tariff.map(prices -> monthlyCost(line, prices, month)).orElse(Money.UNKNOWN)
                        .plus(lockRenewalCost(line, earlierPacks, month))
                : localCost(line.kept, month).orElse(Money.ZERO)
                        // A recall leaves the protecting copy in its target.
                        .minus(tariff
                                .map(prices -> isProtectedIn(line.target)
                                        ? Money.ZERO
                                        : monthlyCost(line, prices,
                                                month))
                                .orElse(
                                        Money.UNKNOWN)));
        // A protective copy saves nothing here, so it has no break-even.
        List<Money> staying = out && terms.sourceTariff().isPresent() && !copies.equals(Optional.of(line))
                ? perMonth(month -> baselineCost(line, month))
                : List.of();
        return CostSummary.of(Math.round(moved.objects()), Math.round(moved.bytes()),
                Math.round(
                        reads + (out ? (sent.remote() + sent.parts()) * Destination.members(line.target).size() : 0)),
                terms.bytesPerSecond() == 0
                        ? Optional.empty()
                        : Optional.of(Duration.ofSeconds(Math.round(sent.bytes() / terms.bytesPerSecond()))),
                once, months, staying, Math.round(line.unprofitable.objects()), Math.round(line.unprofitable.bytes()));
    }

    private Money lockRenewalCost(LineItem line, double earlierPacks, int month) {
        return isProtectedIn(line.target)
                ? new ProtectionCost(policy, terms).lockRenewalCost(earlierPacks + line.kept.average(month).objects(),
                        months.length(month))
                : Money.ZERO;
    }

    /** What it costs to read the objects where they are, and to send them to the target. */
    private Money sourceReadCost(String place, Traffic read, Tariff there) {
        boolean isHere = place.equals(LineItem.LOCAL);

        return (isHere ? terms.sourceTariff() : Optional.ofNullable(terms.targets().get(place)))
                .map(from -> from.isSameRegion(there)
                        ? from.inRegionReadCost(read.reads(), read.egress())
                        : from.readCost(new StoredUsage(read.reads(), read.egress(), 0, 0, List.of(0.0, 0.0)), 1))
                .orElse(isHere
                        ? Money.ZERO
                        : Money.UNKNOWN);
    }

    /** What a line's objects would cost in a month if the policy moved nothing. */
    private Money baselineCost(LineItem line, int month) {
        return line.baseline.entrySet().stream().map(place -> {
            if (place.getKey().equals(LineItem.LOCAL)) {
                return localCost(place.getValue(), month).orElseThrow();
            }
            StoredUsage stock = place.getValue().average(month);
            return Optional.ofNullable(terms.targets().get(place.getKey())).map(prices -> prices.storageCost(stock, 0,
                    months.length(month)).plus(prices.readCost(stock, terms.readShare()))).orElse(Money.UNKNOWN);
        }).reduce(Money.ZERO, Money::plus);
    }

    /** What a line's objects cost in a month where they are now, or come back to. */
    private Optional<Money> localCost(Occupancy kept, int month) {
        StoredUsage stock = kept.averageAtSource(month);
        return terms.sourceTariff().map(here -> here.storageCost(stock, 0, months.length(month))
                .plus(here.readCost(stock, terms
                        .readShare())));
    }

    private static List<Money> perMonth(IntFunction<Money> month) {
        return IntStream.range(0, BillingYear.COUNT).mapToObj(month).toList();
    }

    /**
     * A rule's part of what its target costs in a month. All rules share the steps of the price and the free gigabytes,
     * by the bytes that they have there.
     */
    private Money monthlyCost(LineItem line, Tariff prices, int month) {
        StoredUsage mine = line.paid.average(month);
        Occupancy all = new Occupancy();
        lines.values().stream().filter(other -> other.target.equals(line.target)
                && other.action.getClass().equals(line.action.getClass())).forEach(other -> all.merge(other.paid));
        StoredUsage whole = all.average(month);
        double billed = prices.billedBytes(whole);
        if (billed <= 0) {
            return Money.ZERO;
        }
        long there = terms.existingBytesIn(line.target);
        // A recall saves the bytes in the last, cheapest price tier.
        double already = line.action instanceof Action.Tier ? there : Math.max(0, there - whole.bytes());
        return prices.storageCost(whole, already, months.length(month)).plus(prices.readCost(whole, terms.readShare()))
                .times(prices.billedBytes(mine) / billed);
    }

    List<WeeklyMoves> weeks(Rule rule, LineItem line) {
        return IntStream.rangeClosed(0, LineItem.WEEKS).filter(week -> line.weeks[week].plus(line.expected[week])
                .objects() > 0).mapToObj(
                        week -> new WeeklyMoves(policy.name(), rule.name(), rule.then(), line.target, week,
                                Math.round(line.weeks[week].objects()), Math.round(line.weeks[week].bytes()),
                                Math.round(line.expected[week].bytes())))
                .toList();
    }
}
