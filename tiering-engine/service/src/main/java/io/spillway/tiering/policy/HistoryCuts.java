package io.spillway.tiering.policy;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.spillway.policy.DurationText;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;

/**
 * Finds the changes of policies that shorten or end a history, or end its locks or copies. Only an operator may make
 * those.
 */
final class HistoryCuts {
    private HistoryCuts() {}

    /**
     * Compares patterns and not bucket names, because a deleted bucket has a history too.
     *
     * @param next empty if the policy is to end
     * @return what the change does; empty if it weakens no protection
     */
    static Optional<String> of(List<PolicyVersion> inForce, String name, Optional<Policy> next) {
        return inForce.stream().map(PolicyVersion::policy)
                // A policy also replaces the other site's idle policies that it overlaps.
                .filter(former -> former.name().equals(name)
                        || next.flatMap(policy -> policy.applies().overlapWith(former.applies())).isPresent())
                .filter(former -> former.protect().isOn())
                .flatMap(former -> cut(former, next).stream()).findFirst();
    }

    private static Optional<String> cut(Policy former, Optional<Policy> next) {
        Duration before = former.protect().history();
        Duration after = next.map(policy -> policy.protect().history()).orElse(Duration.ZERO);
        String history = (before.isPositive() ? "the history" : "the protection") + " of policy " + former.name();
        if (after.compareTo(before) < 0) {
            return Optional.of(after.isZero()
                    ? "ends " + history
                    : "shortens %s from %s to %s".formatted(history, DurationText.format(before),
                            DurationText.format(after)));
        }
        if (former.protect().target().isPresent() && next.flatMap(policy -> policy.protect().target()).isEmpty()) {
            return Optional
                    .of("ends the copies of policy " + former.name() + " to target " + former.protect().target().get());
        }
        if (former.protect().lock() && !next.orElseThrow().protect().lock()) {
            return Optional.of("stops locking " + history);
        }
        return former.applies().firstUncoveredGlob(next.orElseThrow().applies())
                .map(glob -> "may end " + history + " for buckets " + glob);
    }
}
