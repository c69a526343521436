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

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.FileTimes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport.Problem;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.CandidateFilter;
import io.spillway.cluster.api.transition.Candidates.Changed;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Candidates.Placed;
import io.spillway.cluster.api.transition.Candidates.PlacedWalk;
import io.spillway.cluster.api.transition.Candidates.Review;
import io.spillway.cluster.api.transition.Candidates.Standing;
import io.spillway.cluster.api.transition.Candidates.Walk;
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
import io.spillway.tier.target.Target;
import io.spillway.tier.target.Targets;

/**
 * One run of a policy, on one thread. It works page by page, in constant memory.
 *
 * <p>It queries only objects that a placement rule may match. For the others, every placement rule is false (never
 * unknown, since no column is missing), so they stay whether or not a hold matches. Such an object counts for no rule
 * even if it was read, so that counts do not depend on how much the directory can filter.
 */
public final class PolicyRun {
    private static final int OBJECTS = 500;
    /** A periodic full scan ensures that a damaged index cannot hide an object for ever. */
    private static final Duration WHOLE_EVERY = Duration.ofDays(30);
    /**
     * A scan that found nothing saves its checkpoint only this often, so that idle containers need no write at each
     * run.
     */
    private static final Duration REVIEW_KEPT = Duration.ofHours(1);

    private final Candidates candidates;
    private final IntentJournal journal;
    private final Targets targets;
    private final RunRequest request;
    private final RunCourse course;
    private final Spending.Allowance allowance;
    private final Expirer expirer;
    private final StoragePolicyChanges stored;
    private final RunningCopies copies;
    private final Map<String, RuleTally> rules = new LinkedHashMap<>();
    private final Set<Problem> problems = new LinkedHashSet<>();
    private long containers;
    private long objects;
    private long passed;
    private long decided;
    /** The targets looked up for the current page, by name. */
    private final Map<String, Optional<Target>> found = new HashMap<>();
    private final Map<String, Boolean> emptied = new HashMap<>();
    /** Whether the current container has unscanned or unplanned work that the next run must revisit. */
    private boolean owing;
    private Optional<Retainer> retainer = Optional.empty();
    /** Whether rules depend on the locks that this run sets in the current container. */
    private boolean ownLocks;
    /** The current container, if it is protected. */
    private Optional<ContainerRef> withCopies = Optional.empty();

    public PolicyRun(Candidates candidates, IntentJournal journal, Targets targets, RunRequest request,
            Spending.Allowance allowance, Expirer expirer, RunCourse course) {
        this(candidates, journal, targets, request, allowance, expirer, course, new RunningCopies(journal, _ -> false));
    }

    public PolicyRun(Candidates candidates, IntentJournal journal, Targets targets, RunRequest request,
            Spending.Allowance allowance, Expirer expirer, RunCourse course, RunningCopies copies) {
        this.copies = copies;
        this.candidates = candidates;
        this.journal = journal;
        this.targets = targets;
        this.request = request;
        this.course = course;
        this.allowance = allowance;
        this.expirer = expirer;
        this.stored = new StoragePolicyChanges(journal, expirer::isInForce);
        for (Rule rule : request.policy().policy().rules()) {
            rules.put(rule.name(), new RuleTally(rule.name()));
        }
        RunReport before = course.before();
        before.rules().forEach(count -> rules.put(count.rule(), new RuleTally(count)));
        problems.addAll(before.problems());
        containers = before.containers();
        objects = before.objects();
        passed = before.passed();
        decided = objects - passed - before.staying();
    }

    /** Evaluates every object that the policy may move. An unreadable container is reported and skipped. */
    public RunReport run() throws ObjectStoreException {
        if (course.only().isPresent()) {
            container(course.only().get());
        } else if (course.goesOn()) {
            GovernedContainers.each(candidates, container -> GovernedContainers.governs(request.policy(), container),
                    course.after(), this::goesOnAfter);
        }
        return report();
    }

    private boolean goesOnAfter(ContainerEntry container) {
        container(container);
        boolean goesOn = course.goesOn();
        if (goesOn) {
            course.passed(container.name(), report());
        }
        return goesOn;
    }

    private RunReport report() {
        // Objects written during the run may be decided without having been counted.
        return new RunReport(containers, objects, passed, Math.max(0, objects - passed - decided),
                rules.values().stream().map(RuleTally::count).toList(),
                List.copyOf(problems));
    }

