package io.spillway.tier.run;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectLock.Retention;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport.Problem;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.policy.Policy;
import io.spillway.policy.fact.Facts;

/** Sets the locks that the rules of one run want in one bucket, page by page. For one thread. */
public final class Retainer {
    private final Expiry expiry;
    private final Policy policy;
    private final ContainerEntry container;
    private final InstantSource time;
    private final BooleanSupplier inForce;
    private final Map<RuleTally, List<Expiry.Retaining>> pendingByRule = new LinkedHashMap<>();
    private boolean lockable = true;
    private long versionsNotLocked;
    private long conflicts;

    /** @param time the real clock; locks are irreversible, so a run as of a future time sets none early */
    Retainer(Expiry expiry, Policy policy, ContainerEntry container, InstantSource time, BooleanSupplier inForce) {
        this.expiry = expiry;
        this.policy = policy;
        this.container = container;
        this.time = time;
        this.inForce = inForce;
    }

    void add(Candidate version, Facts facts, Function<String, RuleTally> tallies) {
        Instant now = time.instant();
        policy.lock(facts, now).ifPresent(wanted -> {
            RuleTally tally = tallies.apply(wanted.rule());
            tally.addMatched(version.generation().length());
            if (isDue(version, wanted, now)) {
                tally.addDue(version.generation().length());
                pendingByRule.computeIfAbsent(tally, _ -> new ArrayList<>())
                        .add(new Expiry.Retaining(version.generation().key(),
                                version.generation().version(), version.touched(), retention(wanted)));
            } else if (!version.retention().orElseThrow().covers(retention(wanted))) {
                conflicts++;
            }
        });
    }

    /** The facts of a version once the run has locked it. */
    Facts factsAfterLock(Candidate version, Facts facts) {
        Instant now = time.instant();
        return policy.lock(facts, now).filter(wanted -> isDue(version, wanted, now))
                .map(wanted -> facts.lockedAtLeastUntil(wanted.until())).orElse(facts);
    }

    /**
     * Whether a run changes the version's lock. It never weakens one, and never makes one stricter or longer than the
     * rule says.
     */
    public static boolean isDue(Candidate version, Policy.Retained wanted, Instant now) {
        Retention retention = retention(wanted);
        return version.retention().filter(has -> has.until().isAfter(now))
                .map(has -> retention.covers(has) && !retention.equals(has)).orElse(true);
    }

    private static Retention retention(Policy.Retained wanted) {
        return new Retention(switch (wanted.then().mode()) {
            case GOVERNANCE -> ObjectLock.Mode.GOVERNANCE;
            case COMPLIANCE -> ObjectLock.Mode.COMPLIANCE;
        }, wanted.until());
    }

    /** Locks the queued versions. */
    void applyLocks() throws ObjectStoreException {
        for (Map.Entry<RuleTally, List<Expiry.Retaining>> due : pendingByRule.entrySet()) {
            OptionalLong locked = lockable && inForce.getAsBoolean()
                    ? expiry.retain(container.ref(), due.getValue())
                    : OptionalLong.of(0);
            lockable &= locked.isPresent();
            due.getKey().addPlanned(locked.orElse(0));
            versionsNotLocked += due.getValue().size() - locked.orElse(0);
        }
        pendingByRule.clear();
    }

    /** The versions that did not get their locks, which the next run has to look at again. */
    List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        if (!lockable) {
            problems.add(new Problem(Problem.Kind.HINDERS, noObjectLockMessage(container.name().value())));
        } else if (versionsNotLocked > 0) {
            problems.add(new Problem(Problem.Kind.WAITS,
                    ("bucket %s: %,d of its versions are not locked yet, because they or the policy changed during the"
                            + " run; the next run tries again")
                            .formatted(container.name(), versionsNotLocked)));
        }
        if (conflicts > 0) {
            problems.add(new Problem(Problem.Kind.HINDERS,
                    ("bucket %s: %,d of its versions keep a lock in the other mode, because the rule's would shorten or"
                            + " weaken it; give the rule their mode, or change their locks with an S3 client")
                            .formatted(container.name(), conflicts)));
        }
        return problems;
    }

    public static String noObjectLockMessage(String bucket) {
        return "bucket " + bucket
                + " has no object lock, so no rule can lock its objects; enable versioning and object lock"
                + " (PutObjectLockConfiguration), or narrow \"applies\"";
    }
}
