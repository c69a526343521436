package io.spillway.tiering.policy;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.PolicyRecords;
import io.spillway.cluster.api.registry.PolicyRecords.Timing;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.bill.BillingTerms;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.price.Tariff;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.plan.NextRun;
import io.spillway.tier.plan.PolicyPlan;
import io.spillway.tier.plan.PolicyPlan.Amount;
import io.spillway.tier.plan.PolicyPlan.Buckets;
import io.spillway.tier.plan.PolicyPlan.PlanResult;
import io.spillway.tier.run.PressureRelief;
import io.spillway.tiering.TierException;
import io.spillway.tiering.cost.price.BillRequest;
import io.spillway.tiering.cost.price.PriceCatalog;
import io.spillway.tiering.cost.promise.Promises;
import io.spillway.tiering.policy.BackgroundScans.State;

/**
 * Previews policy changes, and applies them only if the active policies and affected buckets are still as they were
 * shown.
 */
public final class PolicyPlans implements AutoCloseable {
    private static final int MAX_BUCKET_WARNINGS = 5;
    /** The retrieval tier of the archive restores that moves request. */
    private static final String RESTORE_SPEED = "bulk";

    private final TieringEngine engine;
    private final PolicyAlarms alarms;
    private final PolicyRegistry policies;
    private final PolicyRecords records;
    private final Candidates candidates;
    private final Transitions transitions;
    private final PriceCatalog prices;
    private final RunConditions conditions;
    private final Promises promises;
    private final Clock clock;
    private final BackgroundScans<Change, PlanResult> scans;

    public PolicyPlans(TieringEngine engine, PolicyRegistry policies, PolicyRecords records,
            Candidates candidates, Transitions transitions, RunConditions conditions, Promises promises, Clock clock,
            Lock scanLock) {
        this.prices = conditions.prices();
        this.conditions = conditions;
        this.promises = promises;
        this.engine = engine;
        this.alarms = new PolicyAlarms(policies, engine.alarmBook());
        this.policies = policies;
        this.records = records;
        this.candidates = candidates;
        this.transitions = transitions;
        this.clock = clock;
        this.scans = new BackgroundScans<>("policy-plan", scanLock);
    }

    /**
     * A planned change to one policy.
     *
     * @param text the new text; empty to remove the policy
     * @param basis the state that the plan assumes
     * @param pool the plan's note on the pool's fill level
     */
    public record Change(String policy, Optional<String> text, PolicyPlan plan, Basis basis,
            AtomicReference<Optional<String>> pool) {}

    /** A plan and its progress. */
    public record Planned(String id, Change change, State<PlanResult> state) {}

    /** Holds the active policies and the affected buckets, which must be unchanged when the plan is applied. */
    public record Basis(Map<String, Long> inForce, Buckets buckets) {}

    /**
     * Begins to plan a new version of a policy, or a new policy.
     *
     * @param at the instant that decides what moves now
     */
    public Planned plan(Policy policy, String text, Optional<Instant> at) throws TierException, ObjectStoreException {
        return plan(policy, text, at, Set.of());
    }

    /** @param together the policies whose plans will be applied with this one, and whose buckets it may take over */
    public Planned plan(Policy policy, String text, Optional<Instant> at, Set<String> together)
            throws TierException, ObjectStoreException {
        Optional<String> obstacle = policies.activationProblem(policy, together).or(() -> policy.protect().target()
                .filter(_ -> policy.protect().lock()).flatMap(engine.retention().gaps()::whyLockUnavailable));
        if (obstacle.isPresent()) {
            throw new TierException(obstacle.get());
        }
        Optional<PolicyVersion> same = records.activeVersion(policy.name()).filter(record -> record.text().equals(text))
                .flatMap(_ -> policies.newest(policy.name()));
        return begin(policy.name(), Optional.of(text), same.or(() -> Optional.of(policies.previewVersion(policy))), at);
    }

    /** Begins to plan the end of a policy. */
    public Planned planRemoval(String policy) throws TierException, ObjectStoreException {
        if (records.activeVersion(policy).isEmpty()) {
            throw PolicyScheduler.notInForce(policy);
        }
        return begin(policy, Optional.empty(), Optional.empty(), Optional.empty());
    }

