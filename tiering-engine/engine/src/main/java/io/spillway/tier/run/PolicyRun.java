package io.spillway.tier.run;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.FileTimes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport.Problem;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.CandidateFilter;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Candidates.IncrementalScan;
import io.spillway.cluster.api.transition.Candidates.NoncurrentCursor;
import io.spillway.cluster.api.transition.Candidates.Placed;
import io.spillway.cluster.api.transition.Candidates.Review;
import io.spillway.cluster.api.transition.Candidates.Standing;
import io.spillway.cluster.api.transition.Candidates.VersionCursor;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.policy.Policy;
import io.spillway.policy.Rule;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.evaluation.Evaluator;
import io.spillway.policy.evaluation.Verdict;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.predicate.MemoryEvaluation;
import io.spillway.policy.predicate.Predicate;
import io.spillway.tier.journal.IntentJournal;
import io.spillway.tier.run.RunningCopies.Obstacle;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.Targets;

/**
 * One run of a policy, on one thread. It works page by page, in constant memory.
 *
 * <p>It queries only objects that a placement rule may match. For the others, every placement rule is false (never
 * unknown, since no column is missing), so they stay whether or not a hold matches. Such an object counts for no rule
 * even if it was read, so that counts do not depend on how much the directory can filter.
 */
public final class PolicyRun {
    private static final int PAGE_SIZE = 500;
    /** A periodic full scan ensures that a damaged index cannot hide an object for ever. */
    private static final Duration FULL_SCAN_INTERVAL = Duration.ofDays(30);
    /**
     * A scan that found nothing saves its checkpoint only this often, so that idle containers need no write at each
     * run.
     */
    private static final Duration IDLE_CHECKPOINT_INTERVAL = Duration.ofHours(1);

    private final Candidates candidates;
    private final IntentJournal journal;
    private final Targets targets;
    private final RunRequest request;
    private final RunControl control;
    private final Spending.Allowance allowance;
    private final Expirer expirer;
    private final StoragePolicyChanges storagePolicyChanges;
    private final RunningCopies copies;
    private final Map<String, RuleTally> rules = new LinkedHashMap<>();
    private final Set<Problem> problems = new LinkedHashSet<>();
    private long containers;
    private long objects;
    private long skippedUnchanged;
    private long decided;
    /** The targets looked up for the current page, by name. */
    private final Map<String, Optional<Target>> targetCache = new HashMap<>();
    private final Map<String, Boolean> evacuatingByTarget = new HashMap<>();
    /** Whether the current container has unscanned or unplanned work that the next run must revisit. */
    private boolean needsRescan;
    private Optional<Retainer> retainer = Optional.empty();
    /** Whether rules depend on the locks that this run sets in the current container. */
    private boolean ownLocks;
    private final OffSiteMirrors mirrors;
    /** Gives the target, or the pair, to which a rule's target leads in the current container. */
    private UnaryOperator<String> destination = UnaryOperator.identity();
    /** The current container, if it is protected. */
    private Optional<ContainerRef> protectedContainer = Optional.empty();

    public PolicyRun(Candidates candidates, IntentJournal journal, Targets targets, RunRequest request,
            Spending.Allowance allowance, Expirer expirer, RunControl control) {
        this(candidates, journal, targets, request, allowance, expirer, control, new RunningCopies(journal,
                _ -> false), OffSiteMirrors.NONE);
    }

    public PolicyRun(Candidates candidates, IntentJournal journal, Targets targets, RunRequest request,
            Spending.Allowance allowance, Expirer expirer, RunControl control, RunningCopies copies,
            OffSiteMirrors mirrors) {
        this.copies = copies;
        this.mirrors = mirrors;
        this.candidates = candidates;
        this.journal = journal;
        this.targets = targets;
        this.request = request;
        this.control = control;
        this.allowance = allowance;
        this.expirer = expirer;
        this.storagePolicyChanges = new StoragePolicyChanges(journal, expirer::isInForce);
        for (Rule rule : request.policy().policy().rules()) {
            rules.put(rule.name(), new RuleTally(rule.name()));
        }
        RunReport before = control.before();
        before.rules().forEach(count -> rules.put(count.rule(), new RuleTally(count)));
        problems.addAll(before.problems());
        containers = before.containers();
        objects = before.objects();
        skippedUnchanged = before.passed();
        decided = objects - skippedUnchanged - before.staying();
    }