    private void container(ContainerEntry container) {
        containers++;
        try {
            Standing standing = candidates.standing(container.ref());
            Optional<Review> since = standing.reviews().stream().filter(this::isGood).findFirst();
            objects += standing.objects();
            owing = false;
            withCopies = Optional.of(container).filter(copies::mayBeIn).map(ContainerEntry::ref);
            stored.enter();
            expirer.enter();
            retainer = expirer.retainer(container);
            ownLocks = request.policy().policy().asksForOwnLocks() && candidates.hasObjectLock(container.ref());
            var folders = FolderFacts.at(request.instant(), candidates, container, request.policy().policy());
            // Noncurrent versions go first, so that a version that expires now is not evaluated again as noncurrent.
            if (request.policy().policy().judgesOld(since.isEmpty())) {
                lookAtOld(container, folders);
            }
            long looked = look(container, folders, since);
            problems.addAll(expirer.leave(container));
            List<Problem> unlocked = retainer.map(Retainer::problems).orElse(List.of());
            problems.addAll(unlocked);
            owing |= !unlocked.isEmpty();
            if (since.isPresent()) {
                passed += Math.max(0, standing.objects() - looked);
            }
            if (request.reach() == RunRequest.Reach.CHANGED && !owing && course.goesOn()
                    && (looked > 0 || since.filter(this::isFresh).isEmpty())) {
                candidates.reviewed(container.ref(),
                        new Review(request.policy().policy().name(), request.policy().number(), request.instant(),
                                standing.time(), since.map(Review::whole).orElse(request.instant())));
            }
        } catch (ObjectStoreException e) {
            problems.add(Problem.passedOver(container.name(), String.valueOf(e.getMessage())));
        }
    }

    /** Returns whether it is enough to scan the changes since this checkpoint. */
    private boolean isGood(Review review) {
        return request.reach() == RunRequest.Reach.CHANGED && !request.policy().policy().needsFullScans()
                && review.policy().equals(request.policy().policy().name())
                && review.version() == request.policy().number()
                && Duration.between(review.whole(), request.instant()).abs().compareTo(WHOLE_EVERY) < 0;
    }

    private boolean isFresh(Review review) {
        return Duration.between(review.instant(), request.instant()).abs().compareTo(REVIEW_KEPT) < 0;
    }

    /** Plans the due actions for current versions, and returns how many it scanned. */
    private long look(ContainerEntry container, FolderFacts folders, Optional<Review> since)
            throws ObjectStoreException {
        Walk walk = walk(container, folders, since);
        long looked = 0;
        Optional<List<Candidate>> page = walk.next(OBJECTS);
        while (page.isPresent() && course.goesOn()) {
            looked += page.get().size();
            found.clear();
            emptied.clear();
            folders.prefetch(page.get());
            List<Wanted> wanted = new ArrayList<>();
            for (Candidate candidate : page.get()) {
                object(folders.of(candidate), candidate).ifPresent(wanted::add);
            }
            carryOut(container, wanted);
            page = walk.next(OBJECTS);
        }
        owing |= page.isPresent();
        return looked;
    }

    /** Scans all noncurrent versions, because no index shows which have become due. */
    private void lookAtOld(ContainerEntry container, FolderFacts folders) throws ObjectStoreException {
        PlacedWalk walk = candidates.placed(container.ref());
        Optional<List<Placed>> page = walk.next(OBJECTS);
        while (page.isPresent() && course.goesOn()) {
            List<Wanted> wanted = new ArrayList<>();
            folders.prefetch(page.get().stream().map(Placed::version).toList());
            for (Placed old : page.get()) {
                objects++;
                object(folders.of(old.version()).withPlace(old.place()), old.version())
                        .ifPresent(wanted::add);
            }
            carryOut(container, wanted);
            page = walk.next(OBJECTS);
        }
        owing |= page.isPresent();
    }

    private void carryOut(ContainerEntry container, List<Wanted> wanted) throws ObjectStoreException {
        if (retainer.isPresent()) {
            // Change storage policies first, because locking modifies a version, which would then refuse the change.
            store(container);
            retainer.get().carryOut();
        }
        move(container, wanted);
        List<Wanted> left = new ArrayList<>();
        owing |= !expirer.expire(container, course::goesOn, new Expirer.Told() {
            @Override
            public void expired(String rule, long versions) {
                tally(rule).planned(versions);
            }

            @Override
            public void withoutCopy(Candidate version, Facts facts) {
                if (Evaluator.withoutCopy(request.policy(), facts,
                        request.instant()) instanceof Verdict.Apply placement) {
                    tally(placement.rule()).matched(version.generation().length());
                    wanted(version, placement).ifPresent(left::add);
                }
            }
        });
        move(container, left);
        store(container);
    }

    private void store(ContainerEntry container) throws ObjectStoreException {
        owing |= !stored.carryOut(container.ref(), (rule, versions) -> tally(rule).planned(versions));
    }

    private void move(ContainerEntry container, List<Wanted> wanted) throws ObjectStoreException {
        keepHere(container, wanted);
        allowance.keep();
        plan(container.ref(), wanted);
    }