    private Planned begin(String policy, Optional<String> text, Optional<PolicyVersion> next, Optional<Instant> at)
            throws ObjectStoreException {
        Instant instant = at.orElseGet(clock::instant);
        var pool = new AtomicReference<Optional<String>>(Optional.empty());
        var plan = new PolicyPlan(candidates, transitions, engine.siteReplicas(), policies.newest(policy), next,
                instant,
                new NextRun(() -> next.isPresent()
                        ? terms(next.get().policy(), instant, note -> pool.set(Optional.of(note)))
                        : BillingTerms.unpriced(instant)));
        return planned(scans.begin(new Change(policy, text, plan, basis(plan), pool),
                course -> plan.evaluate(course::reportScanned, course::shouldContinue)));
    }

    private BillingTerms terms(Policy policy, Instant instant, Consumer<String> notes) throws ObjectStoreException {
        try {
            return conditions.of(policy,
                    conditions.terms(BillRequest.NO_ASSUMPTIONS, instant).inOneCurrency(policy.targets().toList()),
                    notes);
        } catch (TierException _) {
            // An invalid price book has its own alarm, and runs have no prices then either.
            return conditions.of(policy, BillingTerms.unpriced(instant), notes);
        }
    }

    /** Returns the stored forecasts of applied plans. */
    public Promises costPromises() {
        return promises;
    }

    /** Describes how the change shortens or ends a bucket's history, if it does. */
    public Optional<String> historyCut(Planned planned) {
        return HistoryCuts.of(policies.inForce(), planned.change().policy(),
                planned.change().plan().to().map(PolicyVersion::policy));
    }

    private static Planned planned(BackgroundScans.ScanJob<Change, PlanResult> read) {
        return new Planned(read.id(), read.subject(), read.state());
    }

    public Optional<Planned> find(String id) {
        return scans.find(id).map(PolicyPlans::planned);
    }

    /**
     * Returns warnings to show before the change is applied: targets that accept no data, and work that waits for an
     * operator or an archive.
     */
    public List<String> warnings(Planned planned) {
        if (!(planned.state() instanceof State.Done<PlanResult>(PlanResult found))) {
            return List.of();
        }
        List<String> warnings = new ArrayList<>(planned.change().plan().to()
                .map(version -> policies.targets().evacuationWarnings(version.policy())).orElse(List.of()));
        warnings.addAll(found.notices());
        Objects.requireNonNull(planned.change().pool().get()).ifPresent(warnings::add);
        planned.change().plan().to().stream().flatMap(version -> version.policy().rules().stream())
                .filter(rule -> rule.then() instanceof Action.Expire
                        && rule.when().leaves().anyMatch(Predicate.ReadsAtLeast.class::isInstance))
                .forEach(rule -> warnings.add(
                        "rule \"" + rule.name() + "\" DELETES by read counts, which miss reads before an import and"
                                + " under heavy load; objects in use may go. Use object.idle"));
        planned.change().plan().to().ifPresent(version -> warnings.addAll(lostProtectionWarnings(version.policy())));
        historyCut(planned).ifPresent(cut -> warnings.add("this " + cut
                + ". What is no longer covered is destroyed after a day, so only an operator can apply it"));
        Buckets buckets = planned.change().basis().buckets();
        Optional<String> before = planned.change().plan().from().flatMap(version -> version.policy().replicate());
        Optional<String> after = planned.change().plan().to().flatMap(version -> version.policy().replicate());
        if (!after.equals(before)) {
            after.ifPresent(site -> warnings.add("site " + site + " gets all that these buckets hold"));
        }
        before.filter(site -> !after.equals(before) || !buckets.lost().isEmpty()).ifPresent(site -> warnings.add(
                ("site %s keeps its copies of %s, and no later change reaches them, unless \"spillway site replicate\""
                        + " names these buckets")
                        .formatted(site, after.equals(before)
                                ? "the buckets that the policy loses"
                                : "the policy's buckets")));
        planned.change().plan().to().ifPresent(version -> warnings.addAll(lockGapWarnings(version.policy(), buckets)));
        found.braked().stream().limit(MAX_BUCKET_WARNINGS).forEach(bucket -> warnings.add(
                ("%,d of the %,d objects and old versions in bucket %s are due to be deleted now. %,d go, and"
                        + " %,d wait%s: the brake allows no more within 24 hours, until you run: spillway object"
                        + " expired allow %s")
                        .formatted(bucket.expiring() + bucket.waiting(), bucket.objects(), bucket.bucket(),
                                bucket.expiring(), bucket.waiting(), bucket.waiting() == 1 ? "s" : "",
                                bucket.bucket())));
        if (found.braked().size() > MAX_BUCKET_WARNINGS) {
            warnings.add("the brake will hold %,d more buckets".formatted(found.braked().size() - MAX_BUCKET_WARNINGS));
        }
        found.uncopied().stream().limit(MAX_BUCKET_WARNINGS).forEach(bucket -> warnings.add(
                "%,d object%s in bucket %s due to be deleted now, and would stay: %s".formatted(bucket.objects(),
                        bucket.objects() == 1 ? "" : "s", bucket.bucket() + (bucket.objects() == 1 ? " is" : " are"),
                        bucket.reason())));
        if (found.uncopied().size() > MAX_BUCKET_WARNINGS) {
            warnings.add("objects would stay in %,d more buckets".formatted(found.uncopied()
                    .size() - MAX_BUCKET_WARNINGS));
        }
        found.fetched().forEach((target, amount) -> {
            if (prices.isArchive(target)) {
                warnings.add(
                        ("%,d object%s (%s) must be restored from target %s before moving, since its class is an"
                                + " archive. %s")
                                .formatted(amount.objects(), amount.objects() == 1 ? "" : "s",
                                        new DataSize(amount.bytes()),
                                        target, describeRestoreCost(target, amount)));
            }
        });
        return List.copyOf(warnings);
    }

