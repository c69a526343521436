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
import io.spillway.policy.bill.Bill.CostSummary;
import io.spillway.policy.bill.Bill.RuleBill;
import io.spillway.policy.bill.Bill.WeeklyMoves;
import io.spillway.policy.bill.BillingTerms.Growth;
import io.spillway.policy.due.OutlookCache;
import io.spillway.policy.due.OutlookCache.ObjectGroup;
import io.spillway.policy.evaluation.RuleNotices;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.forecast.Cohorts;
import io.spillway.policy.forecast.Replay;
import io.spillway.policy.forecast.Ticks;
import io.spillway.policy.forecast.Version;

/**
 * Collects a policy's objects, replays twelve months of its runs over them, and makes the bill. For one thread; the
 * parts of several threads are joined in one bill.
 */
public final class Simulation {
    static final int TREND_DAYS = 28;
    private static final double WEEKS_IN_YEAR = 365 / 7.0;
    /**
     * Limits the groups that model future objects. Only a policy with very many conditions has more, and those are
     * ignored.
     */
    private static final int MAX_GROUPS = 10_000;

    private final Policy policy;
    private final BillingTerms terms;
    private final BillingYear months;
    private final OutlookCache outlooks;
    private final LineItems lines;
    private final Cohorts cohorts;
    /** Samples that model future objects, by the week in which the samples were written. */
    private final List<Map<Group, Example>> examples = Stream.<Map<Group, Example>>generate(LinkedHashMap::new)
            .limit(IngestHistory.WEEKS).toList();
    private final IngestHistory arrivals;
    private final RuleNotices notices;
    /** Counts the data that already has a protection copy in its target. */
    private BillableUnits alreadyCopied = BillableUnits.NONE;
    private boolean versioningKnown = true;
    private double objects;
    private double bytes;

    private record Group(ObjectGroup alike, int sizeClass, boolean versioned) {}

    private record Example(Version version, BillableUnits lot) {
        Example plus(Example other) {
            return new Example(version, lot.plus(other.lot));
        }
    }

    public Simulation(Policy policy, BillingTerms terms) {
        this.policy = policy;
        this.terms = terms;
        this.months = new BillingYear(terms.from());
        this.arrivals = new IngestHistory(terms.from());
        this.notices = new RuleNotices(policy, terms.from());
        this.outlooks = new OutlookCache(policy);
        this.lines = new LineItems(policy, terms, months);
        this.cohorts = new Cohorts(policy, terms.conditions(), new Ticks(policy, terms.from(), terms.end()),
                LongStream.concat(lines.thresholds(), ProviderComparison.thresholds(terms)));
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
        markVersioningUnknown();
        add(new Version(facts, target, false, stays.orElse(Instant.MIN), Instant.MIN, false), weight);
    }

    /** Adds {@code weight} versions like this one. */
    public void add(Version version, double weight) {
        Facts facts = version.facts();
        long size = version.size();
        objects += weight;
        bytes += size * weight;
        ObjectGroup alike = outlooks.of(facts);
        cohorts.add(version, alike, weight, size * weight, terms.layout().parts(size) * weight, /* expected= */ false);
        notices.add(facts, weight);
        if (version.target().isPresent() && version.target().equals(policy.protect().target())) {
            alreadyCopied = alreadyCopied
                    .plus(BillableUnits.of(size, terms.layout().forTarget(version.target().get()), 0, 0).times(weight));
        }
        if (size > 0 && facts.place().isCurrent()) {
            int week = arrivals.week(facts.createdKnown().orElseThrow());
            arrivals.add(week, size * weight);
            switch (terms.growth()) {
                case Growth.Monthly _ -> addExample(0, alike, version, weight);
                case Growth.RecentTrend _ when week < IngestHistory.WEEKS -> addExample(week, alike, version, weight);
                case Growth.RecentTrend _,Growth.None _ -> {
                }
            }
        }
    }

    /** Comes before the noncurrent versions of each key, with its current version if it has one. */
    public void beginKey(Optional<Version> current) {
        cohorts.beginKey(current, outlooks);
    }

    /** Notes that an expiry may or may not leave old versions of some objects. */
    public void markVersioningUnknown() {
        versioningKnown = false;
    }

    private void addExample(int week, ObjectGroup alike, Version version, double weight) {
        Group group = new Group(alike, cohorts.sizeClass(version.size()), version.versioned());
        if (examples.get(week).size() < MAX_GROUPS || examples.get(week).containsKey(group)) {
            examples.get(week).merge(group,
                    new Example(version, BillableUnits.of(version.size(), terms.layout(), 0, 0).times(weight)),
                    Example::plus);
        }
    }

    /** Whether a rule matches objects by the time since they were written. */
    public boolean dependsOnAge() {
        return notices.dependsOnAge();
    }

