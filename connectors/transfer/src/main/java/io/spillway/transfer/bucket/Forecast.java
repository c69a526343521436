package io.spillway.transfer.bucket;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

import io.spillway.cluster.api.object.ObjectLock.Mode;
import io.spillway.cluster.api.object.ObjectLock.Retention;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.evaluation.Evaluator;
import io.spillway.policy.evaluation.Verdict;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.ElapsedFact;
import io.spillway.policy.predicate.Predicate;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Tally.Effect;
import io.spillway.transfer.Transfer.Notice;

/** Predicts what the active policies and locks would do with an object right after its import. */
public record Forecast(List<PolicyVersion> policies, InstantSource clock, ImportLocks locks) {
    /** Whether any policy governs the bucket; otherwise an object's facts need not be fetched. */
    public boolean hasPolicies() {
        return !policies.isEmpty();
    }

    /** Whether the rules ask only for what a listing of an S3 source shows: key, size, age and order of versions. */
    public boolean needsOnlyListing() {
        return policies.stream().map(PolicyVersion::policy).allMatch(policy -> !policy.retains()
                && policy.rules().stream().allMatch(rule -> rule.pressure() == null
                        && rule.when().leaves().allMatch(Forecast::isListed)));
    }

    private static boolean isListed(Predicate.Leaf leaf) {
        return leaf instanceof Predicate.SizeIs || leaf instanceof Predicate.CreatedIs
                || leaf instanceof Predicate.KeyStartsWith || leaf instanceof Predicate.VersionPositionIs
                || leaf instanceof Predicate.IsSet
                || (leaf instanceof Predicate.ElapsedIs elapsed && elapsed.fact() == ElapsedFact.AGE);
    }

    /** Whether the {@link #notices} may warn, which they can only after a whole pass. */
    public boolean plansInOnePass() {
        return locks.hasDefault() || policies.stream()
                .anyMatch(version -> version.policy().retains() || !version.policy().folderDepths().isEmpty());
    }

    /** Returns the notices about all objects counted so far. */
    public List<Notice> notices() {
        return Stream.concat(locks.notices().stream(), policies.stream().map(PolicyVersion::policy)
                .filter(policy -> !policy.folderDepths().isEmpty() && !policy.name()
                        .startsWith(Policy.LIFECYCLE_PREFIX))
                .map(policy -> new Notice("This plan leaves out the rules of policy " + policy.name()
                        + " that ask about folders. They may move or DELETE a folder of which only the old files have"
                        + " arrived; pause the policy until the import is done.",
                        true)))
                .toList();
    }

    public void count(Facts facts, Tally tally) {
        policies.forEach(
                version -> version.policy().lock(facts, clock.instant()).ifPresent(retained -> locks.planByRule(
                        new Retention(Mode.valueOf(retained.then().mode().name()), retained.until()))));
        effectOf(facts).ifPresent(effect -> tally.add(effect, new Tally.Amount(1, facts.sizeKnown().orElse(0))));
    }

    public boolean holds(Facts facts) {
        return policies.stream().anyMatch(policy -> Evaluator.evaluate(policy, facts, clock.instant()).action()
                .filter(Action.Hold.class::isInstance).isPresent());
    }

    public boolean expires(Facts facts) {
        return effectOf(facts).filter(Effect::expires).isPresent();
    }

    /**
     * Whether a missing copy is explained by an expiry. Folders are unknown here, and a rule on them may hold or retain
     * it.
     */
    public boolean surelyExpires(Facts facts) {
        return expires(facts) && policies.stream().flatMap(version -> version.policy().rules().stream())
                .noneMatch(
                        rule -> (rule.isHold() || rule.retains()) && rule.when().folderDepths().findAny().isPresent());
    }

    Optional<Effect> effectOf(Facts facts) {
        return effectOf(policies, facts, clock.instant());
    }

    /** Returns what the policies would do with an object. An expiry wins over a move. */
    public static Optional<Effect> effectOf(List<PolicyVersion> policies, Facts facts, Instant now) {
        Optional<Effect> move = Optional.empty();
        for (PolicyVersion policy : policies) {
            if (Evaluator.evaluate(policy, facts, now) instanceof Verdict.Apply verdict) {
                // A lock protects an old version. The current one is hidden by a delete marker all the same.
                if (verdict.then() instanceof Action.Expire && (facts.place().isCurrent() || !isLocked(facts, now))) {
                    return Optional.of(new Effect(verdict.policy(), verdict.rule(), Optional.empty()));
                }
                if (verdict.then() instanceof Action.Tier tier && move.isEmpty()
                        && !facts.sizeKnown().equals(OptionalLong.of(0))) {
                    move = Optional.of(new Effect(verdict.policy(), verdict.rule(), Optional.of(tier.target())));
                }
            }
        }
        return move;
    }

    private static boolean isLocked(Facts facts, Instant now) {
        Instant until = facts.lockedUntil();
        return until != null && until.isAfter(now);
    }
}