    /** Evaluates every object that the policy may move. An unreadable container is reported and skipped. */
    public RunReport run() throws ObjectStoreException {
        if (control.only().isPresent()) {
            scanContainer(control.only().get());
        } else if (control.shouldContinue()) {
            GovernedContainers.forEach(candidates, container -> GovernedContainers.governs(request.policy(), container),
                    control.resumeAfter(), this::scanAndCheckpoint);
        }
        return report();
    }

    private boolean scanAndCheckpoint(ContainerEntry container) {
        scanContainer(container);
        boolean shouldContinue = control.shouldContinue();
        if (shouldContinue) {
            control.onContainerDone(container.name(), report());
        }
        return shouldContinue;
    }

    private RunReport report() {
        // Objects written during the run may be decided without having been counted.
        return new RunReport(containers, objects, skippedUnchanged, Math.max(0, objects - skippedUnchanged - decided),
                rules.values().stream().map(RuleTally::toRuleCount).toList(),
                List.copyOf(problems));
    }

    private void scanContainer(ContainerEntry container) {
        containers++;
        Map<String, String> known = new HashMap<>();
        destination = target -> known.computeIfAbsent(target, _ -> mirrors.destination(container, target));
        try {
            Standing standing = candidates.scanState(container.ref());
            // A target's location can change without a change of the policy or of the objects there.
            Optional<Review> since = mirrors.lacksOffSiteCopies(container)
                    ? Optional.empty()
                    : standing.reviews().stream().filter(this::allowsIncrementalScan).findFirst();
            objects += standing.objects();
            needsRescan = false;
            protectedContainer = Optional.of(container).filter(copies::isProtected).map(ContainerEntry::ref);
            storagePolicyChanges.beginBucket();
            expirer.beginBucket();
            retainer = expirer.retainer(container);
            ownLocks = request.policy().policy().dependsOnOwnLocks() && candidates.hasObjectLock(container.ref());
            var folders = FolderFacts.forInstant(request.instant(), candidates, container, request.policy().policy());
            // Noncurrent versions go first, so that a version that expires now is not evaluated again as noncurrent.
            if (request.policy().policy().appliesToNoncurrent(since.isEmpty())) {
                scanNoncurrentVersions(container, folders);
            }
            long scanned = scanCurrentVersions(container, folders, since);
            problems.addAll(expirer.endBucket(container));
            List<Problem> unlocked = retainer.map(Retainer::problems).orElse(List.of());
            problems.addAll(unlocked);
            needsRescan |= !unlocked.isEmpty();
            if (since.isPresent()) {
                skippedUnchanged += Math.max(0, standing.objects() - scanned);
            }
            if (request.reach() == RunRequest.Reach.CHANGED && !needsRescan && control.shouldContinue()
                    && (scanned > 0 || since.filter(this::isFresh).isEmpty())) {
                candidates.saveReview(container.ref(),
                        new Review(request.policy().policy().name(), request.policy().number(), request.instant(),
                                standing.time(), since.map(Review::whole).orElse(request.instant())));
            }
        } catch (ObjectStoreException e) {
            problems.add(Problem.skippedBucket(container.name(), String.valueOf(e.getMessage())));
        }
    }

    /** Returns whether it is enough to scan the changes since this checkpoint. */
    private boolean allowsIncrementalScan(Review review) {
        return request.reach() == RunRequest.Reach.CHANGED && !request.policy().policy().needsFullScans()
                && review.policy().equals(request.policy().policy().name())
                && review.version() == request.policy().number()
                && Duration.between(review.whole(), request.instant()).abs().compareTo(FULL_SCAN_INTERVAL) < 0;
    }

    private boolean isFresh(Review review) {
        return Duration.between(review.instant(), request.instant()).abs().compareTo(IDLE_CHECKPOINT_INTERVAL) < 0;
    }

    /** Plans the due actions for current versions, and returns how many it scanned. */
    private long scanCurrentVersions(ContainerEntry container, FolderFacts folders, Optional<Review> since)
            throws ObjectStoreException {
        VersionCursor walk = openVersionCursor(container, folders, since);
        long scanned = 0;
        Optional<List<Candidate>> page = walk.next(PAGE_SIZE);
        while (page.isPresent() && control.shouldContinue()) {
            scanned += page.get().size();
            targetCache.clear();
            evacuatingByTarget.clear();
            folders.prefetch(page.get());
            List<PendingMove> wanted = new ArrayList<>();
            for (Candidate candidate : page.get()) {
                evaluateObject(folders.of(candidate), candidate).ifPresent(wanted::add);
            }
            applyPage(container, wanted);
            page = walk.next(PAGE_SIZE);
        }
        needsRescan |= page.isPresent();
        return scanned;
    }