    /** A move to be planned, with the counters of its rule. */
    private record Wanted(Generation generation, Cause cause, Movement movement, RuleTally tally,
            Optional<Instant> fileTime) {}

    /** Groups the intents that one command can plan together. */
    private record Way(Cause cause, Movement movement, RuleTally tally) {}

    private void plan(ContainerRef container, List<Wanted> page) throws ObjectStoreException {
        Map<Way, Map<Generation, Optional<Instant>>> ways = new LinkedHashMap<>();
        for (Wanted wanted : page) {
            ways.computeIfAbsent(new Way(wanted.cause(), wanted.movement(), wanted.tally()), _ -> new LinkedHashMap<>())
                    .put(wanted.generation(), wanted.fileTime());
        }
        for (var way : ways.entrySet()) {
            Map<Generation, Optional<Instant>> unplanned = way.getValue();
            plan(container, way.getKey(), unplanned).forEach(intent -> unplanned.remove(intent.generation()));
            if (withCopies.isPresent() && !unplanned.isEmpty()) {
                // Copies may have begun since the page was read.
                unplanned.keySet().removeIf(version -> !isFreeAfterCopy(version));
                var _ = plan(container, way.getKey(), unplanned);
            }
        }
    }

    private List<Intent> plan(ContainerRef container, Way way, Map<Generation, Optional<Instant>> fileTimes)
            throws ObjectStoreException {
        List<Intent> planned = journal.plan(container, List.copyOf(fileTimes.keySet()), way.cause(), way.movement(),
                version -> fileTimes.getOrDefault(version, Optional.empty()));
        way.tally().planned(planned.size());
        return planned;
    }

    private boolean isFreeAfterCopy(Generation version) {
        try {
            Obstacle left = withCopies.isEmpty() ? Obstacle.MOVE : copies.await(withCopies.get(), version, course);
            if (left == Obstacle.COPY) {
                owing = true;
                problems.add(new Problem(Problem.Kind.WAITS,
                        "some due objects are still being copied for protection; the next run moves them"));
            }
            return left == Obstacle.NONE;
        } catch (ObjectStoreException e) {
            owing = true;
            hindered("some due objects are left to the next run: " + e.getMessage());
            return false;
        }
    }

    private Walk walk(ContainerEntry container, FolderFacts folders, Optional<Review> since)
            throws ObjectStoreException {
        Policy policy = request.policy().policy();
        String account = container.account().value();
        String name = container.name().value();
        Predicate condition = folders.candidates(policy, request.instant());
        return since.map(review -> candidates.changed(container.ref(),
                new Changed(condition, policy.timed(account, name), review, request.instant())))
                .orElseGet(() -> everything(container, new CandidateFilter.Matching(condition, request.instant())));
    }

    private Walk everything(ContainerEntry container, CandidateFilter filter) {
        return new Walk() {
            private Optional<ObjectKey> after = Optional.empty();

            @Override
            public Optional<List<Candidate>> next(int limit) throws ObjectStoreException {
                List<Candidate> page = candidates.page(container.ref(), filter, after, limit);
                after = page.isEmpty() ? after : Optional.of(page.getLast().generation().key());
                return Optional.of(page).filter(found -> !found.isEmpty());
            }
        };
    }

    /**
     * Sets the policy's minimum stay before recalls start, so that no later run moves the objects out again at once.
     */
    private void keepHere(ContainerEntry container, List<Wanted> wanted) throws ObjectStoreException {
        Duration minStay = request.policy().policy().minStay();
        List<Generation> back = wanted.stream().filter(one -> one.movement() instanceof Movement.Recall)
                .map(Wanted::generation).toList();
        if (!minStay.isZero() && !back.isEmpty()) {
            journal.stay(container.ref(), back, request.instant().plus(minStay));
        }
    }

    /** Evaluates and counts an object, and returns the move to plan, if any. */
    private Optional<Wanted> object(Facts before, Candidate candidate) {
        retainer.ifPresent(locks -> locks.add(candidate, before, this::tally));
        // Evaluate with the new lock applied, or a move that it forbids would be uploaded and then abandoned.
        Facts facts = ownLocks ? retainer.orElseThrow().locked(candidate, before) : before;
        Verdict verdict = Evaluator.evaluate(request.policy(), facts, request.instant());
        if (isLeftAlone(verdict, facts)) {
            return Optional.empty();
        }
        verdict.unknownRules().forEach(rule -> tally(rule).unknown());
        return switch (verdict) {
            case Verdict.Stay _ -> Optional.empty();
            case Verdict.Apply apply -> {
                decided++;
                tally(apply.rule()).matched(candidate.generation().length());
                if (apply.then() instanceof Action.Expire then) {
                    expire(facts, candidate, apply, then);
                }
                yield wanted(candidate, apply);
            }
        };
    }