    /** Adds each week's projected new objects, modelled on the samples. */
    private void addProjectedGrowth(IngestHistory all) {
        Map<Group, Example> coming = new LinkedHashMap<>();
        IntStream.range(0, IngestHistory.WEEKS)
                .filter(week -> !(terms.growth() instanceof Growth.RecentTrend) || all.isTrend(week))
                .forEach(week -> examples.get(week)
                        .forEach((group, example) -> coming.merge(group, example, Example::plus)));

        for (int week = 0; week < WEEKS_IN_YEAR && !coming.isEmpty(); week++) {
            // Writing in mid-week approximates writes spread over the week.
            Instant written = terms.from().plus(Duration.ofHours(168L * week + 84));
            double factor = growthFactor(week, all);
            coming.forEach((group, example) -> cohorts.add(example.version.writtenAt(written), group.alike,
                    example.lot.objects() * factor, example.lot.bytes() * factor, example.lot.parts() * factor,
                    /* expected= */ true));
        }
    }

    private double growthFactor(int week, IngestHistory all) {
        return switch (terms.growth()) {
            case Growth.None _ -> 0;
            case Growth.Monthly(double share) -> Math.pow(1 + share, (week + 1) * 12 / WEEKS_IN_YEAR)
                    - Math.pow(1 + share, week * 12 / WEEKS_IN_YEAR);
            case Growth.RecentTrend _ -> 1.0 / all.trendWeeks();
        };
    }

    /** The bill over everything that was added to any of the parts, which are of no use afterwards. */
    public static Bill bill(List<Simulation> parts) {
        Simulation whole = parts.getFirst();
        parts.subList(1, parts.size()).forEach(part -> whole.arrivals.merge(part.arrivals));
        parts.forEach(part -> part.addProjectedGrowth(whole.arrivals));
        for (Simulation part : parts.subList(1, parts.size())) {
            whole.objects += part.objects;
            whole.bytes += part.bytes;
            whole.notices.merge(part.notices);
            whole.cohorts.join(part.cohorts);
            whole.versioningKnown &= part.versioningKnown;
            whole.alreadyCopied = whole.alreadyCopied.plus(part.alreadyCopied);
        }
        return whole.bill();
    }

    private Bill bill() {
        var comparison = new ProviderComparison(policy, terms, months, lines);
        Replay.Result result = new Replay(policy, terms.conditions(), cohorts, terms::destination, comparison).play();
        List<RuleBill> rules = new ArrayList<>();
        List<WeeklyMoves> weeks = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        Optional<CostSummary> copying = lines.copies.map(line -> lines.sum(line, alreadyCopied.remote()));
        lines.copies.ifPresent(line -> rules.add(new RuleBill(policy.name(), Bill.PROTECT, line.action, line.target,
                line.tariff, copying.orElseThrow())));
        for (Rule rule : policy.rules()) {
            if (rule.then() instanceof Action.Store(String storagePolicy)) {
                warnings.add("rule \"" + rule.name() + "\" is not in the estimate: it moves objects to storage policy "
                        + storagePolicy + ", on the disks here, and no provider is paid for that");
            }
            for (LineItem line : lines.of(rule)) {
                CostSummary sum = lines.sum(line);
                rules.add(new RuleBill(policy.name(), rule.name(), rule.then(), line.target, line.tariff, sum));
                weeks.addAll(lines.weeks(rule, line));
                if (line.sent.objects() > 0) {
                    warnings.addAll(new CostWarnings(rule.name(), line, terms, months, sum).collect());
                }
            }
        }
        Set<String> acting = rules.stream().map(RuleBill::rule).collect(Collectors.toSet());
        warnings.addAll(notices.collect(acting));
        if (terms.growth() instanceof Growth.RecentTrend && arrivals.trendWeeks() < IngestHistory.WEEKS) {
            warnings.add(
                    "data that came in bulk in the last 28 days is not taken as a trend; a trend needs"
                            + " three like weeks");
        }
        policy.rules().stream().filter(
                rule -> !acting.contains(rule.name()) && !result.budgetBinds() && result.locked().objects() == 0)
                .forEach(rule -> idleRuleWarning(rule).ifPresent(warnings::add));
        return Bill.of(Math.round(objects), Math.round(bytes), arrivals.trendBytes(), rules, weeks, warnings,
                new ProtectionCost(policy, terms).notes(copying, alreadyCopied),
                new Prognosis(result.finish(), lines.soon(),
                        new Caveats(policy, terms, result, lines.nonEmptyItems(), versioningKnown).collect(),
                        new UpkeepCost(terms, months, result.traffic(), lines.nonEmptyItems()).bills(),
                        comparison.offers(),
                        Optional.of(result.traffic())));
    }

    /** Why a rule has no line in the bill, where no other warning says so. */
    private Optional<String> idleRuleWarning(Rule rule) {
        return rule.isHold() || rule.retains() || rule.then() instanceof Action.Store || !notices.matches(rule.name())
                ? Optional.empty()
                : Optional.of("rule \"" + rule.name() + "\" does nothing within a year: the objects that it matches are"
                        + " in place already, or another rule decides over them");
    }

}