    /** Scans all noncurrent versions, because no index shows which have become due. */
    private void scanNoncurrentVersions(ContainerEntry container, FolderFacts folders) throws ObjectStoreException {
        NoncurrentCursor walk = candidates.scanNoncurrent(container.ref());
        Optional<List<Placed>> page = walk.next(PAGE_SIZE);
        while (page.isPresent() && control.shouldContinue()) {
            List<PendingMove> wanted = new ArrayList<>();
            folders.prefetch(page.get().stream().map(Placed::version).toList());
            for (Placed old : page.get()) {
                objects++;
                evaluateObject(folders.of(old.version()).withRank(old.place()), old.version())
                        .ifPresent(wanted::add);
            }
            applyPage(container, wanted);
            page = walk.next(PAGE_SIZE);
        }
        needsRescan |= page.isPresent();
    }

    private void applyPage(ContainerEntry container, List<PendingMove> wanted) throws ObjectStoreException {
        if (retainer.isPresent()) {
            // Change storage policies first, because locking modifies a version, which would then refuse the change.
            applyStoragePolicyChanges(container);
            retainer.get().applyLocks();
        }
        planMoves(container, wanted);
        List<PendingMove> left = new ArrayList<>();
        needsRescan |= !expirer.expire(container, control::shouldContinue, new Expirer.ExpiryListener() {
            @Override
            public void onExpired(String rule, long versions) {
                tally(rule).addPlanned(versions);
            }

            @Override
            public void onMissingReplica(Candidate version, Facts facts) {
                if (Evaluator.evaluateWithoutSiteReplica(request.policy(), facts,
                        request.instant()) instanceof Verdict.Apply placement) {
                    tally(placement.rule()).addMatched(version.generation().length());
                    toPendingMove(version, placement).ifPresent(left::add);
                }
            }
        });
        planMoves(container, left);
        applyStoragePolicyChanges(container);
    }

    private void applyStoragePolicyChanges(ContainerEntry container) throws ObjectStoreException {
        needsRescan |= !storagePolicyChanges.applyChanges(container.ref(), (rule, versions) -> tally(rule)
                .addPlanned(versions));
    }

    private void planMoves(ContainerEntry container, List<PendingMove> wanted) throws ObjectStoreException {
        applyMinStay(container, wanted);
        allowance.save();
        plan(container.ref(), wanted);
    }

    /** A move to be planned, with the counters of its rule. */
    private record PendingMove(Generation generation, Cause cause, Movement movement, RuleTally tally,
            Optional<Instant> fileTime) {}

    /** Groups the intents that one command can plan together. */
    private record PlanGroup(Cause cause, Movement movement, RuleTally tally) {}

    private void plan(ContainerRef container, List<PendingMove> page) throws ObjectStoreException {
        Map<PlanGroup, Map<Generation, Optional<Instant>>> groups = new LinkedHashMap<>();
        for (PendingMove wanted : page) {
            groups.computeIfAbsent(new PlanGroup(wanted.cause(), wanted.movement(), wanted.tally()),
                    _ -> new LinkedHashMap<>())
                    .put(wanted.generation(), wanted.fileTime());
        }
        for (var group : groups.entrySet()) {
            Map<Generation, Optional<Instant>> unplanned = group.getValue();
            plan(container, group.getKey(), unplanned).forEach(intent -> unplanned.remove(intent.generation()));
            if (protectedContainer.isPresent() && !unplanned.isEmpty()) {
                // Copies may have begun since the page was read.
                unplanned.keySet().removeIf(version -> !isFreeAfterCopy(version));
                var _ = plan(container, group.getKey(), unplanned);
            }
        }
    }

    private List<Intent> plan(ContainerRef container, PlanGroup group, Map<Generation, Optional<Instant>> fileTimes)
            throws ObjectStoreException {
        List<Intent> planned = journal.plan(container, List.copyOf(fileTimes.keySet()), group.cause(), group.movement(),
                version -> fileTimes.getOrDefault(version, Optional.empty()));
        group.tally().addPlanned(planned.size());
        return planned;
    }

    private boolean isFreeAfterCopy(Generation version) {
        try {
            Obstacle left = protectedContainer.isEmpty()
                    ? Obstacle.MOVE
                    : copies.await(protectedContainer.get(),
                            version, control);
            if (left == Obstacle.COPY) {
                needsRescan = true;
                problems.add(new Problem(Problem.Kind.WAITS,
                        "some due objects are still being copied for protection; the next run moves them"));
            }
            return left == Obstacle.NONE;
        } catch (ObjectStoreException e) {
            needsRescan = true;
            reportObstacle("some due objects are left to the next run: " + e.getMessage());
            return false;
        }
    }

