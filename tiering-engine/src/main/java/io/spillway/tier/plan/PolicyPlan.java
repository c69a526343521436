package io.spillway.tier.plan;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.CandidateFilter;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Candidates.Placed;
import io.spillway.cluster.api.transition.Candidates.PlacedWalk;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.SiteCopies;
import io.spillway.cluster.api.transition.SiteCopies.Answer;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.due.Moves;
import io.spillway.policy.due.Outlook;
import io.spillway.policy.due.Outlook.Due;
import io.spillway.policy.evaluation.Evaluator;
import io.spillway.policy.evaluation.RuleNotices;
import io.spillway.policy.evaluation.Verdict;
import io.spillway.policy.fact.Facts;
import io.spillway.tier.run.FolderFacts;
import io.spillway.tier.run.GovernedContainers;
import io.spillway.tier.run.PolicyGate;
import io.spillway.tier.run.Retainer;

/**
 * Compares the version of a policy that is in force with the one that would follow. Reads every object of the buckets that
 * either governs, page by page, and changes nothing.
 *
 * @param copies at another site, which rules may require
 * @param from the version in force; empty for a new policy
 * @param to the version that would follow; empty when the policy is to end
 * @param instant that decides what moves now
 */
public record PolicyPlan(Candidates candidates, Transitions transitions, SiteCopies copies,
        Optional<PolicyVersion> from, Optional<PolicyVersion> to, Instant instant) {
    /** How far a plan looks ahead. */
    public static final Duration AHEAD = Duration.ofDays(30);
    private static final int OBJECTS = 500;
    /** Of each kind: enough to see whether a rule means what its author meant. */
    private static final int EXAMPLES = 3;

    /** Buckets by name: which the policy would gain, lose and keep. */
    public record Buckets(List<String> gained, List<String> lost, List<String> kept) {}

    /** Objects and their bytes. */
    public record Amount(long objects, long bytes) {
        static final Amount NONE = new Amount(0, 0);

        Amount plus(long size) {
            return new Amount(objects + 1, bytes + size);
        }
    }

    /** What one rule would do: objects that it holds, moves now, and moves within {@link #AHEAD}. */
    public record RuleEffect(Amount held, Amount now, Amount soon) {
        static final RuleEffect NONE = new RuleEffect(Amount.NONE, Amount.NONE, Amount.NONE);
    }

    /**
     * What the change would do to one object; most have none.
     *
     * @param moves when and by which rule its bytes move, if they do within {@link #AHEAD}
     * @param holdEnds whether a rule holds it now and none would then
     * @param moveEnds whether a move that is under way would be given up
     */
    public record Effect(ContainerName bucket, ObjectKey key, long bytes, Optional<Due> moves, boolean holdEnds,
            boolean moveEnds) {}

    /**
     * What the change would do.
     *
     * @param rules of the version that would follow, in its order
     * @param holdsEnding objects that a rule holds now and none would then
     * @param movesEnding objects whose move is under way and would be given up
     * @param fetched objects that move within {@link #AHEAD} out of a target that alone has them, by its name
     * @param braked buckets in which too much is due to expire now for the brake to let it go
     * @param uncopied buckets in which objects are due to expire and stay, since no copy of theirs counts
     * @param examples a few effects of each kind
     * @param problems buckets that could not be read
     * @param notices of rules that match nothing, or that depend on which age they read
     */
    public record Found(Buckets buckets, long objects, Map<String, RuleEffect> rules, Amount holdsEnding,
            Amount movesEnding, Map<String, Amount> fetched, List<Braked> braked, List<Uncopied> uncopied,
            List<Effect> examples, List<String> problems, List<String> notices) {
        /** The same with these notices first. */
        public Found after(List<String> first) {
            return new Found(buckets, objects, rules, holdsEnding, movesEnding, fetched, braked, uncopied, examples,
                    problems, Stream.concat(first.stream(), notices.stream()).toList());
        }
    }

    /** @param reason why, and what can be done */
    public record Uncopied(ContainerName bucket, long objects, String reason) {}

    /**
     * Of the objects of a bucket, old versions too, so many would expire now, and so many wait for a person. The two are
     * estimates where it is the bytes that the brake stops, and objects differ in size.
     */
    public record Braked(ContainerName bucket, long expiring, long waiting, long objects) {}

    /** Which buckets the change concerns, as they are now. */
    public Buckets buckets() throws ObjectStoreException {
        var buckets = new Buckets(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        each(container -> {
            List<String> list = !governs(from, container)
                    ? buckets.gained()
                    : governs(to, container) ? buckets.kept() : buckets.lost();
            list.add(container.name().value());
            return true;
        });
        return buckets;
    }

    /**
     * Looks at every object.
     *
     * @param looked is told how many it has looked at so far
     * @param goesOn asked before each page; the plan of one that may not go on is of no use
     */
    public Found find(LongConsumer looked, BooleanSupplier goesOn) throws ObjectStoreException {
        var count = new Count(new LinkedHashMap<>());
        to.ifPresent(version -> version.policy().rules().forEach(
                rule -> count.rules.put(rule.name(), RuleEffect.NONE)));
        List<String> problems = new ArrayList<>();
        each(container -> {
            count.enter();
            FolderFacts folders = folders(container);
            try {
                Optional<ObjectKey> after = Optional.empty();
                List<Candidate> page = page(container, after);
                while (!page.isEmpty() && goesOn.getAsBoolean()) {
                    folders.prefetch(page);
                    for (Candidate candidate : page) {
                        count.add(container, folders.of(candidate), candidate);
                    }
                    looked.accept(count.objects);
                    page = page(container, Optional.of(page.getLast().generation().key()));
                }
                findOld(container, count, looked, goesOn);
                count.leave(container);
            } catch (ObjectStoreException e) {
                problems.add("bucket " + container.name() + " could not be read: " + e.getMessage());
            }
            return goesOn.getAsBoolean();
        });
        return new Found(buckets(), count.objects, count.rules, count.holdsEnding, count.movesEnding, count.fetched,
                count.braked, count.uncopied, count.examples, problems,
                count.notices.map(notices -> notices.found(count.rules.keySet().stream()
                        .filter(rule -> !RuleEffect.NONE.equals(count.rules.get(rule))).collect(Collectors.toSet())))
                        .orElse(List.of()));
    }

    private void findOld(ContainerEntry container, Count count, LongConsumer looked, BooleanSupplier goesOn)
            throws ObjectStoreException {
        if (Stream.of(from, to).flatMap(Optional::stream).noneMatch(version -> version.policy().judgesOld(true))) {
            return;
        }
        FolderFacts folders = folders(container);
        PlacedWalk walk = candidates.placed(container.ref());
        Optional<List<Placed>> page = walk.next(OBJECTS);
        while (page.isPresent() && goesOn.getAsBoolean()) {
            for (Placed old : page.get()) {
                count.add(container, folders.of(old.version()).withPlace(old.place()), old.version());
            }
            looked.accept(count.objects);
            page = walk.next(OBJECTS);
        }
    }

    /**
     * Effects of the objects behind one, by bucket and key.
     *
     * @param last is told the last object that was looked at, to go on behind it; nothing when there are no more
     */
    public List<Effect> effects(Optional<ContainerName> bucket, Optional<ObjectKey> after, Last last)
            throws ObjectStoreException {
        List<Effect> effects = new ArrayList<>();
        // The bucket itself comes first again, behind the key.
        boolean[] found = {false};
        each(container -> {
            int order = bucket.map(name -> container.name().value().compareTo(name.value())).orElse(1);
            if (order < 0) {
                return true;
            }
            FolderFacts folders = folders(container);
            List<Candidate> page = page(container, order == 0 ? after : Optional.empty());
            folders.prefetch(page);
            for (Candidate candidate : page) {
                effect(container, folders.of(candidate), candidate).ifPresent(effects::add);
            }
            if (!page.isEmpty()) {
                found[0] = true;
                last.at(container.name(), page.getLast().generation().key());
            }
            return !found[0];
        });
        return effects;
    }

    /** Told where a page of effects ended. */
    public interface Last {
        void at(ContainerName bucket, ObjectKey key);
    }

    /** Every container that the policy governs now or would then. */
    private void each(GovernedContainers.Visit visit) throws ObjectStoreException {
        GovernedContainers.each(candidates, container -> governs(from, container) || governs(to, container),
                Optional.empty(), visit);
    }

    private FolderFacts folders(ContainerEntry container) {
        return new FolderFacts(candidates, container,
                Stream.concat(from.stream(), to.stream()).map(PolicyVersion::policy).toArray(Policy[]::new));
    }

    private static boolean governs(Optional<PolicyVersion> version, ContainerEntry container) {
        return version.filter(known -> GovernedContainers.governs(known, container)).isPresent();
    }

    private List<Candidate> page(ContainerEntry container, Optional<ObjectKey> after) throws ObjectStoreException {
        return candidates.page(container.ref(), CandidateFilter.ALL, after, OBJECTS);
    }

    private Optional<Effect> effect(ContainerEntry container, Facts facts, Candidate candidate)
            throws ObjectStoreException {
        Optional<Action> before = action(from, container, facts);
        Optional<Action> then = action(to, container, facts);
        Optional<Intent> open = candidate.intended()
                ? transitions.latest(container.ref(), candidate.generation())
                : Optional.empty();
        Optional<Due> moves = governs(to, container)
                ? next(to.orElseThrow().policy(), facts, candidate, instant)
                        .filter(due -> isToMove(candidate, due.then()))
                        .flatMap(due -> afterRelease(due, candidate, open))
                        .filter(due -> !due.at().isAfter(instant.plus(AHEAD)) && !isLocked(facts, candidate, due))
                : Optional.empty();
        boolean holdEnds = before.filter(Action.Hold.class::isInstance).isPresent()
                && then.filter(Action.Hold.class::isInstance).isEmpty();
        boolean moveEnds = facts.place().isCurrent() && open.isPresent()
                && isGivenUp(container, candidate, facts, open.get());
        return moves.isEmpty() && !holdEnds && !moveEnds
                ? Optional.empty()
                : Optional.of(new Effect(container.name(), candidate.generation().key(),
                        candidate.generation().length(), moves, holdEnds, moveEnds));
    }

    private Optional<Action> action(Optional<PolicyVersion> version, ContainerEntry container, Facts facts) {
        return governs(version, container)
                ? Evaluator.evaluate(version.orElseThrow(), facts, instant).action()
                : Optional.empty();
    }

    /**
     * What the rules do next with an object, as far as its facts say. One that somebody recalled or brought back neither
     * moves out nor expires before its stay is over.
     */
    public static Optional<Due> next(Policy policy, Facts facts, Candidate candidate, Instant now) {
        Outlook outlook = Outlook.of(policy, facts);
        return outlook.nextDue(now, new Moves(candidate.target(),
                candidate.storagePolicy().map(StoragePolicyName::value))).or(() -> outlook.nextDue(now))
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

    private static boolean isToMove(Candidate candidate, Action action) {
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

    /** An object expires, or gets another storage policy, whatever is under way with it. It moves on only when its last move is over, with the release. */
    private static Optional<Due> afterRelease(Due due, Candidate candidate, Optional<Intent> open) {
        if (!candidate.intended() || due.then() instanceof Action.Expire || due.then() instanceof Action.Store) {
            return Optional.of(due);
        }
        return open.map(Intent::state).filter(TransitionState.Committed.class::isInstance)
                .map(state -> ((TransitionState.Committed) state).releaseDue())
                .map(release -> release.isAfter(due.at()) ? new Due(release, due.rule(), due.then()) : due);
    }

    /** Whether a move that a rule of this policy has planned would not be committed any more. */
    private boolean isGivenUp(ContainerEntry container, Candidate candidate, Facts facts, Intent open) {
        return !(open.state() instanceof TransitionState.Committed)
                && open.cause() instanceof Cause.ByRule cause && cause.policy().equals(name())
                && PolicyGate.objection(to, container, candidate, facts, open.movement(), cause, instant).isPresent();
    }

    private String name() {
        return to.or(() -> from).orElseThrow().policy().name();
    }

    /** @param current how many of the objects are not old versions */
    private record Expiring(long objects, long current, long bytes) {
        static final Expiring NONE = new Expiring(0, 0, 0);

        Expiring plus(Expiring more) {
            return new Expiring(objects + more.objects, current + more.current, bytes + more.bytes);
        }
    }

    /** The sums, for one thread. */
    private final class Count {
        private final Map<String, RuleEffect> rules;
        private final List<Effect> examples = new ArrayList<>();
        private final Optional<RuleNotices> notices = to.map(version -> new RuleNotices(version.policy(), instant));
        private final Map<String, Integer> shown = new LinkedHashMap<>();
        private Amount holdsEnding = Amount.NONE;
        private Amount movesEnding = Amount.NONE;
        private final Map<String, Amount> fetched = new TreeMap<>();
        private final List<Braked> braked = new ArrayList<>();
        private final List<Uncopied> uncopied = new ArrayList<>();
        private long objects;
        /** Of the bucket at hand: all versions, and the current ones among them. */
        private Amount all = Amount.NONE;
        private Amount current = Amount.NONE;
        private Expiring expiring = Expiring.NONE;
        /** What expires there only with a copy, by the site that is to have it. */
        private final Map<String, Expiring> requiring = new TreeMap<>();

        private Count(Map<String, RuleEffect> rules) {
            this.rules = rules;
        }

        void add(ContainerEntry container, Facts facts, Candidate candidate) throws ObjectStoreException {
            objects++;
            long size = candidate.generation().length();
            if (governs(to, container)) {
                notices.orElseThrow().add(facts, 1);
                to.orElseThrow().policy().retention(facts, instant)
                        .filter(lock -> Retainer.isDue(candidate, lock, instant))
                        .ifPresent(lock -> rules.computeIfPresent(lock.rule(),
                                (_, rule) -> new RuleEffect(rule.held(), rule.now().plus(size), rule.soon())));
            }
            boolean isCurrent = facts.place().isCurrent();
            all = all.plus(size);
            current = isCurrent ? current.plus(size) : current;
            if (governs(to, container)
                    && Evaluator.evaluate(to.orElseThrow(), facts, instant) instanceof Verdict.Apply held
                    && held.then() instanceof Action.Hold) {
                rules.computeIfPresent(held.rule(),
                        (_, rule) -> new RuleEffect(rule.held().plus(size), rule.now(), rule.soon()));
            }
            Optional<Effect> found = effect(container, facts, candidate);
            if (found.isEmpty()) {
                return;
            }
            Effect effect = found.get();
            effect.moves().ifPresent(due -> rules.computeIfPresent(due.rule(), (_, rule) -> due.at().isAfter(instant)
                    ? new RuleEffect(rule.held(), rule.now(), rule.soon().plus(size))
                    : new RuleEffect(rule.held(), rule.now().plus(size), rule.soon())));
            if (effect.moves().filter(due -> due.then() instanceof Action.Expire && !due.at().isAfter(instant))
                    .isPresent()) {
                Expiring one = new Expiring(1, isCurrent ? 1 : 0, size);
                Optional<String> site = ((Action.Expire) effect.moves().get().then()).requires();
                expiring = site.isPresent() ? expiring : expiring.plus(one);
                site.ifPresent(name -> requiring.merge(name, one, Expiring::plus));
            }
            if (effect.moves().filter(due -> due.then() instanceof Action.Tier
                    || due.then() instanceof Action.Recall && !candidate.local()).isPresent()) {
                candidate.target().ifPresent(from -> fetched.put(from,
                        fetched.getOrDefault(from, Amount.NONE).plus(size)));
            }
            holdsEnding = effect.holdEnds() ? holdsEnding.plus(size) : holdsEnding;
            movesEnding = effect.moveEnds() ? movesEnding.plus(size) : movesEnding;
            String kind = effect.holdEnds() + " " + effect.moveEnds() + " "
                    + effect.moves().map(due -> due.rule() + due.at().isAfter(instant)).orElse("");
            if (shown.merge(kind, 1, Integer::sum) <= EXAMPLES) {
                examples.add(effect);
            }
        }

        void enter() {
            all = Amount.NONE;
            current = Amount.NONE;
            expiring = Expiring.NONE;
            requiring.clear();
        }

        /** Counts as the brake will, as if nothing had expired there lately. Old versions are judged first. */
        void leave(ContainerEntry container) {
            requiring.forEach((site, due) -> {
                if (copies.look(site, container.ref(), List.of(), 0) instanceof Answer.Wait(String reason)) {
                    uncopied.add(new Uncopied(container.name(), due.objects(), reason));
                } else {
                    expiring = expiring.plus(due);
                }
            });
            int part = to.map(version -> version.policy().brake()).orElse(100);
            long room = all.bytes() / 100 * part + all.bytes() % 100 * part / 100;
            long bytes = room >= expiring.bytes()
                    ? expiring.objects()
                    : (long) ((double) room / expiring.bytes() * expiring.objects());
            long oldExpiring = expiring.objects() - expiring.current();
            long old = Math.min(oldExpiring,
                    Math.max(Expiry.ALWAYS, Math.min(all.objects() * part / 100, bytes)));
            long going = old < oldExpiring
                    ? old
                    : old + Math.min(expiring.current(),
                            Math.max(Expiry.ALWAYS - old, Math.min(current.objects() * part / 100, bytes - old)));
            if (going < expiring.objects()) {
                braked.add(new Braked(container.name(), going, expiring.objects() - going, all.objects()));
            }
        }
    }
}
