package io.spillway.tier.run;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport.Problem;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.api.transition.Expiry.Due;
import io.spillway.cluster.api.transition.Expiry.Result;
import io.spillway.cluster.api.transition.SiteReplicaVerifier;
import io.spillway.cluster.api.transition.SiteReplicaVerifier.Answer;
import io.spillway.cluster.api.transition.SiteReplicaVerifier.Copy;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.evaluation.Evaluator;
import io.spillway.policy.fact.Facts;

/**
 * Applies one run's expiry rules page by page, without intents since nothing is uploaded. If a rule requires a site
 * replica, that site verifies it just before. Not thread-safe.
 */
public final class Expirer {
    private final Expiry expiry;
    private final SiteReplicaVerifier siteReplicas;
    private final Function<String, Optional<PolicyVersion>> newestPolicyVersion;
    private final InstantSource time;
    private final Consumer<ContainerEntry> brakeListener;
    private final PolicyVersion policy;
    private final Map<ExpiryRule, List<DueVersion>> dueVersionsByRule = new LinkedHashMap<>();
    /** The versions in the current bucket that the deletion brake holds. */
    private long versionsHeldByBrake;
    private boolean attemptedExpiry;
    /** The versions in the current bucket that wait for a site replica, counted by rule and reason. */
    private final Map<String, Long> missingReplicas = new LinkedHashMap<>();

    /**
     * An expiry rule.
     *
     * @param site the site that must hold a replica first
     */
    private record ExpiryRule(String rule, Optional<String> site) {}

    private record DueVersion(Candidate version, Facts facts) {
        Due due() {
            return new Due(version.generation().key(), version.generation().version(), facts.place().number(),
                    version.touched());
        }
    }

    /** Receives the results of each page. */
    interface ExpiryListener {
        void onExpired(String rule, long versions);

        /** The version stays, since no other site is known to have it. */
        void onMissingReplica(Candidate version, Facts facts);
    }

    /**
     * @param siteReplicas the site replicas that rules may require
     * @param newestPolicyVersion returns a policy's current version
     * @param time the directory's monotonic time; nothing expires early by it
     * @param brakeListener notified of each bucket whose deletion brake may have changed
     */
    public Expirer(Expiry expiry, SiteReplicaVerifier siteReplicas,
            Function<String, Optional<PolicyVersion>> newestPolicyVersion,
            InstantSource time, Consumer<ContainerEntry> brakeListener, PolicyVersion policy) {
        this.expiry = expiry;
        this.siteReplicas = siteReplicas;
        this.newestPolicyVersion = newestPolicyVersion;
        this.time = time;
        this.brakeListener = brakeListener;
        this.policy = policy;
    }

    /** Sets the policy's locks in a bucket; empty if it has no rule that retains. */
    Optional<Retainer> retainer(ContainerEntry container) {
        return Optional.of(policy.policy()).filter(Policy::retains)
                .map(rules -> new Retainer(expiry, rules, container, time, this::isInForce));
    }

    /** Whether the object is due now too, and not only at the instant of the run. */
    boolean isDue(Facts facts) {
        return Evaluator.evaluate(policy, facts, time.instant()).action().filter(Action.Expire.class::isInstance)
                .isPresent();
    }

    void add(Candidate version, Facts facts, String rule, Action.Expire then) {
        dueVersionsByRule.computeIfAbsent(new ExpiryRule(rule, then.requires()), _ -> new ArrayList<>())
                .add(new DueVersion(version,
                        facts));
    }

    /**
     * Expires the queued versions, rule by rule.
     *
     * @param shouldContinue checked while another site verifies its replicas, which may be slow
     * @return whether nothing was left for a later run
     */
    boolean expire(ContainerEntry container, BooleanSupplier shouldContinue, ExpiryListener listener)
            throws ObjectStoreException {
        if (dueVersionsByRule.isEmpty()) {
            return true;
        }
        attemptedExpiry = true;
        boolean done = isInForce();
        for (Map.Entry<ExpiryRule, List<DueVersion>> due : done
                ? dueVersionsByRule.entrySet()
                : Set.<Map.Entry<ExpiryRule, List<DueVersion>>>of()) {
            ExpiryRule by = due.getKey();
            if (by.site().isPresent()) {
                done &= expireReplicated(container, by, by.site().get(), due.getValue(), shouldContinue, listener);
            } else {
                long _ = expire(container, by, Optional.empty(), due.getValue(), listener);
            }
        }
        dueVersionsByRule.clear();
        return done && versionsHeldByBrake == 0;
    }

