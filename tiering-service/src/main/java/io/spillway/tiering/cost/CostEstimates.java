package io.spillway.tiering.cost;

import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.bill.Bill;
import io.spillway.policy.bill.Bill.RuleBill;
import io.spillway.policy.bill.Room;
import io.spillway.policy.bill.Terms;
import io.spillway.policy.bill.Terms.Growth;
import io.spillway.policy.bill.Worth;
import io.spillway.policy.check.CheckResult;
import io.spillway.policy.scope.Scope;
import io.spillway.tier.plan.PolicyBill;
import io.spillway.tier.run.GovernedContainers;
import io.spillway.tiering.TierException;
import io.spillway.tiering.cost.price.BillRequest;
import io.spillway.tiering.cost.price.PriceCatalog;
import io.spillway.tiering.policy.BackgroundScans;
import io.spillway.tiering.policy.BackgroundScans.State;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.policy.RunConditions;
import io.spillway.tiering.target.OpenTargets;

/** Estimates the cost of proposed and active policies over the current objects. */
public final class CostEstimates implements AutoCloseable {
    /** An older forecast of the active policies is recomputed on the next request. */
    private static final Duration FRESH = Duration.ofMinutes(15);
    /** A new appliance changes quickly, and takes no time to scan. */
    private static final int FEW = 100_000;
    private static final Duration FRESH_OF_FEW = Duration.ofMinutes(1);

    private final PolicyRegistry policies;
    private final RunConditions conditions;
    private final Candidates candidates;
    private final PriceCatalog prices;
    private final OpenTargets targets;
    private final LongSupplier free;
    private final Clock clock;
    private final BackgroundScans<Subject, Bill> reads;
    /** Forecasts have their own scans, so that other estimates do not evict them. */
    private final BackgroundScans<Subject, Bill> outlooks;
    private Optional<Made> outlook = Optional.empty();
    /** The price revision and policy versions from which the forecast was computed. */
    private List<String> foreseen = List.of();

    /** The policy and assumptions of an estimate. */
    public record Subject(String policy, Terms terms) {}

    /** A cost estimate and its progress. */
    public record Made(String id, Subject subject, State<Bill> state) {}

    /**
     * @param free the free bytes on local disks
     * @param turn see {@link BackgroundScans}
     */
    public CostEstimates(PolicyRegistry policies, PriceCatalog prices, OpenTargets targets, RunConditions conditions,
            Candidates candidates, LongSupplier free, Clock clock, Lock turn) {
        this.targets = targets;
        this.policies = policies;
        this.conditions = conditions;
        this.candidates = candidates;
        this.prices = prices;
        this.free = free;
        this.clock = clock;
        this.reads = new BackgroundScans<>("policy-bill", turn);
        this.outlooks = new BackgroundScans<>("policy-outlook", turn);
    }

    /** Starts estimating a policy's text, which may name targets that do not exist yet. */
    public Made begin(NamespaceName namespace, String text, BillRequest request) throws TierException {
        Terms terms = terms(request);
        return switch (policies.check(namespace, text, request.targets().keySet(),
                Worth.of(terms.targets(), terms.here(), terms
                        .layout()))) {
            case CheckResult.Accepted(var policy) -> {
                Terms own = terms.inOneCurrency(targetsOf(Stream.of(policy))).comparing(request.market(prices.books()));
                yield begin(reads, List.of(PolicyBill.of(candidates, policies.unregistered(policy), own)),
                        policy.name(),
                        own);
            }
            case CheckResult.Rejected(var problems) -> throw new TierException(
                    "the policy is invalid, beginning with line " + problems.getFirst().line() + ": "
                            + problems.getFirst().message() + "; check it with: spillway policy check FILE");
        };
    }

    private static List<String> targetsOf(Stream<Policy> policies) {
        return policies.flatMap(policy -> Stream.concat(policy.rules().stream()
                .flatMap(rule -> rule.then() instanceof Action.Tier tier ? Stream.of(tier.target()) : Stream.empty()),
                policy.protect().target().stream())).toList();
    }

    public void forget(String id) {
        reads.forget(id);
    }

    public Optional<Made> find(String id) {
        return reads.find(id).map(CostEstimates::made);
    }

