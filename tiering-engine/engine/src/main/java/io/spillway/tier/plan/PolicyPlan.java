package io.spillway.tier.plan;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.CandidateFilter;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Candidates.NoncurrentCursor;
import io.spillway.cluster.api.transition.Candidates.Placed;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.SiteReplicaVerifier;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.policy.Budget;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.bill.Bill;
import io.spillway.policy.bill.Prognosis;
import io.spillway.policy.bill.Simulation;
import io.spillway.policy.due.Moves;
import io.spillway.policy.due.Outlook;
import io.spillway.policy.due.Outlook.Due;
import io.spillway.policy.evaluation.Evaluator;
import io.spillway.policy.fact.Facts;
import io.spillway.tier.run.FolderFacts;
import io.spillway.tier.run.GovernedContainers;
import io.spillway.tier.run.PolicyGate;
import io.spillway.tier.run.Retainer;

/**
 * Compares the version of a policy that is in force with the one that would follow. Reads every object of the buckets
 * that either governs, page by page, and changes nothing.
 *
 * @param copies at another site, which rules may require
 * @param from the version in force; empty for a new policy
 * @param to the version that would follow; empty when the policy is to end
 * @param instant that decides what moves now
 */
public record PolicyPlan(Candidates candidates, Transitions transitions, SiteReplicaVerifier copies,
        Optional<PolicyVersion> from, Optional<PolicyVersion> to, Instant instant, NextRun run) {
    /** How far a plan looks ahead. */
    public static final Duration LOOKAHEAD = Prognosis.SOON;
    private static final int PAGE_SIZE = 500;

    /** Buckets by name: which the policy would gain, lose and keep. */
    public record Buckets(List<String> gained, List<String> lost, List<String> kept) {}

    /** Objects and their bytes. */
    public record Amount(long objects, long bytes) {
        static final Amount NONE = new Amount(0, 0);

        Amount plus(long size) {
            return new Amount(objects + 1, bytes + size);
        }
    }

    /** What one rule would do: objects that it holds, moves now, and moves within {@link #LOOKAHEAD}. */
    public record RuleEffect(Amount held, Amount now, Amount soon) {
        static final RuleEffect NONE = new RuleEffect(Amount.NONE, Amount.NONE, Amount.NONE);
    }

    /**
     * What the change would do to one object; most have none.
     *
     * @param moves when and by which rule its bytes move, if they do within {@link #LOOKAHEAD}
     * @param holdEnds whether a rule holds it now and none would then
     * @param moveEnds whether a move that is under way would be given up
     * @param overBudget whether it is due now and waits for the budget; {@code moves} has the earliest time then
     * @param lock that the next run sets
     */
    public record Effect(ContainerName bucket, ObjectKey key, long bytes, Optional<Due> moves, boolean holdEnds,
            boolean moveEnds, boolean overBudget, Optional<Policy.Retained> lock) {}

    /**
     * What the change would do.
     *
     * @param rules of the version that would follow, in its order
     * @param holdsEnding objects that a rule holds now and none would then
     * @param movesEnding objects whose move is under way and would be given up
     * @param fetched objects that move within {@link #LOOKAHEAD} out of a target that alone has them, by its name
     * @param braked buckets in which too much is due to expire now for the brake to let it go
     * @param uncopied buckets in which objects are due to expire and stay, since no copy of theirs counts
     * @param examples a few effects of each kind
     * @param problems buckets that could not be read
     * @param notices of rules that match nothing, or that depend on which age they read
     * @param waiting by rule, what is due now and does not fit the budget
     * @param bill of the version that would follow
     */
    public record PlanResult(Buckets buckets, long objects, Map<String, RuleEffect> rules, Amount holdsEnding,
            Amount movesEnding, Map<String, Amount> fetched, List<BrakedBucket> braked,
            List<UnreplicatedObjects> uncopied,
            List<Effect> examples, List<String> problems, List<String> notices, Map<String, Amount> waiting,
            Optional<Bill> bill) {}

    /**
     * Objects that cannot expire because they lack a site replica.
     *
     * @param reason the cause and remedy
     */
    public record UnreplicatedObjects(ContainerName bucket, long objects, String reason) {}

    /**
     * How many of a bucket's versions would expire now, and how many the deletion brake would hold for approval. Both
     * are estimates if the byte limit applies and object sizes vary.
     */
    public record BrakedBucket(ContainerName bucket, long expiring, long waiting, long objects) {}

    /** Which buckets the change concerns, as they are now. */
    public Buckets buckets() throws ObjectStoreException {
        var buckets = new Buckets(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        forEachAffectedBucket(container -> {
            List<String> list = !governs(from, container)
                    ? buckets.gained()
                    : governs(to, container) ? buckets.kept() : buckets.lost();
            list.add(container.name().value());
            return true;
        });
        return buckets;
    }

    /**
     * Scans every object and totals the effects.
     *
     * @param progressListener receives the number scanned so far
     * @param shouldContinue checked before each page; after false, the result must be discarded
     */
    public PlanResult evaluate(LongConsumer progressListener, BooleanSupplier shouldContinue)
            throws ObjectStoreException {
        var sums = new PlanSums(to, copies, instant);
        NextRun.Pass pass = run.begin(budget());
        Optional<Simulation> simulation = to.map(version -> new Simulation(version.policy(), pass.terms()));
        List<String> problems = new ArrayList<>();
        forEachAffectedBucket(container -> {
            sums.beginBucket();
            try {
                Optional<BucketFeed> feed = governs(to, container)
                        ? Optional.of(new BucketFeed(candidates, container, to.orElseThrow().policy(),
                                simulation.orElseThrow()))
                        : Optional.empty();
                forEachObject(container, _ -> true, () -> {
                    progressListener.accept(sums.objects());
                    return shouldContinue.getAsBoolean();
                }, (facts, candidate) -> {
                    Optional<Intent> open = findOpenIntent(container, candidate);
                    sums.add(container, facts, candidate, evaluateEffect(container, facts, candidate, open, pass));
                    if (feed.isPresent()) {
                        feed.get().add(facts, candidate, open);
                    }
                });
                sums.endBucket(container);
            } catch (ObjectStoreException e) {
                problems.add("bucket " + container.name() + " could not be read: " + e.getMessage());
            }
            return shouldContinue.getAsBoolean();
        });
        return sums.toResult(buckets(), problems, simulation.filter(_ -> shouldContinue.getAsBoolean())
                .map(whole -> Simulation.bill(List.of(whole)).withUnreadReasons(problems)));
    }

    private interface Visitor {
        void visit(Facts facts, Candidate candidate) throws ObjectStoreException;
    }

    /**
     * Goes through a bucket as a run does: its old versions, and then the current ones for as long as their keys are
     * wanted.
     */
    private void forEachObject(ContainerEntry container, Predicate<ObjectKey> wanted, BooleanSupplier shouldContinue,
            Visitor visitor)
            throws ObjectStoreException {
        FolderFacts folders = folderFacts(container);
        if (Stream.of(from, to).flatMap(Optional::stream).map(PolicyVersion::policy)
                .anyMatch(BucketFeed::needsNoncurrentVersions)) {
            NoncurrentCursor walk = candidates.scanNoncurrent(container.ref());
            for (var page = walk.next(PAGE_SIZE); page.isPresent()
                    && shouldContinue.getAsBoolean(); page = walk.next(PAGE_SIZE)) {
                for (Placed old : page.get()) {
                    visitor.visit(folders.of(old.version()).withRank(old.place()), old.version());
                }
            }
        }
        List<Candidate> page = readCandidatePage(container, Optional.empty());
        while (!page.isEmpty() && shouldContinue.getAsBoolean()) {
            folders.prefetch(page);
            for (Candidate candidate : page) {
                if (!wanted.test(candidate.generation().key())) {
                    return;
                }
                visitor.visit(folders.of(candidate), candidate);
            }
            page = readCandidatePage(container, Optional.of(page.getLast().generation().key()));
        }
    }

    private Budget budget() {
        return to.map(version -> version.policy().budget()).orElse(Budget.NONE);
    }

    private Optional<Intent> findOpenIntent(ContainerEntry container, Candidate candidate) throws ObjectStoreException {
        return candidate.intended() ? transitions.latest(container.ref(), candidate.generation()) : Optional.empty();
    }

    /**
     * Returns the next page of effects after a bucket and key.
     *
     * @param last receives the next cursor; it is not called at the end
     */
    public List<Effect> effects(Optional<ContainerName> bucket, Optional<ObjectKey> after, CursorListener last)
            throws ObjectStoreException {
        List<Effect> effects = new ArrayList<>();
        Optional<NextRun.Pass> resumed = bucket.flatMap(name -> after.flatMap(key -> run.resume(name, key)));
        NextRun.Pass pass = resumed.isPresent() ? resumed.get() : run.begin(budget());
        // Resume in the cursor's bucket, after its key.
        boolean[] found = {false};
        forEachAffectedBucket(container -> {
            int order = bucket.map(name -> container.name().value().compareTo(name.value())).orElse(1);
            if (!budget().limits().isEmpty() && (order > 0 || resumed.isEmpty())) {
                // What comes before the page has used some of the budget.
                forEachObject(container,
                        key -> order < 0 || (order == 0 && after.filter(end -> key.compareTo(end) <= 0).isPresent()),
                        () -> true,
                        (facts, candidate) -> evaluateEffect(container, facts, candidate,
                                findOpenIntent(container, candidate),
                                pass));
            }
            if (order < 0) {
                return true;
            }
            FolderFacts folders = folderFacts(container);
            List<Candidate> page = readCandidatePage(container, order == 0 ? after : Optional.empty());
            folders.prefetch(page);
            for (Candidate candidate : page) {
                evaluateEffect(container, folders.of(candidate), candidate, findOpenIntent(container, candidate), pass)
                        .ifPresent(effects::add);
            }
            if (!page.isEmpty()) {
                found[0] = true;
                run.pause(container.name(), page.getLast().generation().key(), pass);
                last.onPageEnd(container.name(), page.getLast().generation().key());
            }
            return !found[0];
        });
        return effects;
    }

    /** Receives the cursor at which a page of effects ended. */
    public interface CursorListener {
        void onPageEnd(ContainerName bucket, ObjectKey key);
    }

    /** Every container that the policy governs now or would then. */
    private void forEachAffectedBucket(GovernedContainers.ContainerVisitor visit) throws ObjectStoreException {
        GovernedContainers.forEach(candidates, container -> governs(from, container) || governs(to, container),
                Optional.empty(), visit);
    }

    private FolderFacts folderFacts(ContainerEntry container) {
        return new FolderFacts(candidates, container,
                Stream.concat(from.stream(), to.stream()).map(PolicyVersion::policy).toArray(Policy[]::new));
    }

    static boolean governs(Optional<PolicyVersion> version, ContainerEntry container) {
        return version.filter(known -> GovernedContainers.governs(known, container)).isPresent();
    }

    private List<Candidate> readCandidatePage(ContainerEntry container, Optional<ObjectKey> after)
            throws ObjectStoreException {
        return candidates.page(container.ref(), CandidateFilter.ALL, after, PAGE_SIZE);
    }

    private Optional<Effect> evaluateEffect(ContainerEntry container, Facts facts, Candidate candidate,
            Optional<Intent> open,
            NextRun.Pass pass) throws ObjectStoreException {
        Optional<Policy.Retained> lock = to.flatMap(version -> version.policy().retention(facts, instant))
                .filter(wanted -> governs(to, container) && Retainer.isDue(candidate, wanted, instant));
        Facts locked = lock.isPresent() && to.orElseThrow().policy().dependsOnLocks()
                && candidates.hasObjectLock(container.ref())
                        ? facts.lockedAtLeastUntil(lock.get().until())
                        : facts;
        Optional<Action> before = evaluateAction(from, container, facts);
        Optional<Action> then = evaluateAction(to, container, facts);
        Optional<Due> moves = governs(to, container)
                ? nextAction(locked, candidate, pass)
                        .filter(due -> wouldChange(candidate, due.then()))
                        .flatMap(due -> afterRelease(due, candidate, open))
                        .map(due -> isLocked(facts, candidate, due)
                                ? new Due(candidate.lockedUntil(), due.rule(), due.then())
                                : due)
                        .filter(due -> !due.at().isAfter(instant.plus(LOOKAHEAD)))
                : Optional.empty();
        Optional<Due> later = moves
                .flatMap(due -> pass.chargeOrDefer(due, candidate).map(until -> new Due(until, due.rule(),
                        due.then())));
        // The holds of a capacity policy bind only itself.
        boolean holdEnds = (to.isPresent() || !from.orElseThrow().policy().applies().capacityOverlay())
                && before.filter(Action.Hold.class::isInstance).isPresent()
                && then.filter(Action.Hold.class::isInstance).isEmpty();
        boolean moveEnds = facts.place().isCurrent() && open.isPresent()
                && wouldBeAbandoned(container, candidate, locked, open.get());
        return moves.isEmpty() && lock.isEmpty() && !holdEnds && !moveEnds
                ? Optional.empty()
                : Optional.of(new Effect(container.name(), candidate.generation().key(),
                        candidate.generation().length(), later.or(() -> moves), holdEnds, moveEnds, later.isPresent(),
                        lock));
    }

    /** A capacity rule moves only what frees space now. */
    private Optional<Due> nextAction(Facts facts, Candidate candidate, NextRun.Pass pass) {
        Optional<Due> pressed = pass.capacityAction(facts);
        return pressed.isPresent()
                ? pressed.filter(
                        _ -> candidate.tieredTo().isEmpty() && candidate.stays().filter(instant::isBefore).isEmpty())
                : nextAction(to.orElseThrow().policy(), facts, candidate, instant);
    }

    private Optional<Action> evaluateAction(Optional<PolicyVersion> version, ContainerEntry container, Facts facts) {
        return governs(version, container)
                ? Evaluator.evaluate(version.orElseThrow(), facts, instant).action()
                : Optional.empty();
    }

    /**
     * Returns an object's next action. A recalled or undeleted object neither moves out nor expires before its minimum
     * local stay ends.
     */
    public static Optional<Due> nextAction(Policy policy, Facts facts, Candidate candidate, Instant now) {
        Outlook outlook = Outlook.of(policy, facts);
        return outlook.nextDue(now, new Moves(candidate.tieredTo(),
                candidate.storagePolicy().map(StoragePolicyName::value))).or(() -> outlook.nextDue(now))
                .map(due -> outlook.sinceUse(due, now))
                .map(due -> candidate.stays()
                        .filter(until -> !(due.then() instanceof Action.Recall) && until.isAfter(due.at()))
                        .map(until -> new Due(until, due.rule(), due.then())).orElse(due))
                .filter(due -> !due.at().equals(Transitions.FOREVER));
    }

    /** A locked version may be hidden by a delete marker, but an old one stays. */
    private static boolean isLocked(Facts facts, Candidate candidate, Due due) {
        return due.then() instanceof Action.Expire && !facts.place().isCurrent()
                && candidate.lockedUntil().isAfter(due.at());
    }

    private static boolean wouldChange(Candidate candidate, Action action) {
        return switch (action) {
            case Action.Tier tier -> candidate.generation().length() > 0
                    && candidate.tieredTo().filter(tier.target()::equals).isEmpty();
            case Action.Store(String wanted) -> candidate.storagePolicy().filter(has -> !has.value().equals(wanted))
                    .isPresent();
            case Action.Recall _ -> candidate.tieredTo().isPresent();
            case Action.Expire _ -> true;
            case Action.Hold _,Action.Leave _,Action.Retain _ -> false;
        };
    }

    /** Delays a move until the previous one is released. Expiry and storage policy changes do not wait. */
    private static Optional<Due> afterRelease(Due due, Candidate candidate, Optional<Intent> open) {
        if (!candidate.intended() || open.filter(Intent::makesProtectionCopy).isPresent()
                || due.then() instanceof Action.Expire
                || due.then() instanceof Action.Store) {
            return Optional.of(due);
        }
        return open.map(Intent::state).filter(TransitionState.Committed.class::isInstance)
                .map(state -> ((TransitionState.Committed) state).releaseDue())
                .map(release -> release.isAfter(due.at()) ? new Due(release, due.rule(), due.then()) : due);
    }

    /** Whether a move that a rule of this policy has planned would not be committed any more. */
    private boolean wouldBeAbandoned(ContainerEntry container, Candidate candidate, Facts facts, Intent open) {
        return !(open.state() instanceof TransitionState.Committed)
                && open.cause() instanceof Cause.ByRule cause && cause.policy().equals(name())
                && PolicyGate.findRejectionReason(to, container, candidate, facts, open.movement(), cause, instant)
                        .isPresent();
    }

    private String name() {
        return to.or(() -> from).orElseThrow().policy().name();
    }

}