    /** Expires versions, and returns how many expired. */
    private long expire(ContainerEntry container, ExpiryRule by, Optional<String> keeper, List<DueVersion> due,
            ExpiryListener listener)
            throws ObjectStoreException {
        Result result = versionsHeldByBrake > 0
                ? new Result(0, due.size())
                : expiry.expire(container.ref(), new Expiry.ByRule(policy.policy().name(), policy.number(), by.rule(),
                        policy.policy().brake(), keeper), due.stream().map(DueVersion::due).toList());
        listener.onExpired(by.rule(), result.expired());
        versionsHeldByBrake += result.waiting();
        return result.expired();
    }

    /** Expires each group as soon as its site replicas are verified, because waiting would make that result stale. */
    private boolean expireReplicated(ContainerEntry container, ExpiryRule by, String site, List<DueVersion> due,
            BooleanSupplier shouldContinue,
            ExpiryListener listener) throws ObjectStoreException {
        boolean done = true;
        List<DueVersion> left = due;
        long read = 0;
        while (!left.isEmpty() && versionsHeldByBrake == 0 && shouldContinue.getAsBoolean()) {
            switch (siteReplicas.verifyReplicas(site, container.ref(),
                    left.stream().map(each -> each.version().generation())
                            .toList(),
                    read)) {
                case Answer.Wait(String reason) -> {
                    left.forEach(each -> recordMissingReplica(by, reason, each, listener));
                    return false;
                }
                case Answer.Checked looked -> {
                    List<DueVersion> copied = new ArrayList<>();
                    for (int i = 0; i < looked.copies().size(); i++) {
                        if (looked.copies().get(i) == Copy.WHOLE) {
                            copied.add(left.get(i));
                        } else {
                            recordMissingReplica(by, looked.copies().get(i).describeAtSite(site), left.get(i),
                                    listener);
                            done = false;
                        }
                    }
                    // Fewer expire if the versions have changed, or the bucket is being sent to that site again.
                    done &= copied.isEmpty()
                            || expire(container, by, Optional.of(looked.keeper()), copied, listener) == copied.size();
                    left = left.subList(looked.copies().size(), left.size());
                    read = looked.read();
                }
            }
        }
        versionsHeldByBrake += versionsHeldByBrake > 0 ? left.size() : 0;
        return done && left.isEmpty();
    }

    private void recordMissingReplica(ExpiryRule by, String reason, DueVersion version, ExpiryListener listener) {
        missingReplicas.merge("due by rule \"" + by.rule() + "\" and stay: " + reason, 1L, Long::sum);
        listener.onMissingReplica(version.version(), version.facts());
    }

    /** Returns whether this policy version is still current. A newer one may decide differently, in the next run. */
    boolean isInForce() {
        return newestPolicyVersion.apply(policy.policy().name()).filter(version -> version.number() == policy.number())
                .isPresent();
    }

    /** Starts a bucket, discarding anything left from a failed one. */
    void beginBucket() {
        dueVersionsByRule.clear();
        missingReplicas.clear();
        versionsHeldByBrake = 0;
        attemptedExpiry = false;
    }

    /** Ends a bucket, and returns its problems for the operator. */
    List<Problem> endBucket(ContainerEntry container) {
        if (attemptedExpiry) {
            brakeListener.accept(container);
        }
        List<Problem> problems = new ArrayList<>();
        if (versionsHeldByBrake > 0) {
            problems.add(new Problem(Problem.Kind.HINDERS,
                    versionsHeldByBrake
                            + (versionsHeldByBrake == 1 ? " more object is due, and " : " more objects are due, and ")
                            + ExpiryBrakeAlarms.subject(container, policy.policy().name()) + " "
                            + ExpiryBrakeAlarms.message(container, policy.policy())));
        }
        missingReplicas.forEach((why, count) -> problems.add(new Problem(Problem.Kind.WAITS,
                "bucket " + container.name() + ": "
                        + count + (count == 1 ? " version is " : " versions are ") + why)));
        return problems;
    }

    /** Returns whether a user's recall or undelete still exempts the version from rules. */
    static boolean hasActiveStay(Candidate version, Instant instant) {
        return version.stays().filter(instant::isBefore).isPresent();
    }
}
