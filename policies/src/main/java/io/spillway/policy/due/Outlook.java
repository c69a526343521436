package io.spillway.policy.due;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

import io.spillway.policy.Policy;
import io.spillway.policy.Rule;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.predicate.Predicate.Leaf;
import io.spillway.policy.predicate.Predicate.NowIs;

/**
 * Which rule decides over an object at every instant, if nothing about the object changes. It says at each instant what
 * the evaluator says at that instant.
 */
public final class Outlook {
    private final Facts facts;
    private final List<RuleSpans> reigns;

    private Outlook(Facts facts, List<RuleSpans> reigns) {
        this.facts = facts;
        this.reigns = List.copyOf(reigns);
    }

    /** The instants at which one rule decides. */
    private record RuleSpans(Rule rule, InstantSet when) {
        Optional<Due> dueFrom(Instant instant) {
            return when.spanAtOrAfter(instant).map(span -> new Due(span.from(), rule.name(), rule.then()));
        }
    }

    public static Outlook of(Policy policy, Facts facts) {
        return of(policy, facts, InstantSet.NONE);
    }

    /** The outlook with the locks that the policy's own runs set from an instant on. */
    public static Outlook withOwnLocks(Policy policy, Facts facts, Instant from) {
        InstantSet locks = InstantSet.NONE;
        for (Rule rule : policy.rules()) {
            if (rule.then() instanceof Action.Retain retain && rule.appliesTo(facts.place())) {
                locks = locks.or(TruthOverTime.of(rule.when(), facts).whenTrue().spanAtOrAfter(from)
                        .flatMap(span -> retain.until(facts).map(until -> InstantSet.between(span.from(), until)))
                        .orElse(InstantSet.NONE));
            }
        }
        return of(policy, facts, locks);
    }

    private static Outlook of(Policy policy, Facts facts, InstantSet locks) {
        InstantSet free = InstantSet.ALL;
        InstantSet retained = InstantSet.NONE;
        List<RuleSpans> reigns = new ArrayList<>();
        // A stable sort: the order of the file stays among rules of one kind.
        for (Rule rule : policy.rules().stream().filter(rule -> rule.appliesTo(facts.place()))
                .sorted(Comparator.comparing(
                        Rule::precedence))
                .toList()) {
            InstantSet matching = TruthOverTime.of(rule.when(), facts, rule.retains() ? InstantSet.NONE : locks)
                    .whenTrue();
            if (rule.then() instanceof Action.Retain retain) {
                retained = retained
                        .or(matching.and(InstantSet.between(Instant.MIN, retain.until(facts).orElse(Instant.MIN))));
                continue;
            }
            if (rule.then() instanceof Action.Expire && !retained.equals(InstantSet.NONE)) {
                matching = matching.minus(retained);
            }
            reigns.add(new RuleSpans(rule, matching.and(free)));
            free = free.minus(matching);
        }
        return new Outlook(facts, reigns);
    }

    /** The rule that decides at the instant, a hold too; empty when the object stays. */
    public Optional<String> ruleAt(Instant instant) {
        return reigns.stream().filter(reign -> reign.when().spanAtOrAfter(instant).filter(span -> span.contains(
                instant)).isPresent()).map(reign -> reign.rule().name()).findFirst();
    }

    /**
     * The placement that is due at the instant, with the beginning of its span; else the next one; empty when none ever
     * is.
     */
    public Optional<Due> nextDue(Instant instant) {
        return nextDue(instant, _ -> true);
    }

    /** Returns the current or next due action among those that {@code kind} accepts. */
    public Optional<Due> nextDue(Instant instant, Predicate<Action> kind) {
        return reigns.stream().filter(reign -> !reign.rule().isHold() && kind.test(reign.rule().then())).flatMap(
                reign -> reign.dueFrom(instant).stream()).min(Comparator.comparing(Due::at)).map(this::sinceCreation);
    }

    /** A half-open interval in which one rule decides. */
    public record RuleInterval(Instant from, Instant until, Rule rule) {}

    /** Returns the periods in which some rule decides, in chronological order. */
    public List<RuleInterval> intervals() {
        return reigns.stream().flatMap(
                reign -> reign.when().spans().stream().map(span -> new RuleInterval(span.from(), span.until(),
                        reign.rule())))
                .sorted(Comparator.comparing(RuleInterval::from)).toList();
    }

    /**
     * An outlook takes all reads as given at every instant, but a recall that they cause is due only since the latest.
     */
    public Due sinceUse(Due due, Instant now) {
        if (!(due.then() instanceof Action.Recall)) {
            return due;
        }
        return reigns.stream().map(RuleSpans::rule).filter(rule -> rule.name().equals(due.rule()))
                .flatMap(rule -> rule.when().leaves()).flatMap(leaf -> lastUse(leaf).stream())
                .filter(use -> use.isAfter(due.at()) && !use.isAfter(now)).max(Comparator.naturalOrder())
                .map(use -> new Due(use, due.rule(), due.then())).orElse(due);
    }

    private Optional<Instant> lastUse(Leaf leaf) {
        if (leaf instanceof NowIs dated) {
            return dated.date().start(facts);
        }
        return leaf.dependsOn(Facts.ElapsedFact.IDLE) ? facts.latestRead(1) : Optional.empty();
    }

    private Due sinceCreation(Due due) {
        return facts.createdKnown().filter(due.at()::isBefore).map(
                created -> new Due(created, due.rule(), due.then())).orElse(due);
    }

    /**
     * An object is, or will be, to be moved.
     *
     * @param at the first instant at which the rule decides, not before the object's creation where that is known;
     *        {@link Instant#MIN} when it always did. Lateness is counted from here
     */
    public record Due(Instant at, String rule, Action then) {}
}
