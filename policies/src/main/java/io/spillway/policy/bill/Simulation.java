package io.spillway.policy.bill;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.policy.Policy;
import io.spillway.policy.Rule;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.bill.Bill.RuleBill;
import io.spillway.policy.bill.Bill.Sum;
import io.spillway.policy.bill.Bill.Week;
import io.spillway.policy.bill.Line.Way;
import io.spillway.policy.bill.Terms.Growth;
import io.spillway.policy.due.Moves;
import io.spillway.policy.due.Outlook;
import io.spillway.policy.due.Outlook.Due;
import io.spillway.policy.due.Outlooks;
import io.spillway.policy.due.Outlooks.Alike;
import io.spillway.policy.evaluation.RuleNotices;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.price.Money;
import io.spillway.policy.price.Tariff;
import io.spillway.policy.price.Tariff.Stock;
import org.jspecify.annotations.Nullable;

/**
 * Lets a policy decide over objects for twelve months, and adds up what it does. For one thread; the parts of several threads
 * are joined in one bill.
 *
 * <p>An object moves out, and from target to target, as the rules say; or home, if it is out when the bill begins and a rule
 * recalls it. Nobody knows who will read it meanwhile, which may keep an idle rule from moving it.
 */
public final class Simulation {
    static final int DAYS_LATELY = 28;
    private static final double WEEKS_IN_YEAR = 365 / 7.0;
    /** Groups of which later objects are expected. Only a policy with very many conditions has more, and those are left out. */
    private static final int MOST_GROUPS = 10_000;

    private final Policy policy;
    private final Terms terms;
    private final Months months;
    private final Outlooks outlooks;
    /** Whether an object may move more than once. */
    private final boolean several;
    private final Map<Where, Line> lines = new LinkedHashMap<>();
    private Where latest = new Where("", "");
    private @Nullable Line latestLine;
    /** What objects to come are like, by the week in which these were written. */
    private final List<IdentityHashMap<Alike, Lot>> examples = Stream.generate(IdentityHashMap<Alike, Lot>::new)
            .limit(Arrivals.WEEKS).toList();
    /** The targets that objects of the groups go to when they are written anew. */
    private final IdentityHashMap<Alike, String> destinations = new IdentityHashMap<>();
    private final Arrivals arrivals;
    private final RuleNotices notices;
    private final boolean expires;
    /** What is protected in its target already. */
    private Lot alreadyCopied = Lot.NONE;
    /** The copies that protection makes; empty without a target for them. */
    private final Optional<Line> copies;
    private double objects;
    private double bytes;

    private record Where(String rule, String target) {}

    public Simulation(Policy policy, Terms terms) {
        this.policy = policy;
        this.terms = terms;
        this.months = new Months(terms.from());
        this.arrivals = new Arrivals(terms.from());
        this.notices = new RuleNotices(policy, terms.from());
        this.expires = policy.rules().stream().anyMatch(rule -> rule.then() instanceof Action.Expire);
        this.outlooks = new Outlooks(policy);
        this.copies = policy.protect().target().map(target -> lines.computeIfAbsent(new Where(Bill.PROTECT, target),
                _ -> new Line(new Action.Tier(target, Duration.ZERO), target, terms, months, 0, false)));
        this.several = policy.rules().stream().map(Rule::then).filter(Action.Tier.class::isInstance).map(
                action -> ((Action.Tier) action).target()).distinct().count() > 1
                || expires;
    }

    /** Counts one object. */
    public void add(Facts facts, Optional<String> target, Optional<Instant> stays) {
        add(facts, target, stays, 1);
    }

    /**
     * Counts objects of which one is known.
     *
     * @param facts with size and creation
     * @param target that holds its bytes, if one does
     * @param stays until when rules leave it here, because somebody recalled it
     * @param weight how many objects it stands for
     */
    public void add(Facts facts, Optional<String> target, Optional<Instant> stays, double weight) {
        long size = facts.sizeKnown().orElseThrow();
        objects += weight;
        bytes += size * weight;
        Alike alike = outlooks.of(facts);
        if (size > 0) {
            follow((instant, moves) -> alike.nextDue(facts, instant, moves), target.orElse(Line.HERE),
                    later(target.isPresent() ? Instant.MIN : stays.orElse(Instant.MIN)),
                    to -> lot(size, to).times(weight), false);
        } else if (expires) {
            // An empty object or a delete marker never moves, but rules delete it.
            Outlook.of(policy, facts).nextDue(later(stays.orElse(Instant.MIN)), Action.Expire.class::isInstance)
                    .filter(due -> due.at().isBefore(months.end()))
                    .ifPresent(due -> line(due, Line.HERE).expire(lot(0, Line.HERE).times(weight), later(due.at()),
                            false));
        }
        notices.add(facts, weight);
        if (size > 0 && facts.place().isCurrent()) {
            int week = arrivals.week(facts.createdKnown().orElseThrow());
            arrivals.add(week, size * weight);
            switch (terms.growth()) {
                case Growth.Monthly _ -> example(0, alike, size, weight);
                case Growth.AsLately _ when week < Arrivals.WEEKS -> example(week, alike, size, weight);
                case Growth.AsLately _,Growth.None _ -> {
                }
            }
        }
    }

