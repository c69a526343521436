package io.spillway.policy.bill;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.spillway.policy.Policy;
import io.spillway.policy.Rule;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.bill.Bill.RuleBill;
import io.spillway.policy.bill.Bill.Sum;
import io.spillway.policy.bill.Bill.Week;
import io.spillway.policy.bill.Terms.Growth;
import io.spillway.policy.due.Outlooks;
import io.spillway.policy.due.Outlooks.Alike;
import io.spillway.policy.evaluation.RuleNotices;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.forecast.Cohorts;
import io.spillway.policy.forecast.Replay;
import io.spillway.policy.forecast.Ticks;
import io.spillway.policy.forecast.Version;

/**
 * Collects a policy's objects, replays twelve months of its runs over them, and makes the bill. For one thread; the parts of several
 * threads are joined in one bill.
 */
public final class Simulation {
    static final int DAYS_LATELY = 28;
    private static final double WEEKS_IN_YEAR = 365 / 7.0;
    /**
     * Limits the groups that model future objects. Only a policy with very many conditions has more, and those are
     * ignored.
     */
    private static final int MOST_GROUPS = 10_000;

    private final Policy policy;
    private final Terms terms;
    private final Months months;
    private final Outlooks outlooks;
    private final Lines lines;
    private final Cohorts cohorts;
    /** Samples that model future objects, by the week in which the samples were written. */
    private final List<Map<Group, Example>> examples = Stream.<Map<Group, Example>>generate(LinkedHashMap::new)
            .limit(Arrivals.WEEKS).toList();
    private final Arrivals arrivals;
    private final RuleNotices notices;
    /** Counts the data that already has a protection copy in its target. */
    private Lot alreadyCopied = Lot.NONE;
    private boolean versioningKnown = true;
    private double objects;
    private double bytes;

    private record Group(Alike alike, int sizeClass, boolean versioned) {}

    private record Example(Version version, Lot lot) {
        Example plus(Example other) {
            return new Example(version, lot.plus(other.lot));
        }
    }

    public Simulation(Policy policy, Terms terms) {
        this.policy = policy;
        this.terms = terms;
        this.months = new Months(terms.from());
        this.arrivals = new Arrivals(terms.from());
        this.notices = new RuleNotices(policy, terms.from());
        this.outlooks = new Outlooks(policy);
        this.lines = new Lines(policy, terms, months);
        this.cohorts = new Cohorts(policy, terms.conditions(), new Ticks(policy, terms.from(), terms.end()),
                LongStream.concat(lines.thresholds(), Comparison.thresholds(terms)));
    }

    /** Counts one object. */
    public void add(Facts facts, Optional<String> target, Optional<Instant> stays) {
        add(facts, target, stays, 1);
    }

    /**
     * Adds a sample that represents several objects.
     *
     * @param facts must include size and creation time
     * @param target the target that holds its data, if any
     * @param stays until when a recall pins it locally
     * @param weight the number of objects that it represents
     */
    public void add(Facts facts, Optional<String> target, Optional<Instant> stays, double weight) {
        versioningUnknown();
        add(new Version(facts, target, false, stays.orElse(Instant.MIN), Instant.MIN, false), weight);
    }

    /** Adds {@code weight} versions like this one. */
    public void add(Version version, double weight) {
        Facts facts = version.facts();
        long size = version.size();
        objects += weight;
        bytes += size * weight;
        Alike alike = outlooks.of(facts);
        cohorts.add(version, alike, weight, size * weight, terms.layout().parts(size) * weight, /* expected= */ false);
        notices.add(facts, weight);
        if (version.target().isPresent() && version.target().equals(policy.protect().target())) {
            alreadyCopied = alreadyCopied
                    .plus(Lot.of(size, terms.layout().in(version.target().get()), 0, 0).times(weight));
        }
        if (size > 0 && facts.place().isCurrent()) {
            int week = arrivals.week(facts.createdKnown().orElseThrow());
            arrivals.add(week, size * weight);
            switch (terms.growth()) {
                case Growth.Monthly _ -> example(0, alike, version, weight);
                case Growth.AsLately _ when week < Arrivals.WEEKS -> example(week, alike, version, weight);
                case Growth.AsLately _,Growth.None _ -> {
                }
            }
        }
    }

    /** Comes before the noncurrent versions of each key, with its current version if it has one. */
    public void beginKey(Optional<Version> current) {
        cohorts.beginKey(current, outlooks);
    }

    /** Notes that an expiry may or may not leave old versions of some objects. */
    public void versioningUnknown() {
        versioningKnown = false;
    }