    private List<String> lostProtectionWarnings(Policy policy) {
        Stream<Policy> protecting = policy.applies().capacityOverlay()
                ? policies.inForce().stream().map(PolicyVersion::policy)
                        .filter(other -> policy.applies().coversAccount(other.applies().account()))
                : Stream.of(policy);
        Stream<String> atSite = policy.protect().target().filter(policies::isAtSite).stream()
                .map(target -> ("target %s does not count as off-site, so these buckets will not pass as protected. If it"
                        + " would survive the loss of this site, run: spillway target off-site %s")
                        .formatted(target, NamespaceName.local(target)));
        return Stream.concat(atSite, protecting.flatMap(one -> one.protect().target().stream()).distinct()
                .flatMap(target -> policy.rules().stream()
                        .filter(rule -> rule.then() instanceof Action.Tier tier && !tier.targets().contains(target)
                                && (policies.isAtSite(target) || !policies.isAtSite(tier.target())))
                        .map(rule -> ("objects that rule \"%s\" moves lose their copy in target %s, and count as"
                                + " protected by the rule's target. To keep both copies, write: tier: [%s, OTHER]")
                                .formatted(rule.name(), target, target))))
                .toList();
    }

    private List<String> lockGapWarnings(Policy policy, Buckets buckets) {
        Set<String> targets = policy.rules().stream().map(Rule::then).filter(Action.Tier.class::isInstance)
                .map(action -> String.join("+", new TreeSet<>(((Action.Tier) action).targets())))
                .collect(Collectors.toSet());
        try {
            return engine.retention().gaps().plannedGaps(Stream.concat(buckets.gained().stream(),
                    buckets.kept().stream())
                    .collect(Collectors.toSet()), targets).stream().limit(MAX_BUCKET_WARNINGS)
                    .map(gap -> gap.what() + "; " + gap.remedy()).toList();
        } catch (ObjectStoreException e) {
            return List.of("whether the buckets have object lock could not be read: " + e.getMessage());
        }
    }

    private String describeRestoreCost(String target, Amount amount) {
        return prices.tariffOf(target).map(tariff -> {
            Tariff.RecallEstimate recall = tariff.estimateRecall(amount.objects(),
                    prices.layout().forTarget(target).remoteObjects(amount.objects(), amount.bytes()), amount.bytes(),
                    RESTORE_SPEED);
            return "That takes an estimated %d hours and costs %s".formatted(recall.hours(),
                    recall.cost().format(tariff.book().currency()));
        }).orElse("That takes hours, and its provider may charge for it; no prices are known");
    }

    /** Stops a plan's scan and discards it. */
    public void cancel(String id) {
        scans.cancel(id);
    }

    private Basis basis(PolicyPlan plan) throws ObjectStoreException {
        Map<String, Long> inForce = new LinkedHashMap<>();
        records.list().forEach(policy -> inForce.put(policy.policy(), policy.number()));
        return new Basis(inForce, plan.buckets());
    }

