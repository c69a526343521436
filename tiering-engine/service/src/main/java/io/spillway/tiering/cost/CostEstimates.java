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
import io.spillway.policy.bill.BillingTerms;
import io.spillway.policy.bill.BillingTerms.Growth;
import io.spillway.policy.bill.BreakEven;
import io.spillway.policy.bill.DiskFullForecast;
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
import io.spillway.tiering.targets.OpenTargets;

/** Estimates the cost of proposed and active policies over the current objects. */
public final class CostEstimates implements AutoCloseable {
    /** An older forecast of the active policies is recomputed on the next request. */
    private static final Duration MAX_OUTLOOK_AGE = Duration.ofMinutes(15);
    private static final Duration MIN_OUTLOOK_AGE = Duration.ofSeconds(5);
    /** A forecast lasts longer the more objects it has to scan, so that an open dashboard costs little. */
    private static final int OBJECTS_PER_SECOND_OF_AGE = 2000;

    private final PolicyRegistry policies;
    private final RunConditions conditions;
    private final Candidates candidates;
    private final PriceCatalog prices;
    private final OpenTargets targets;
    private final LongSupplier freeBytes;
    private final Clock clock;
    private final BackgroundScans<Subject, Bill> scans;
    /** Forecasts have their own scans, so that other estimates do not evict them. */
    private final BackgroundScans<Subject, Bill> outlooks;
    private Optional<EstimateJob> outlook = Optional.empty();
    /** The price revision and policy versions from which the forecast was computed. */
    private List<String> outlookInputs = List.of();

    /** The policy and assumptions of an estimate. */
    public record Subject(String policy, BillingTerms terms) {}

    /** A cost estimate and its progress. */
    public record EstimateJob(String id, Subject subject, State<Bill> state) {}

    /**
     * @param freeBytes the free bytes on local disks
     * @param scanLock see {@link BackgroundScans}
     */
    public CostEstimates(PolicyRegistry policies, PriceCatalog prices, OpenTargets targets, RunConditions conditions,
            Candidates candidates, LongSupplier freeBytes, Clock clock, Lock scanLock) {
        this.targets = targets;
        this.policies = policies;
        this.conditions = conditions;
        this.candidates = candidates;
        this.prices = prices;
        this.freeBytes = freeBytes;
        this.clock = clock;
        this.scans = new BackgroundScans<>("policy-bill", scanLock);
        this.outlooks = new BackgroundScans<>("policy-outlook", scanLock);
    }