    /** Whether every placement rule is false; asked only where the verdict does not show it. */
    private boolean isLeftAlone(Verdict verdict, Facts facts) {
        return switch (verdict) {
            case Verdict.Stay stay when stay.unknownRules().isEmpty() -> true;
            case Verdict.Apply apply when !(apply.then() instanceof Action.Hold) -> false;
            case Verdict.Stay _,Verdict.Apply _ -> request.policy().policy()
                    .leavesAlone(new MemoryEvaluation(facts, request.instant()));
        };
    }

    private void expire(Facts facts, Candidate candidate, Verdict.Apply verdict, Action.Expire then) {
        if (Expirer.stays(candidate, request.instant())) {
            return;
        }
        tally(verdict.rule()).due(candidate.generation().length());
        if (expirer.isDue(facts)) {
            expirer.add(candidate, facts, verdict.rule(), then);
        } else {
            owing = true;
            hindered(
                    "rule \"" + verdict.rule()
                            + "\" expires some objects only later: a run as of a future time never deletes early");
        }
    }

    private Optional<Wanted> wanted(Candidate candidate, Verdict.Apply verdict) {
        if (verdict.then() instanceof Action.Store then) {
            if (StoragePolicyChanges.isDue(candidate, then, request.instant())) {
                tally(verdict.rule()).due(candidate.generation().length());
                stored.add(candidate, verdict.rule(), then);
            }
            return Optional.empty();
        }
        Optional<Movement> movement = switch (verdict.then()) {
            case Action.Hold _,Action.Leave _,Action.Expire _,Action.Store _,Action.Retain _ -> Optional.empty();
            case Action.Tier tier -> tier(candidate, tier, makesRoom(verdict.rule()));
            case Action.Recall _ -> candidate.tieredTo().map(Movement.Recall::new);
        };
        // A capacity rule does not wait for protection copies, because it selected only objects without an open intent.
        if (movement.isEmpty() || candidate.intended() && (candidate.target().isPresent() || makesRoom(verdict.rule())
                || !isFreeAfterCopy(candidate.generation()))) {
            return Optional.empty();
        }
        RuleTally tally = tally(verdict.rule());
        tally.due(candidate.generation().length());
        if (movement.get() instanceof Movement.Tier && isHeldBack(candidate, verdict)) {
            return Optional.empty();
        }
        return Optional.of(new Wanted(candidate.generation(),
                new Cause.ByRule(verdict.policy(), verdict.version(), verdict.rule(), request.instant()),
                movement.get(), tally, FileTimes.mtime(candidate.metadata())));
    }

    private boolean makesRoom(String name) {
        return request.policy().policy().rules().stream()
                .anyMatch(rule -> rule.name().equals(name) && rule.pressure() != null);
    }

    /** Whether the move has to wait for the next day or month of the policy's budget. */
    private boolean isHeldBack(Candidate candidate, Verdict.Apply verdict) {
        Optional<Problem> reason = verdict.then() instanceof Action.Tier tier
                ? allowance.take(tier.target(), candidate.generation().length(), makesRoom(verdict.rule()))
                : Optional.empty();
        reason.ifPresent(problems::add);
        owing |= reason.isPresent();
        return reason.isPresent();
    }

    /**
     * Returns the move, unless the object is empty, already there, or within its stay after a recall. Capacity rules
     * also skip tiered objects, which free no local space.
     */
    private Optional<Movement> tier(Candidate candidate, Action.Tier tier, boolean makesRoom) {
        if (candidate.generation().length() == 0 || candidate.tieredTo().filter(tier.target()::equals).isPresent()
                || candidate.tieredTo().isPresent() && (makesRoom || candidate.local())
                || candidate.stays().filter(request.instant()::isBefore).isPresent()) {
            return Optional.empty();
        }
        if (emptied.computeIfAbsent(tier.target(), name -> targets.evacuation(name).isPresent())) {
            owing = true;
            hindered("target " + tier.target()
                    + " is being emptied, so objects for it are not planned; name another one in the policy");
            return Optional.empty();
        }
        Optional<Target> target = target(tier.target());
        if (target.isEmpty()) {
            owing = true;
            hindered(
                    "target " + tier.target()
                            + " cannot be written to, so objects for it are not planned; see: spillway target list");
        }
        return target.map(open -> new Movement.Tier(open.name(), open.fingerprint(), open.storageClass(),
                tier.keepLocal(), candidate.tieredTo()));
    }

    private void hindered(String reason) {
        problems.add(new Problem(Problem.Kind.HINDERS, reason));
    }

    private Optional<Target> target(String name) {
        return found.computeIfAbsent(name, targets::find);
    }

    private RuleTally tally(String rule) {
        return rules.computeIfAbsent(rule, RuleTally::new);
    }
}