    private VersionCursor openVersionCursor(ContainerEntry container, FolderFacts folders, Optional<Review> since)
            throws ObjectStoreException {
        Policy policy = request.policy().policy();
        String account = container.account().value();
        String name = container.name().value();
        Predicate condition = folders.candidateFilter(policy, request.instant());
        return since.map(review -> candidates.scanChanged(container.ref(),
                new IncrementalScan(condition, policy.timeConditions(account, name), review, request.instant())))
                .orElseGet(() -> fullScan(container, new CandidateFilter.Matching(condition, request.instant())));
    }

    private VersionCursor fullScan(ContainerEntry container, CandidateFilter filter) {
        return new VersionCursor() {
            private Optional<ObjectKey> after = Optional.empty();

            @Override
            public Optional<List<Candidate>> next(int limit) throws ObjectStoreException {
                List<Candidate> page = candidates.page(container.ref(), filter, after, limit);
                after = page.isEmpty() ? after : Optional.of(page.getLast().generation().key());
                return Optional.of(page).filter(targetCache -> !targetCache.isEmpty());
            }
        };
    }

    /**
     * Sets the policy's minimum stay before recalls start, so that no later run moves the objects out again at once.
     */
    private void applyMinStay(ContainerEntry container, List<PendingMove> wanted) throws ObjectStoreException {
        Duration minStay = request.policy().policy().minStay();
        List<Generation> back = wanted.stream().filter(one -> one.movement() instanceof Movement.Recall)
                .map(PendingMove::generation).toList();
        if (!minStay.isZero() && !back.isEmpty()) {
            journal.keepLocalUntil(container.ref(), back, request.instant().plus(minStay));
        }
    }

    /** Evaluates and counts an object, and returns the move to plan, if any. */
    private Optional<PendingMove> evaluateObject(Facts before, Candidate candidate) {
        retainer.ifPresent(locks -> locks.add(candidate, before, this::tally));
        // Evaluate with the new lock applied, or a move that it forbids would be uploaded and then abandoned.
        Facts facts = ownLocks ? retainer.orElseThrow().factsAfterLock(candidate, before) : before;
        Verdict verdict = Evaluator.evaluate(request.policy(), facts, request.instant());
        if (matchesNoPlacementRule(verdict, facts)) {
            return Optional.empty();
        }
        verdict.unknownRules().forEach(rule -> tally(rule).addUnknown());
        return switch (verdict) {
            case Verdict.Stay _ -> Optional.empty();
            case Verdict.Apply apply -> {
                decided++;
                tally(apply.rule()).addMatched(candidate.generation().length());
                if (apply.then() instanceof Action.Expire then) {
                    expire(facts, candidate, apply, then);
                }
                yield toPendingMove(candidate, apply);
            }
        };
    }

    /** Whether every placement rule is false; asked only where the verdict does not show it. */
    private boolean matchesNoPlacementRule(Verdict verdict, Facts facts) {
        return switch (verdict) {
            case Verdict.Stay stay when stay.unknownRules().isEmpty() -> true;
            case Verdict.Apply apply when !(apply.then() instanceof Action.Hold) -> false;
            case Verdict.Stay _,Verdict.Apply _ -> request.policy().policy()
                    .leavesAlone(new MemoryEvaluation(facts, request.instant()));
        };
    }

    private void expire(Facts facts, Candidate candidate, Verdict.Apply verdict, Action.Expire then) {
        if (Expirer.hasActiveStay(candidate, request.instant())) {
            return;
        }
        tally(verdict.rule()).addDue(candidate.generation().length());
        if (expirer.isDue(facts)) {
            expirer.add(candidate, facts, verdict.rule(), then);
        } else {
            needsRescan = true;
            reportObstacle(
                    "rule \"" + verdict.rule()
                            + "\" expires some objects only later: a run as of a future time never deletes early");
        }
    }

    /**
     * Takes back a move to a target at the site that still waits out its grace, if the bucket has become protected since.
     *
     * @return the version as it is afterwards
     */
    private Candidate revokeMoveWithoutMirror(Candidate candidate) {
        if (protectedContainer.isEmpty() || !candidate.local()
                || candidate.tieredTo().filter(place -> !destination.apply(place).equals(place)).isEmpty()) {
            return candidate;
        }
        try {
            Generation version = candidate.generation();
            Optional<Candidate> after = mirrors.revokeCommittedMove(protectedContainer.get(), version)
                    ? candidates.findVersion(protectedContainer.get(), version.key(), version.version())
                    : Optional.empty();
            if (after.isPresent()) {
                return after.get();
            }
            reportObstacle("some objects get their off-site copy only from a run after their release");
        } catch (ObjectStoreException e) {
            reportObstacle("some due objects are left to the next run: " + e.getMessage());
        }
        needsRescan = true;
        return candidate;
    }