    /** Starts estimating a policy's text, which may name targets that do not exist yet. */
    public EstimateJob begin(NamespaceName namespace, String text, BillRequest request) throws TierException {
        BillingTerms terms = terms(request);
        return switch (policies.check(namespace, text, request.targets().keySet(),
                BreakEven.of(terms.targets(), terms.sourceTariff(), terms
                        .layout()))) {
            case CheckResult.Accepted(var policy) -> {
                BillingTerms own = terms.inOneCurrency(targetsOf(Stream.of(policy)))
                        .withMarket(request.providerTariffs(prices.books()));
                yield begin(scans, List.of(PolicyBill.of(candidates, policies.previewVersion(policy), own)),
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

    public void cancel(String id) {
        scans.cancel(id);
    }

    public Optional<EstimateJob> find(String id) {
        return scans.find(id).map(CostEstimates::toJob);
    }

    /**
     * Forecasts the active policies' moves and cost at the recent growth rate. The call that starts a refresh returns
     * the previous forecast, if its inputs are unchanged.
     */
    public synchronized EstimateJob outlook() throws TierException {
        Optional<EstimateJob> latest = outlook.flatMap(job -> outlooks.find(job.id())).map(CostEstimates::toJob);
        List<String> now = Stream
                .concat(Stream.of(prices.entered().revision()),
                        policies.running().stream().map(version -> version.policy().name() + " " + version.number()))
                .toList();
        boolean isOld = latest.isEmpty() || !outlookInputs.equals(now) || latest.get().state() instanceof State.Failed
                || Duration.between(latest.get().subject().terms().from(), clock.instant())
                        .compareTo(latest.get().state() instanceof State.Done<Bill>(Bill bill)
                                ? Duration.ofSeconds(Math.clamp(bill.objects() / OBJECTS_PER_SECOND_OF_AGE,
                                        MIN_OUTLOOK_AGE.toSeconds(), MAX_OUTLOOK_AGE.toSeconds()))
                                : MAX_OUTLOOK_AGE) > 0;
        if (isOld && latest.filter(job -> job.state() instanceof State.Running).isEmpty()) {
            BillingTerms terms = terms(new BillRequest(Map.of(), Optional.empty(), 0, new Growth.RecentTrend(),
                    Optional.empty(),
                    Optional.empty(), 0))
                    .inOneCurrency(targetsOf(policies.running().stream().map(PolicyVersion::policy)));
            EstimateJob next = begin(outlooks, billsForAllBuckets(terms), "", terms);
            outlook = Optional.of(next);
            Optional<EstimateJob> former = latest.filter(job -> job.state() instanceof State.Done
                    && outlookInputs.equals(now));
            outlookInputs = now;
            return former.orElse(next);
        }
        return latest.orElseThrow();
    }

    /** Covers the active policies and also buckets without one, whose growth fills the disks too. */
    private List<PolicyBill> billsForAllBuckets(BillingTerms terms) {
        List<PolicyVersion> inForce = policies.running().stream()
                .filter(version -> !version.policy().applies().capacityOverlay()).toList();
        List<PolicyBill> bills = new ArrayList<>(inForce.stream().map(version -> PolicyBill.of(candidates, version,
                terms)).toList());
        bills.add(new PolicyBill(candidates, container -> inForce.stream().noneMatch(
                version -> GovernedContainers.governs(version, container)),
                Policy.holdAll("none", Scope.EVERYTHING, Optional.empty(), /* strict= */ false),
                terms));
        policies.running().stream().filter(version -> version.policy().applies().capacityOverlay())
                .forEach(version -> bills.add(PolicyBill.of(candidates, version, terms)));
        return bills;
    }

    /** Predicts when the disks will be full, from a result of {@link #outlook}. */
    public DiskFullForecast capacityForecast(EstimateJob job, Bill bill) {
        return DiskFullForecast.of(bill, job.subject().terms().from(), freeBytes.getAsLong());
    }

    private BillingTerms terms(BillRequest request) throws TierException {
        return conditions.terms(request, clock.instant());
    }

    private EstimateJob begin(BackgroundScans<Subject, Bill> scans, List<PolicyBill> bills, String name,
            BillingTerms terms) {
        return toJob(scans.begin(new Subject(name, terms), course -> {
            List<Bill> done = new ArrayList<>();
            long before = 0;
            for (PolicyBill bill : bills) {
                Bill one = bill.withTerms(conditions.of(bill.policy(), terms))
                        .calculate(new PartProgress(course, before, bills.size() == 1));
                done.add(bills.size() > 1 && bill.policy().applies().capacityOverlay()
                        ? movesOnly(bill.policy(), one)
                        : one);
                before += done.getLast().objects();
            }
            Bill whole = Bill.combine(done);
            return whole.withWarnings(compressionNotes(whole));
        }));
    }

    /** The other parts of an outlook have counted the objects and the growth of a capacity policy's buckets. */
    private static Bill movesOnly(Policy capacity, Bill bill) {
        return new Bill(0, 0, 0, bill.total(), bill.rules(), bill.weeks(), bill.warnings(), bill.protection(),
                List.of(), bill.prognosis())
                .withWarnings(bill.weeks().isEmpty()
                        ? List.of()
                        : List.of("an object that both policy " + capacity.name()
                                + " and its bucket's policy would move counts twice, so the cost may be lower and the"
                                + " disks full sooner"));
    }

    /**
     * Returns notes on each target's observed compression. Estimates use uncompressed sizes, because future ratios are
     * unknown.
     */
    private List<String> compressionNotes(Bill bill) {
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
    private record PartProgress(BackgroundScans.ScanProgress<Bill> whole, long before, boolean alone)
            implements
                PolicyBill.ProgressListener {
        @Override
        public void onProgress(long objects) {
            whole.reportScanned(before + objects);
        }

        @Override
        public void onEstimate(Bill bill) {
            if (alone) {
                whole.reportEstimate(bill);
            }
        }

        @Override
        public boolean shouldContinue() {
            return whole.shouldContinue();
        }
    }

    private static EstimateJob toJob(BackgroundScans.ScanJob<Subject, Bill> read) {
        return new EstimateJob(read.id(), read.subject(), read.state());
    }

    @Override
    public void close() {
        scans.close();
        outlooks.close();
    }
}