    private void example(int week, Alike alike, long size, double weight) {
        if (examples.get(week).size() < MOST_GROUPS || examples.get(week).containsKey(alike)) {
            examples.get(week).merge(alike, lot(size, alike).times(weight), Lot::plus);
        }
    }

    /** Whether a rule matches objects by the time since they were written. */
    public boolean dependsOnAge() {
        return notices.dependsOnAge();
    }

    /** Answers what is due next of what moves an object. */
    private interface Next {
        Optional<Due> from(Instant instant, Moves moves);
    }

    /** Counts each move of an object until the bill ends, and how long it stays where that takes it. */
    private void follow(Next next, String origin, Instant begin, Function<String, Lot> lots, boolean expected) {
        copies.ifPresent(line -> protect(line, next, origin, begin, lots.apply(line.target), expected));
        String place = origin;
        Instant since = begin;
        Optional<Due> due = next.from(since, moves(place));
        while (due.isPresent()) {
            Instant at = due.get().at().isAfter(since) ? due.get().at() : since;
            if (!at.isBefore(months.end())) {
                return;
            }
            if (due.get().then() instanceof Action.Recall) {
                if (since.equals(begin)) {
                    line(due.get(), place).add(lots.apply(place), at, Way.FROM_HERE);
                }
                return;
            }
            if (due.get().then() instanceof Action.Expire) {
                // It costs nothing, and ends what the object costs where it is.
                line(due.get(), place).expire(lots.apply(place), at, expected);
                return;
            }
            String to = target(due.get());
            Line line = line(due.get(), to);
            Lot lot = lots.apply(to);
            Way way = place.equals(Line.HERE) ? Way.FROM_HERE : new Way(place, origin);
            if (expected) {
                line.expect(lot, at, way);
            } else {
                line.add(lot, at, way);
            }
            due = several ? next.from(at, moves(to)) : Optional.empty();
            due.filter(on -> !(on.then() instanceof Action.Recall)).ifPresent(on -> line.leave(lot, at, on.at(), way));
            place = to;
            since = at;
        }
    }

    /** Counts an object's copy until a rule moves it to another target, or until its history ends after a rule deleted it. */
    private void protect(Line line, Next next, String origin, Instant begin, Lot lot, boolean expected) {
        if (!origin.equals(Line.HERE)) {
            alreadyCopied = origin.equals(line.target) ? alreadyCopied.plus(lot) : alreadyCopied;
            return;
        }
        Instant copied = expected ? begin : terms.from();
        if (expected) {
            line.expect(lot, copied, Way.FROM_HERE);
        } else {
            line.add(lot, copied, Way.FROM_HERE);
        }
        next.from(begin, Moves.FROM_HERE)
                .flatMap(due -> target(due).equals(line.target)
                        ? next.from(later(due.at()), moves(line.target))
                        : Optional.of(due))
                .filter(due -> due.at().isBefore(months.end()) && !(due.then() instanceof Action.Recall))
                .ifPresent(due -> line.leave(lot, copied, (due.at().isAfter(begin) ? due.at() : begin)
                        .plus(due.then() instanceof Action.Expire ? policy.protect().history() : Duration.ZERO),
                        Way.FROM_HERE));
    }

    private static Moves moves(String place) {
        return place.equals(Line.HERE) ? Moves.FROM_HERE : new Moves(Optional.of(place));
    }

    private Instant later(Instant instant) {
        return instant.isAfter(terms.from()) ? instant : terms.from();
    }

    private static String target(Due due) {
        return due.then() instanceof Action.Tier tier ? tier.target() : "";
    }

    private Line line(Due due, String target) {
        // Most objects go where the one before went.
        if (!due.rule().equals(latest.rule()) || !target.equals(latest.target())) {
            latest = new Where(due.rule(), target);
            latestLine = lines.computeIfAbsent(latest, _ -> new Line(due.then(), target, terms, months,
                    usefulFrom(target), due.then() instanceof Action.Tier && isProtectedIn(target)));
        }
        return Objects.requireNonNull(latestLine);
    }