    private Optional<PendingMove> toPendingMove(Candidate scanned, Verdict.Apply verdict) {
        Candidate candidate = verdict.then() instanceof Action.Tier && !isCapacityRule(verdict.rule())
                ? revokeMoveWithoutMirror(scanned)
                : scanned;
        if (verdict.then() instanceof Action.Store then) {
            if (StoragePolicyChanges.isDue(candidate, then, request.instant())) {
                tally(verdict.rule()).addDue(candidate.generation().length());
                storagePolicyChanges.add(candidate, verdict.rule(), then);
            }
            return Optional.empty();
        }
        Optional<Movement> movement = switch (verdict.then()) {
            case Action.Hold _,Action.Leave _,Action.Expire _,Action.Store _,Action.Retain _ -> Optional.empty();
            case Action.Tier tier -> tierMovement(candidate,
                    new Action.Tier(destination.apply(tier.target()), tier.keepLocal()),
                    isCapacityRule(verdict.rule()));
            case Action.Recall _ -> candidate.tieredTo().map(Movement.Recall::new);
        };
        // A capacity rule does not wait for protection copies, because it selected only objects without an open intent.
        if (movement.isEmpty() || candidate.intended() && (candidate.target().isPresent()
                || isCapacityRule(verdict.rule())
                || !isFreeAfterCopy(candidate.generation()))) {
            return Optional.empty();
        }
        RuleTally tally = tally(verdict.rule());
        tally.addDue(candidate.generation().length());
        if (movement.get() instanceof Movement.Tier && isOverBudget(candidate, verdict)) {
            return Optional.empty();
        }
        return Optional.of(new PendingMove(candidate.generation(),
                new Cause.ByRule(verdict.policy(), verdict.version(), verdict.rule(), request.instant()),
                movement.get(), tally, FileTimes.mtime(candidate.metadata())));
    }

    private boolean isCapacityRule(String name) {
        return request.policy().policy().rules().stream()
                .anyMatch(rule -> rule.name().equals(name) && rule.pressure() != null);
    }

    /** Whether the move has to wait for the next day or month of the policy's budget. */
    private boolean isOverBudget(Candidate candidate, Verdict.Apply verdict) {
        Optional<Problem> reason = verdict.then() instanceof Action.Tier tier
                ? allowance.tryCharge(tier.target(), candidate.generation().length(), isCapacityRule(verdict.rule()))
                : Optional.empty();
        reason.ifPresent(problems::add);
        needsRescan |= reason.isPresent();
        return reason.isPresent();
    }

    /**
     * Returns the move, unless the object is empty, already there, or within its stay after a recall. Capacity rules
     * also skip tiered objects, which free no local space.
     */
    private Optional<Movement> tierMovement(Candidate candidate, Action.Tier tier, boolean isCapacityRule) {
        if (candidate.generation().length() == 0 || candidate.tieredTo().filter(tier.target()::equals).isPresent()
                || candidate.tieredTo().isPresent() && (isCapacityRule || candidate.local())
                || candidate.stays().filter(request.instant()::isBefore).isPresent()) {
            return Optional.empty();
        }
        if (evacuatingByTarget.computeIfAbsent(tier.target(), name -> targets.evacuation(name).isPresent())) {
            needsRescan = true;
            reportObstacle("target " + tier.target()
                    + " is being emptied, so objects for it are not planned; name another one in the policy");
            return Optional.empty();
        }
        Optional<Target> target = target(tier.target());
        if (target.isEmpty()) {
            needsRescan = true;
            reportObstacle(
                    "target " + tier.target()
                            + " cannot be written to, so objects for it are not planned; see: spillway target list");
        }
        return target.map(open -> new Movement.Tier(open.name(), open.fingerprint(), open.storageClass(),
                tier.keepLocal(), candidate.tieredTo()));
    }

    private void reportObstacle(String reason) {
        problems.add(new Problem(Problem.Kind.HINDERS, reason));
    }

    private Optional<Target> target(String name) {
        return targetCache.computeIfAbsent(name, targets::find);
    }

    private RuleTally tally(String rule) {
        return rules.computeIfAbsent(rule, RuleTally::new);
    }
}
