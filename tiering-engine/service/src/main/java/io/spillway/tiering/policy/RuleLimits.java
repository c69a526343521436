package io.spillway.tiering.policy;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule.Action;
import io.spillway.tier.run.GovernedContainers;
import io.spillway.tier.run.Retainer;

/** What keeps valid rules from working on this appliance: its longest retention, and buckets without object lock. */
public record RuleLimits(Candidates candidates, Duration longestRetention) {
    /** This is early in the year in every time zone, so a retention until the year's end is longest from here. */
    private static final Instant START_OF_YEAR = Instant.parse("1970-01-02T00:00:00Z");
    private static final int DAYS_PER_LEAP_DAY = 4 * 365;
    private static final int MAX_BUCKET_WARNINGS = 5;

    Optional<String> activationProblem(Policy policy) {
        // The setting's years have 365 days.
        long days = longestRetention.toDays();
        return policy.rules().stream()
                .filter(rule -> rule.then() instanceof Action.Retain retain
                        && Duration.between(START_OF_YEAR, retain.date().from(START_OF_YEAR)).toDays() > days
                                + Math.ceilDiv(days, DAYS_PER_LEAP_DAY))
                .findFirst()
                .map(rule -> ("rule \"%s\" would lock objects for more than the %,d days of store.max-retention;"
                        + " shorten it, or raise that setting")
                        .formatted(rule.name(), days));
    }

    /** A sentence for each of the first buckets in which the policy cannot set its locks. */
    public List<String> missingObjectLockWarnings(PolicyVersion version) {
        List<String> found = new ArrayList<>();
        try {
            if (version.policy().retains()) {
                GovernedContainers.forEach(candidates, bucket -> GovernedContainers.governs(version, bucket),
                        Optional.empty(), bucket -> {
                            if (!candidates.hasObjectLock(bucket.ref())) {
                                found.add(Retainer.noObjectLockMessage(bucket.name().value()));
                            }
                            return found.size() < MAX_BUCKET_WARNINGS;
                        });
            }
        } catch (ObjectStoreException e) {
            found.add("whether the buckets have object lock could not be read: " + e.getMessage());
        }
        return found;
    }
}