    /**
     * Forecasts the active policies' moves and cost at the recent growth rate. The call that starts a refresh returns
     * the previous forecast, if its inputs are unchanged.
     */
    public synchronized Made outlook() throws TierException {
        Optional<Made> latest = outlook.flatMap(made -> outlooks.find(made.id())).map(CostEstimates::made);
        List<String> now = Stream
                .concat(Stream.of(prices.entered().revision()),
                        policies.running().stream().map(version -> version.policy().name() + " " + version.number()))
                .toList();
        boolean isOld = latest.isEmpty() || !foreseen.equals(now) || latest.get().state() instanceof State.Failed
                || Duration.between(latest.get().subject().terms().from(), clock.instant())
                        .compareTo(latest.get().state() instanceof State.Done<Bill>(Bill bill) && bill.objects() < FEW
                                ? FRESH_OF_FEW
                                : FRESH) > 0;
        if (isOld && latest.filter(made -> made.state() instanceof State.Looking).isEmpty()) {
            Terms terms = terms(new BillRequest(Map.of(), Optional.empty(), 0, new Growth.AsLately(), Optional.empty(),
                    Optional.empty(), 0))
                    .inOneCurrency(targetsOf(policies.running().stream().map(PolicyVersion::policy)));
            Made next = begin(outlooks, everything(terms), "", terms);
            outlook = Optional.of(next);
            Optional<Made> former = latest.filter(made -> made.state() instanceof State.Done && foreseen.equals(now));
            foreseen = now;
            return former.orElse(next);
        }
        return latest.orElseThrow();
    }

    /** Covers the active policies and also buckets without one, whose growth fills the disks too. */
    private List<PolicyBill> everything(Terms terms) {
        List<PolicyVersion> inForce = policies.running().stream()
                .filter(version -> !version.policy().applies().beside()).toList();
        List<PolicyBill> bills = new ArrayList<>(inForce.stream().map(version -> PolicyBill.of(candidates, version,
                terms)).toList());
        bills.add(new PolicyBill(candidates, container -> inForce.stream().noneMatch(
                version -> GovernedContainers.governs(version, container)),
                Policy.holding("none", Scope.EVERYTHING, Optional.empty(), /* strict= */ false),
                terms));
        policies.running().stream().filter(version -> version.policy().applies().beside())
                .forEach(version -> bills.add(PolicyBill.of(candidates, version, terms)));
        return bills;
    }

    /** Predicts when the disks will be full, from a result of {@link #outlook}. */
    public Room room(Made made, Bill bill) {
        return Room.of(bill, made.subject().terms().from(), free.getAsLong());
    }

    private Terms terms(BillRequest request) throws TierException {
        return conditions.terms(request, clock.instant());
    }

    private Made begin(BackgroundScans<Subject, Bill> reads, List<PolicyBill> bills, String name, Terms terms) {
        return made(reads.begin(new Subject(name, terms), course -> {
            List<Bill> done = new ArrayList<>();
            long before = 0;
            for (PolicyBill bill : bills) {
                Bill one = bill.with(conditions.of(bill.policy(), terms))
                        .make(new Part(course, before, bills.size() == 1));
                done.add(bills.size() > 1 && bill.policy().applies().beside() ? movesOnly(bill.policy(), one) : one);
                before += done.getLast().objects();
            }
            Bill whole = Bill.joined(done);
            return whole.with(compressed(whole));
        }));
    }

    /** The other parts of an outlook have counted the objects and the growth of a capacity policy's buckets. */
    private static Bill movesOnly(Policy capacity, Bill bill) {
        return new Bill(0, 0, 0, bill.total(), bill.rules(), bill.weeks(), bill.warnings(), bill.protection(),
                List.of(), bill.prognosis())
                .with(bill.weeks().isEmpty()
                        ? List.of()
                        : List.of("an object that both policy " + capacity.name()
                                + " and its bucket's policy would move counts twice, so the cost may be lower and the disks full sooner"));
    }

    /**
     * Returns notes on each target's observed compression. Estimates use uncompressed sizes, because future ratios are
     * unknown.
     */
    private List<String> compressed(Bill bill) {
        List<String> notes = new ArrayList<>();
        bill.rules().stream().filter(rule -> rule.action() instanceof Action.Tier).map(RuleBill::target).distinct()
                .flatMap(target -> TargetRecords.members(target).stream()).distinct()
                .forEach(target -> targets.use(target).map(OpenTargets.Use::sent)
                        .filter(sent -> sent.after() < sent.before())
                        .ifPresent(sent -> notes
                                .add(("what went to target %s since the start takes %d %% of its size there,"
                                        + " because it is compressed; the estimate counts objects in full, so storage"
                                        + " may cost that much less").formatted(target,
                                                Math.max(1, Math.round(100.0 * sent.after() / sent.before()))))));
        return notes;
    }

    /**
     * Reports the progress of one of several consecutive estimates.
     *
     * @param before the objects scanned by the earlier ones
     * @param alone whether it is the only one
     */
    private record Part(BackgroundScans.Course<Bill> whole, long before, boolean alone) implements PolicyBill.Course {
        @Override
        public void looked(long objects) {
            whole.looked(before + objects);
        }

        @Override
        public void estimated(Bill bill) {
            if (alone) {
                whole.estimated(bill);
            }
        }

        @Override
        public boolean goesOn() {
            return whole.goesOn();
        }
    }

    private static Made made(BackgroundScans.Read<Subject, Bill> read) {
        return new Made(read.id(), read.subject(), read.state());
    }

    @Override
    public void close() {
        reads.close();
        outlooks.close();
    }
}
