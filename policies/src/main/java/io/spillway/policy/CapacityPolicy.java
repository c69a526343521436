package io.spillway.policy;

import java.util.ArrayList;
import java.util.List;

import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Truth;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.predicate.Relation;
import io.spillway.policy.scope.Glob;
import io.spillway.policy.scope.QualifiedName;
import io.spillway.policy.scope.Scope;
/**
 * A capacity policy for all accounts. It yields to the buckets' own policies by borrowing, as holds, whatever keeps an
 * object local there. So plans, bills, runs and commits need to know only one policy.
 */
public final class CapacityPolicy {
    private CapacityPolicy() {}

    /** Whether a policy says nothing but when to free space, and what to spare. */
    public static boolean onlyFreesSpace(Policy policy) {
        return policy.replicate().isEmpty() && !policy.protect().isOn()
                && !policy.rules().stream().allMatch(Rule::isHold)
                && policy.rules().stream().allMatch(rule -> rule.isHold() || rule.pressure() != null);
    }

    public static Policy yieldingTo(Policy capacity, List<Policy> others) {
        List<Rule> rules = new ArrayList<>(capacity.rules());
        for (Policy other : others) {
            if (!other.applies().capacityOverlay() && capacity.applies().coversAccount(other.applies().account())) {
                // What a rule would recall at its next run must not go out first.
                other.rules().stream().filter(rule -> rule.isHold() || rule.then() instanceof Rule.Action.Recall)
                        .forEach(rule -> borrow(rules, other, rule.name(), rule.when()));
                if (other.minStay().isPositive()) {
                    borrow(rules, other, "minStay",
                            new Predicate.ElapsedIs(Facts.ElapsedFact.AGE, Relation.LESS, other.minStay()));
                }
            }
        }
        return new Policy(capacity.name(), capacity.applies(), capacity.replicate(), capacity.strict(), capacity.run(),
                capacity.window(), capacity.budget(), capacity.minStay(), capacity.brake(), rules);
    }

    public static boolean isBorrowed(Rule rule) {
        return rule.when().leaves().anyMatch(leaf -> leaf instanceof Predicate.Residual(Within _));
    }

    private static void borrow(List<Rule> rules, Policy owner, String rule, Predicate when) {
        String name = QualifiedName.local(owner.name()) + "/" + rule;
        while (rules.stream().map(Rule::name).anyMatch(name::equals)) {
            name += "'";
        }
        rules.add(new Rule(name, Predicate.and(List.of(new Predicate.Residual(new Within(owner.applies())), when)),
                new Rule.Action.Hold()));
    }

    private record Within(Scope scope) implements Predicate.Condition {
        @Override
        public Truth test(Facts facts) {
            String account = facts.account();
            String container = facts.container();
            return account == null || container == null
                    ? Truth.UNKNOWN
                    : Truth.of(scope.covers(QualifiedName.prefix(scope.account()) + QualifiedName.local(account),
                            container));
        }

        @Override
        public String text() {
            return "in bucket %s of account %s".formatted(
                    String.join(" or ", scope.containers().stream().map(Glob::pattern).toList()),
                    QualifiedName.local(scope.account()));
        }
    }
}
