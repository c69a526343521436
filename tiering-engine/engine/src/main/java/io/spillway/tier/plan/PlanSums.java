package io.spillway.tier.plan;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.api.transition.SiteReplicaVerifier;
import io.spillway.cluster.api.transition.SiteReplicaVerifier.Answer;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.bill.Bill;
import io.spillway.policy.evaluation.Evaluator;
import io.spillway.policy.evaluation.RuleNotices;
import io.spillway.policy.evaluation.Verdict;
import io.spillway.policy.fact.Facts;
import io.spillway.tier.plan.PolicyPlan.Amount;
import io.spillway.tier.plan.PolicyPlan.BrakedBucket;
import io.spillway.tier.plan.PolicyPlan.Buckets;
import io.spillway.tier.plan.PolicyPlan.Effect;
import io.spillway.tier.plan.PolicyPlan.PlanResult;
import io.spillway.tier.plan.PolicyPlan.RuleEffect;
import io.spillway.tier.plan.PolicyPlan.UnreplicatedObjects;

/** Adds up the effects of a plan, bucket by bucket. For one thread. */
final class PlanSums {
    /** This many examples of each effect show whether a rule does what its author meant. */
    private static final int MAX_EXAMPLES = 3;

    private final Optional<PolicyVersion> newPolicyVersion;
    private final SiteReplicaVerifier siteReplicas;
    private final Instant instant;
    private final Map<String, RuleEffect> rules = new LinkedHashMap<>();
    private final Map<String, Amount> waiting = new HashMap<>();
    private final List<Effect> examples = new ArrayList<>();
    private final Optional<RuleNotices> notices;
    private final Map<String, Integer> exampleCounts = new LinkedHashMap<>();
    private Amount holdsEnding = Amount.NONE;
    private Amount movesEnding = Amount.NONE;
    private final Map<String, Amount> fetched = new TreeMap<>();
    private final List<BrakedBucket> brakedBuckets = new ArrayList<>();
    private final List<UnreplicatedObjects> unreplicatedObjects = new ArrayList<>();
    private long objects;
    /** The total of all versions in the current bucket. */
    private Amount all = Amount.NONE;
    private Amount current = Amount.NONE;
    private Expiring expiring = Expiring.NONE;
    /** The expiries in the current bucket that require a site replica, by site. */
    private final Map<String, Expiring> expiringBySite = new TreeMap<>();

    /** @param current how many of the objects are not old versions */
    private record Expiring(long objects, long current, long bytes) {
        static final Expiring NONE = new Expiring(0, 0, 0);

        Expiring plus(Expiring more) {
            return new Expiring(objects + more.objects, current + more.current, bytes + more.bytes);
        }
    }

    PlanSums(Optional<PolicyVersion> newPolicyVersion, SiteReplicaVerifier siteReplicas, Instant instant) {
        this.newPolicyVersion = newPolicyVersion;
        this.siteReplicas = siteReplicas;
        this.instant = instant;
        this.notices = newPolicyVersion.map(version -> new RuleNotices(version.policy(), instant));
        newPolicyVersion.ifPresent(
                version -> version.policy().rules().forEach(rule -> rules.put(rule.name(), RuleEffect.NONE)));
    }

    long objects() {
        return objects;
    }

    /**
     * Builds the result. Effects after the next run come from the cost simulation, which models budgets and later
     * transitions.
     */
    PlanResult toResult(Buckets buckets, List<String> problems, Optional<Bill> bill) {
        bill.ifPresent(made -> made.prognosis().soon().forEach((name, soon) -> rules.computeIfPresent(name,
                (_, rule) -> new RuleEffect(rule.held(), rule.now(),
                        new Amount(Math.round(soon.objects()), Math.round(soon.bytes()))))));
        Set<String> acting = rules.keySet().stream().filter(rule -> !RuleEffect.NONE.equals(rules.get(rule)))
                .collect(Collectors.toSet());
        return new PlanResult(buckets, objects, rules, holdsEnding, movesEnding, fetched, brakedBuckets,
                unreplicatedObjects, examples,
                problems,
                Stream.concat(bill.map(Bill::protection).stream(), notices.map(all -> all.collect(acting)).stream())
                        .flatMap(List::stream).toList(),
                waiting, bill);
    }

