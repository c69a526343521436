package io.spillway.tier.run;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.api.transition.Expiry.Held;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule.Action;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an alarm for each policy that the deletion brake holds in a bucket. After startup it checks all buckets with
 * expiry rules once. Later only runs can add alarms, so it rechecks only buckets that have one.
 */
public final class ExpiryBrakeAlarms {
    private static final Logger LOG = LoggerFactory.getLogger(ExpiryBrakeAlarms.class);

    private final Expiry expiry;
    private final Candidates candidates;
    private final PolicyVersions policies;
    private final AlarmBook alarms;
    private final Set<BrakeAlarm> active = new HashSet<>();
    private volatile boolean checkedAllBuckets;

    private record BrakeAlarm(ContainerEntry container, String policy) {
        AlarmSubject subject() {
            return ExpiryBrakeAlarms.subject(container, policy);
        }
    }

    public ExpiryBrakeAlarms(Expiry expiry, Candidates candidates, PolicyVersions policies, AlarmBook alarms) {
        this.expiry = expiry;
        this.candidates = candidates;
        this.policies = policies;
        this.alarms = alarms;
    }

    static AlarmSubject subject(ContainerEntry container, String policy) {
        return AlarmKind.EXPIRY_BRAKE.of(container.name(), policy);
    }

    static String message(ContainerEntry container, Policy policy) {
        return "waits for approval: more than " + policy.brake()
                + " % of the bucket would expire within 24 hours. If that is intended, allow it with: spillway object"
                + " expired allow "
                + container.name()
                + ". Otherwise correct the policy, and restore what has expired with: spillway object expired restore "
                + container.name() + " --all";
    }

    /** Rechecks the active alarms, and restores earlier ones after a restart. */
    public void refresh() {
        Set<ContainerEntry> asked = new LinkedHashSet<>();
        synchronized (this) {
            active.forEach(each -> asked.add(each.container()));
        }
        if (!checkedAllBuckets) {
            try {
                asked.addAll(bucketsWithExpiryRules());
                checkedAllBuckets = true;
            } catch (ObjectStoreException | IllegalStateException e) {
                LOG.warn("cannot check the deletion brakes now: {}", e.getMessage());
            }
        }
        asked.forEach(this::refresh);
    }

    /** The buckets that have a rule which expires something. */
    private Set<ContainerEntry> bucketsWithExpiryRules() throws ObjectStoreException {
        Set<ContainerEntry> found = new LinkedHashSet<>(candidates.withLifecycle());
        List<PolicyVersion> versions = policies.inForce().stream().filter(version -> version.policy().rules().stream()
                .anyMatch(rule -> rule.then() instanceof Action.Expire)).toList();
        if (!versions.isEmpty()) {
            GovernedContainers.forEach(candidates,
                    container -> versions.stream().anyMatch(version -> GovernedContainers.governs(version, container)),
                    Optional.empty(), container -> {
                        found.add(container);
                        return true;
                    });
        }
        return found;
    }

    /** Updates the alarms of one bucket. */
    public synchronized void refresh(ContainerEntry container) {
        Set<BrakeAlarm> held = new HashSet<>();
        try {
            List<Held> found = candidates.container(container.ref()).isPresent()
                    ? expiry.brakedPolicies(container.ref())
                    : List.of();
            for (Held each : found) {
                // A brake on an older policy version no longer applies.
                policies.newest(each.policy()).filter(version -> version.number() == each.version())
                        .ifPresent(version -> {
                            BrakeAlarm alarm = new BrakeAlarm(container, each.policy());
                            held.add(alarm);
                            alarms.raise(alarm.subject(), message(container, version.policy()));
                        });
            }
        } catch (ObjectStoreException | IllegalStateException e) {
            LOG.warn("whether the brake holds a policy in bucket {} cannot be determined now: {}", container.name(),
                    e.getMessage());
            return;
        }
        active.stream().filter(each -> each.container().equals(container) && !held.contains(each))
                .forEach(each -> alarms.clear(each.subject()));
        active.removeIf(each -> each.container().equals(container));
        active.addAll(held);
    }
}