    private boolean isProtectedIn(String target) {
        return policy.protect().target().filter(target::equals).isPresent();
    }

    /** Without a price for staying, every move may be of use. */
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

    private Lot lot(long size, String target) {
        Tariff tariff = terms.targets().get(target);
        return Lot.of(size, terms.layout().in(target), tariff == null ? 0 : tariff.smallBelow(),
                terms.here().map(Tariff::smallBelow).orElse(0L));
    }

    /** As the target will see it that such an object goes to when it is written anew. */
    private Lot lot(long size, Alike alike) {
        return lot(size, destinations.computeIfAbsent(alike, _ -> alike.written(terms.from())
                .nextDue(terms.from(), Moves.FROM_HERE).map(Simulation::target).orElse("")));
    }

    /** Adds up what was counted, and lets objects like the examples be written each week. */
    private void settle(Arrivals all) {
        lines.values().forEach(Line::settle);
        IdentityHashMap<Alike, Lot> coming = new IdentityHashMap<>();
        IntStream.range(0, Arrivals.WEEKS)
                .filter(week -> !(terms.growth() instanceof Growth.AsLately) || all.isTrend(week))
                .forEach(week -> examples.get(week).forEach((alike, lot) -> coming.merge(alike, lot, Lot::plus)));
        for (int week = 0; week < WEEKS_IN_YEAR && !coming.isEmpty(); week++) {
            // In the middle of each week, as if they came all through it.
            Instant written = terms.from().plus(Duration.ofHours(168L * week + 84));
            double factor = factor(week, all);
            coming.forEach((alike, lot) -> follow(alike.written(written)::nextDue, Line.HERE, written,
                    _ -> lot.times(factor), true));
        }
        lines.values().forEach(Line::settle);
        examples.forEach(Map::clear);
    }

    private double factor(int week, Arrivals all) {
        return switch (terms.growth()) {
            case Growth.None _ -> 0;
            case Growth.Monthly(double share) -> Math.pow(1 + share, (week + 1) * 12 / WEEKS_IN_YEAR)
                    - Math.pow(1 + share, week * 12 / WEEKS_IN_YEAR);
            case Growth.AsLately _ -> 1.0 / all.trendWeeks();
        };
    }

    /** The bill over everything that was added to any of the parts, which are of no use afterwards. */
    public static Bill bill(List<Simulation> parts) {
        Simulation whole = parts.getFirst();
        parts.subList(1, parts.size()).forEach(part -> whole.arrivals.join(part.arrivals));
        parts.forEach(part -> part.settle(whole.arrivals));
        for (Simulation part : parts.subList(1, parts.size())) {
            whole.objects += part.objects;
            whole.bytes += part.bytes;
            whole.notices.join(part.notices);
            part.lines.forEach((where, line) -> whole.lines.computeIfAbsent(where,
                    _ -> new Line(line.action, line.target, whole.terms, whole.months, 0, line.copied)).join(line));
            whole.alreadyCopied = whole.alreadyCopied.plus(part.alreadyCopied);
        }
        return whole.bill();
    }

    private Bill bill() {
        List<RuleBill> rules = new ArrayList<>();
        List<Week> weeks = new ArrayList<>();
        List<String> warnings = new ArrayList<>(
                policy.budget().note().filter(_ -> lines.size() > copies.stream().count()).stream().toList());
        Optional<Sum> copying = copies.map(this::sum);
        copies.ifPresent(line -> rules.add(new RuleBill(policy.name(), Bill.PROTECT, line.action, line.target,
                tariff(line), copying.orElseThrow())));
        for (Rule rule : policy.rules()) {
            if (rule.then() instanceof Action.Store(String storagePolicy)) {
                warnings.add("rule \"" + rule.name() + "\" is not in the estimate: it moves objects to storage policy "
                        + storagePolicy + ", on the disks here, and no provider is paid for that");
            }
            lines.forEach((where, line) -> {
                if (where.rule().equals(rule.name()) && line.moved.objects() > 0) {
                    Sum sum = sum(line);
                    rules.add(new RuleBill(policy.name(), rule.name(), rule.then(), line.target, tariff(line), sum));
                    weeks.addAll(weeks(rule, line));
                    if (!(line.action instanceof Action.Expire) && line.sent().objects() > 0) {
                        warnings.addAll(new Traps(rule.name(), line, terms, months, sum).found());
                    }
                }
            });
        }
        Set<String> acting = rules.stream().map(RuleBill::rule).collect(Collectors.toSet());
        warnings.addAll(notices.found(acting));
        if (terms.growth() instanceof Growth.AsLately && arrivals.trendWeeks() < Arrivals.WEEKS) {
            warnings.add(
                    "data that came in bulk in the last 28 days is not taken as a trend; a trend needs three like weeks");
        }
        policy.rules().stream().filter(rule -> !acting.contains(rule.name()))
                .forEach(rule -> idle(rule).ifPresent(warnings::add));
        return Bill.of(Math.round(objects), Math.round(bytes), arrivals.trend(), rules, weeks, warnings,
                new ProtectionCost(policy, terms).notes(copying, alreadyCopied));
    }