    void add(ContainerEntry container, Facts facts, Candidate candidate, Optional<Effect> found) {
        objects++;
        long size = candidate.generation().length();
        if (PolicyPlan.governs(newPolicyVersion, container)) {
            notices.orElseThrow().add(facts, 1);
            found.flatMap(Effect::lock)
                    .ifPresent(lock -> rules.computeIfPresent(lock.rule(),
                            (_, rule) -> new RuleEffect(rule.held(), rule.now().plus(size), rule.soon())));
        }
        boolean isCurrent = facts.place().isCurrent();
        all = all.plus(size);
        current = isCurrent ? current.plus(size) : current;
        if (PolicyPlan.governs(newPolicyVersion, container)
                && Evaluator.evaluate(newPolicyVersion.orElseThrow(), facts, instant) instanceof Verdict.Apply held
                && held.then() instanceof Action.Hold) {
            rules.computeIfPresent(held.rule(),
                    (_, rule) -> new RuleEffect(rule.held().plus(size), rule.now(), rule.soon()));
        }

        if (found.isEmpty()) {
            return;
        }
        Effect effect = found.get();
        effect.moves().filter(_ -> effect.overBudget())
                .ifPresent(due -> waiting.put(due.rule(), waiting.getOrDefault(due.rule(), Amount.NONE).plus(size)));
        effect.moves().filter(due -> !due.at().isAfter(instant) || due.then() instanceof Action.Store)
                .ifPresent(due -> rules.computeIfPresent(due.rule(), (_, rule) -> due.at().isAfter(instant)
                        ? new RuleEffect(rule.held(), rule.now(), rule.soon().plus(size))
                        : new RuleEffect(rule.held(), rule.now().plus(size), rule.soon())));
        if (effect.moves().filter(due -> due.then() instanceof Action.Expire && !due.at().isAfter(instant))
                .isPresent()) {
            Expiring one = new Expiring(1, isCurrent ? 1 : 0, size);
            Optional<String> site = ((Action.Expire) effect.moves().get().then()).requires();
            expiring = site.isPresent() ? expiring : expiring.plus(one);
            site.ifPresent(name -> expiringBySite.merge(name, one, Expiring::plus));
        }
        if (effect.moves().filter(due -> due.then() instanceof Action.Tier
                || due.then() instanceof Action.Recall && !candidate.local()).isPresent()) {
            candidate.tieredTo().ifPresent(from -> fetched.put(from,
                    fetched.getOrDefault(from, Amount.NONE).plus(size)));
        }
        holdsEnding = effect.holdEnds() ? holdsEnding.plus(size) : holdsEnding;
        movesEnding = effect.moveEnds() ? movesEnding.plus(size) : movesEnding;
        String kind = effect.lock().map(lock -> lock.rule()) + " " + effect.holdEnds() + " " + effect.moveEnds() + " "
                + effect.moves().map(due -> due.rule() + due.at().isAfter(instant)).orElse("");
        if (exampleCounts.merge(kind, 1, Integer::sum) <= MAX_EXAMPLES) {
            examples.add(effect);
        }
    }

    void beginBucket() {
        all = Amount.NONE;
        current = Amount.NONE;
        expiring = Expiring.NONE;
        expiringBySite.clear();
    }

    /** Ends a bucket, and predicts the deletion brake assuming no recent expiries. Noncurrent versions count first. */
    void endBucket(ContainerEntry container) {
        expiringBySite.forEach((site, due) -> {
            if (siteReplicas.verifyReplicas(site, container.ref(), List.of(),
                    0) instanceof Answer.Wait(String reason)) {
                unreplicatedObjects.add(new UnreplicatedObjects(container.name(), due.objects(), reason));
            } else {
                expiring = expiring.plus(due);
            }
        });
        int part = newPolicyVersion.map(version -> version.policy().brake()).orElse(100);
        long byteAllowance = all.bytes() / 100 * part + all.bytes() % 100 * part / 100;
        long bytes = byteAllowance >= expiring.bytes()
                ? expiring.objects()
                : (long) ((double) byteAllowance / expiring.bytes() * expiring.objects());
        long oldExpiring = expiring.objects() - expiring.current();
        long old = Math.min(oldExpiring,
                Math.max(Expiry.BRAKE_EXEMPT_OBJECTS, Math.min(all.objects() * part / 100, bytes)));
        long allowed = old < oldExpiring
                ? old
                : old + Math.min(expiring.current(),
                        Math.max(Expiry.BRAKE_EXEMPT_OBJECTS - old, Math.min(current.objects() * part / 100,
                                bytes - old)));
        if (allowed < expiring.objects()) {
            brakedBuckets.add(new BrakedBucket(container.name(), allowed, expiring.objects() - allowed, all.objects()));
        }
    }
}
