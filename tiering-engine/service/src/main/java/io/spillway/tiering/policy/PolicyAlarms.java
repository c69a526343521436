package io.spillway.tiering.policy;

import java.util.List;

import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;

/** Raises the alarms of policies that name a target which is being emptied, or a site that is unknown. */
public record PolicyAlarms(PolicyRegistry policies, AlarmBook alarms) {
    /**
     * Raises an alarm for each policy in force that names a target which is being emptied, and one for all S3
     * lifecycles that do; clears the others.
     */
    public void updateEvacuationAlarms() {
        policies.inForce().stream().map(PolicyVersion::policy)
                .forEach(policy -> updateTargetAlarm(policy.name(), policies.targets().evacuationWarnings(policy)));
        boolean any = policies.targets().isAnyBeingEvacuated();
        updateTargetAlarm(BucketLifecycles.NAME, any ? policies.lifecycles().evacuationWarnings() : List.of());
    }

    private void updateTargetAlarm(String policy, List<String> reasons) {
        if (reasons.isEmpty()) {
            alarms.clear(AlarmKind.POLICY_TARGETS.of(policy));
        } else {
            alarms.raise(AlarmKind.POLICY_TARGETS.of(policy), String.join("; ", reasons));
        }
    }

    /** Raises an alarm if the policy names an unknown site, and otherwise clears it. */
    void updateSiteAlarm(Policy policy) {
        AlarmSubject subject = AlarmKind.POLICY_SITE.of(policy.name());
        policies.unknownSiteProblem(policy).ifPresentOrElse(reason -> alarms.raise(subject, reason),
                () -> alarms.clear(subject));
    }

    /** Clears both alarms of a policy that was removed. */
    void clear(String policy) {
        alarms.clear(AlarmKind.POLICY_TARGETS.of(policy));
        alarms.clear(AlarmKind.POLICY_SITE.of(policy));
    }
}
