package io.spillway.policy.evaluation;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.Rule.Precedence;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Truth;
import io.spillway.policy.predicate.MemoryEvaluation;

/** Decides what a policy does with one object at one instant. */
public final class Evaluator {
    private Evaluator() {}

    /**
     * Any hold that matches wins; else the first rule that matches and expires objects, in the order of the file; else
     * the first placement rule; else the object stays. A rule whose condition is unknown does not match, and none
     * expires what a rule retains.
     */
    public static Verdict evaluate(PolicyVersion version, Facts facts, Instant instant) {
        return decide(version, version.policy().rules(), facts, instant);
    }

    /**
     * Evaluates an object with no known site replica. If the deciding expiry rule requires one, the placement rules
     * decide instead.
     */
    public static Verdict evaluateWithoutSiteReplica(PolicyVersion version, Facts facts, Instant instant) {
        Verdict verdict = evaluate(version, facts, instant);
        return verdict.action().filter(then -> then instanceof Action.Expire(Optional<String> site)
                && site.isPresent()).isPresent()
                        ? decide(version, version.policy().rules().stream()
                                .filter(rule -> rule.precedence() == Precedence.PLACEMENT).toList(), facts, instant)
                        : verdict;
    }

    private static Verdict decide(PolicyVersion version, List<Rule> rules, Facts facts, Instant instant) {
        MemoryEvaluation evaluation = new MemoryEvaluation(facts, instant);
        List<String> unknown = new ArrayList<>();
        Rule deciding = null;
        for (Rule rule : rules) {
            Truth truth = rule.matches(evaluation);
            // File order decides among rules of one kind.
            boolean outranks = deciding == null || rule.precedence().compareTo(deciding.precedence()) < 0;
            if (truth == Truth.UNKNOWN) {
                unknown.add(rule.name());
            } else if (truth == Truth.TRUE && outranks && mayDecide(rule, version, facts, instant)) {
                deciding = rule;
            }
        }
        String policy = version.policy().name();
        return deciding == null
                ? new Verdict.Stay(policy, version.number(), List.copyOf(unknown))
                : new Verdict.Apply(policy, version.number(), List.copyOf(unknown), deciding.name(), deciding.then());
    }

    private static boolean mayDecide(Rule rule, PolicyVersion version, Facts facts, Instant instant) {
        return switch (rule.precedence()) {
            case RETAIN -> false;
            case EXPIRE -> version.policy().retention(facts, instant).isEmpty()
                    && !(facts.hasPartialFolders() && version.policy().expiryNeedsFolders(rule));
            case HOLD, PLACEMENT -> true;
        };
    }

    /**
     * The verdict at commit: with the facts and the policy version of that moment, at the later of now and the instant
     * of the run that planned it, so that a run ahead of the clock does not contradict itself. What is still here has
     * no copy that counts.
     */
    public static Verdict evaluateAtCommit(PolicyVersion current, Facts facts, Instant now, Instant runInstant) {
        return evaluateWithoutSiteReplica(current, facts, now.isAfter(runInstant) ? now : runInstant);
    }
}