    /** Why a rule has no line in the bill, where no other warning says so. */
    private Optional<String> idle(Rule rule) {
        if (rule.pressure() != null) {
            return Optional.of("rule \"" + rule.name()
                    + "\" is not in the estimate: it acts only when the disks fill up");
        }
        return rule.isHold() || rule.retains() || rule.then() instanceof Action.Store || !notices.matches(rule.name())
                ? Optional.empty()
                : Optional.of("rule \"" + rule.name() + "\" does nothing within a year: the objects that it matches are"
                        + " in place already, or another rule decides over them");
    }

    private Optional<Tariff> tariff(Line line) {
        return Optional.ofNullable(terms.targets().get(line.target));
    }

    private Sum sum(Line line) {
        if (line.action instanceof Action.Expire) {
            return Sum.of(Math.round(line.moved.objects()), Math.round(line.moved.bytes()), 0,
                    Optional.of(Duration.ZERO),
                    Money.ZERO, each(_ -> Money.ZERO), List.of(), 0, 0);
        }
        boolean out = line.action instanceof Action.Tier;
        Lot moved = line.moved;
        Lot sent = line.sent();
        Optional<Tariff> tariff = tariff(line);
        Money once = tariff.map(prices -> out
                ? line.fetched.entrySet().stream().map(from -> leaving(from.getKey(), from.getValue(), prices))
                        .reduce(prices.uploads(sent.remote(), sent.parts()), Money::plus)
                : prices.reading(new Stock(moved.objects(), moved.bytes(), 0, 0, List.of(0.0, 0.0)), 1))
                .orElse(Money.UNKNOWN);
        List<Money> months = each(month -> out
                ? tariff.map(prices -> month(line, prices, month)).orElse(Money.UNKNOWN)
                : here(line.kept, month).orElse(Money.ZERO)
                        .minus(tariff.map(prices -> month(line, prices, month)).orElse(
                                Money.UNKNOWN)));
        // A protective copy saves nothing here, so it has no break-even.
        List<Money> staying = out && terms.here().isPresent() && !copies.equals(Optional.of(line))
                ? each(month -> staying(line, month))
                : List.of();
        return Sum.of(Math.round(moved.objects()), Math.round(moved.bytes()),
                Math.round(out ? (sent.remote() + sent.parts()) * copies(line.target) : moved.objects()),
                terms.bytesPerSecond() == 0
                        ? Optional.empty()
                        : Optional.of(Duration.ofSeconds(Math.round(sent.bytes() / terms.bytesPerSecond()))),
                once, months, staying, Math.round(line.useless.objects()), Math.round(line.useless.bytes()));
    }

    /** Both targets of a pair get every object. */
    static int copies(String target) {
        return target.split("\\+", -1).length;
    }

    /** What it costs to read the objects where they are, and to send them to the target. */
    private Money leaving(String place, Lot moved, Tariff there) {
        boolean isHere = place.equals(Line.HERE);
        double objects = isHere ? moved.objects() : moved.remote();
        return (isHere ? terms.here() : Optional.ofNullable(terms.targets().get(place)))
                .map(from -> from.isBeside(there)
                        ? from.fetching(objects, moved.bytes())
                        : from.reading(new Stock(objects, moved.bytes(), 0, 0, List.of(0.0, 0.0)), 1))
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
        // What comes back saves the cheapest bytes, which are the last ones.
        double already = line.action instanceof Action.Tier ? there : Math.max(0, there - whole.bytes());
        return prices.storage(whole, already, months.length(month)).plus(prices.reading(whole, terms.readShare()))
                .times(prices.billed(mine) / billed);
    }

    private List<Week> weeks(Rule rule, Line line) {
        return IntStream.rangeClosed(0, Line.WEEKS).filter(week -> line.weeks[week].plus(line.expected[week])
                .objects() > 0).mapToObj(
                        week -> new Week(policy.name(), rule.name(), rule.then(), line.target, week,
                                Math.round(line.weeks[week].objects()), Math.round(line.weeks[week].bytes()),
                                Math.round(line.expected[week].bytes())))
                .toList();
    }
}