    /**
     * Applies planned changes of different policies, which may pass buckets to each other.
     *
     * @return the changes in the order in which they took effect
     * @throws TierException if a plan is unfinished or stale
     */
    public synchronized List<Planned> apply(List<Planned> changes) throws TierException, ObjectStoreException {
        List<Planned> ordered = HandOvers.order(changes);
        Set<String> together = changes.stream().map(planned -> planned.change().policy()).collect(Collectors.toSet());
        for (Planned planned : ordered) {
            requireApplicable(planned, together);
        }
        for (Planned planned : ordered) {
            commit(planned, together);
        }
        return ordered;
    }

    private void requireApplicable(Planned planned, Set<String> together) throws TierException, ObjectStoreException {
        if (!(planned.state() instanceof State.Done<PlanResult>)) {
            throw new TierException("the plan is not complete; wait until it is");
        }
        if (planned.change().plan().to().filter(next -> next.policy().retains()).isPresent()
                && Duration.between(planned.change().plan().instant(), clock.instant()).abs().toDays() > 0) {
            throw new TierException(
                    "nothing was changed, because this plan shows the locks of another day; plan it again as of now");
        }
        Basis now = basis(planned.change().plan());
        if (!now.equals(planned.change().basis())) {
            throw new TierException("nothing was changed, because " + difference(planned.change().basis(), now)
                    + " since the plan was made; plan it again and review the new plan");
        }
        Optional<String> obstacle = planned.change().plan().to()
                .flatMap(next -> policies.activationProblem(next.policy(), together));
        if (obstacle.isPresent()) {
            throw new TierException(obstacle.get());
        }
    }

    private void commit(Planned planned, Set<String> together) throws TierException, ObjectStoreException {
        if (planned.change().text().isEmpty()) {
            policies.remove(planned.change().policy());
            engine.alarmBook().clear(AlarmKind.POLICY_FROZEN.of(planned.change().policy()));
            engine.alarmBook().clear(PolicyScheduler.lastRunAlarmSubject(planned.change().policy()));
            alarms.clear(planned.change().policy());
            engine.alarmBook().clear(PressureRelief.shortfallAlarmSubject(planned.change().policy()));
            engine.brakes().refresh();
            reconcileProtection();
            promises.delete(planned.change().policy());
            return;
        }
        PolicyVersion next = planned.change().plan().to().orElseThrow();
        boolean sameSchedule = planned.change().plan().from().filter(
                former -> former.policy().run().equals(next.policy().run())).isPresent();
        policies.register(next.policy(), planned.change().text().get(), together);
        BillingTerms terms = planned.change().plan().run().terms();
        // A plan as of another day promises nothing about the days from now on.
        ((State.Done<PlanResult>) planned.state()).found().bill()
                .filter(_ -> Duration.between(terms.from(), clock.instant()).toDays() == 0)
                .ifPresent(bill -> promises.saveForecast(policies.newest(next.policy().name()).orElse(next), bill,
                        terms));
        engine.alarmBook().clear(AlarmKind.POLICY_FROZEN.of(planned.change().policy()));
        engine.brakes().refresh();
        reconcileProtection();
        alarms.updateEvacuationAlarms();
        alarms.updateSiteAlarm(next.policy());
        Optional<Timing> timing = records.timing(planned.change().policy());
        if (timing.isPresent() && (!sameSchedule || timing.get().counted().equals(PolicyScheduler.UNSCHEDULED))) {
            // A run that only the new schedule would have had is not a missed one.
            records.setTiming(planned.change().policy(), new Timing(timing.get().paused(), clock.instant()));
        }
    }

    private static String difference(Basis then, Basis now) {
        if (!then.inForce().equals(now.inForce())) {
            List<String> changed = now.inForce().entrySet().stream()
                    .filter(policy -> !policy.getValue().equals(then.inForce().get(policy.getKey())))
                    .map(policy -> "version " + policy.getValue() + " of policy " + policy.getKey()
                            + " came in force")
                    .toList();
            return changed.isEmpty() ? "a policy was removed" : String.join(", ", changed);
        }
        return "buckets that it concerns were made or deleted";
    }

    @Override
    public void close() {
        scans.close();
    }

    /** Applies protection immediately, so that a delete right after the change is in the history. */
    private void reconcileProtection() {
        try {
            engine.protector().reconcile();
        } catch (ObjectStoreException _) {
            // The policy is in force, and the engine tries again every second.
        }
    }
}