    private void example(int week, Alike alike, Version version, double weight) {
        Group group = new Group(alike, cohorts.sizeClass(version.size()), version.versioned());
        if (examples.get(week).size() < MOST_GROUPS || examples.get(week).containsKey(group)) {
            examples.get(week).merge(group,
                    new Example(version, Lot.of(version.size(), terms.layout(), 0, 0).times(weight)), Example::plus);
        }
    }

    /** Whether a rule matches objects by the time since they were written. */
    public boolean dependsOnAge() {
        return notices.dependsOnAge();
    }

    /** Adds each week's projected new objects, modelled on the samples. */
    private void grow(Arrivals all) {
        Map<Group, Example> coming = new LinkedHashMap<>();
        IntStream.range(0, Arrivals.WEEKS)
                .filter(week -> !(terms.growth() instanceof Growth.AsLately) || all.isTrend(week))
                .forEach(week -> examples.get(week)
                        .forEach((group, example) -> coming.merge(group, example, Example::plus)));

        for (int week = 0; week < WEEKS_IN_YEAR && !coming.isEmpty(); week++) {
            // Writing in mid-week approximates writes spread over the week.
            Instant written = terms.from().plus(Duration.ofHours(168L * week + 84));
            double factor = factor(week, all);
            coming.forEach((group, example) -> cohorts.add(example.version.writtenAt(written), group.alike,
                    example.lot.objects() * factor, example.lot.bytes() * factor, example.lot.parts() * factor,
                    /* expected= */ true));
        }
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
        parts.forEach(part -> part.grow(whole.arrivals));
        for (Simulation part : parts.subList(1, parts.size())) {
            whole.objects += part.objects;
            whole.bytes += part.bytes;
            whole.notices.join(part.notices);
            whole.cohorts.join(part.cohorts);
            whole.versioningKnown &= part.versioningKnown;
            whole.alreadyCopied = whole.alreadyCopied.plus(part.alreadyCopied);
        }
        return whole.bill();
    }

    private Bill bill() {
        var comparison = new Comparison(policy, terms, months, lines);
        Replay.Result result = new Replay(policy, terms.conditions(), cohorts, terms::destination, comparison).play();
        List<RuleBill> rules = new ArrayList<>();
        List<Week> weeks = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        Optional<Sum> copying = lines.copies.map(line -> lines.sum(line, alreadyCopied.remote()));
        lines.copies.ifPresent(line -> rules.add(new RuleBill(policy.name(), Bill.PROTECT, line.action, line.target,
                line.tariff, copying.orElseThrow())));
        for (Rule rule : policy.rules()) {
            if (rule.then() instanceof Action.Store(String storagePolicy)) {
                warnings.add("rule \"" + rule.name() + "\" is not in the estimate: it moves objects to storage policy "
                        + storagePolicy + ", on the disks here, and no provider is paid for that");
            }
            for (Line line : lines.of(rule)) {
                Sum sum = lines.sum(line);
                rules.add(new RuleBill(policy.name(), rule.name(), rule.then(), line.target, line.tariff, sum));
                weeks.addAll(lines.weeks(rule, line));
                if (line.sent.objects() > 0) {
                    warnings.addAll(new Traps(rule.name(), line, terms, months, sum).found());
                }
            }
        }
        Set<String> acting = rules.stream().map(RuleBill::rule).collect(Collectors.toSet());
        warnings.addAll(notices.found(acting));
        if (terms.growth() instanceof Growth.AsLately && arrivals.trendWeeks() < Arrivals.WEEKS) {
            warnings.add(
                    "data that came in bulk in the last 28 days is not taken as a trend; a trend needs three like weeks");
        }
        policy.rules().stream().filter(
                rule -> !acting.contains(rule.name()) && !result.budgetBinds() && result.locked().objects() == 0)
                .forEach(rule -> idle(rule).ifPresent(warnings::add));
        return Bill.of(Math.round(objects), Math.round(bytes), arrivals.trend(), rules, weeks, warnings,
                new ProtectionCost(policy, terms).notes(copying, alreadyCopied),
                new Prognosis(result.finish(), lines.soon(),
                        new Caveats(policy, terms, result, lines.acting(), versioningKnown).found(),
                        new UpkeepCost(terms, months, result.traffic(), lines.acting()).bills(), comparison.offers(),
                        Optional.of(result.traffic())));
    }

    /** Why a rule has no line in the bill, where no other warning says so. */
    private Optional<String> idle(Rule rule) {
        return rule.isHold() || rule.retains() || rule.then() instanceof Action.Store || !notices.matches(rule.name())
                ? Optional.empty()
                : Optional.of("rule \"" + rule.name() + "\" does nothing within a year: the objects that it matches are"
                        + " in place already, or another rule decides over them");
    }

}
