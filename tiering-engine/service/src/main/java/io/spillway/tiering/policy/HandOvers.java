package io.spillway.tiering.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.tiering.TierException;
import io.spillway.tiering.policy.PolicyPlans.Planned;

/** Orders changes of policies that pass buckets to each other, so that no bucket is without a policy in between. */
final class HandOvers {
    private HandOvers() {}

    /**
     * Returns the changes with each policy before those whose buckets it takes over.
     *
     * @throws TierException if there is no such order, or a bucket would end up with two policies
     */
    static List<Planned> order(List<Planned> changes) throws TierException {
        for (Planned one : changes) {
            for (Planned other : changes.subList(changes.indexOf(one) + 1, changes.size())) {
                if (one.change().policy().equals(other.change().policy())
                        || overlap(one.change().plan().to(), other.change().plan().to())) {
                    throw new TierException("nothing was changed, because the plans of policies "
                            + one.change().policy()
                            + " and " + other.change().policy() + " claim the same buckets; a bucket has one policy");
                }
            }
        }
        List<Planned> left = new ArrayList<>(changes);
        List<Planned> ordered = new ArrayList<>();
        while (!left.isEmpty()) {
            Planned next = left.stream().filter(giver -> left.stream().noneMatch(taker -> takesOver(taker, giver)))
                    .findFirst().orElseThrow(() -> new TierException("nothing was changed, because policies "
                            + String.join(", ", left.stream().map(planned -> planned.change().policy()).toList())
                            + " exchange buckets, which would leave some without their holds for a moment; first"
                            + " hand over the buckets that go one way"));
            left.remove(next);
            ordered.add(next);
        }
        return ordered;
    }

    private static boolean takesOver(Planned taker, Planned giver) {
        return !taker.id().equals(giver.id()) && overlap(taker.change().plan().to(), giver.change().plan().from());
    }

    private static boolean overlap(Optional<PolicyVersion> one, Optional<PolicyVersion> other) {
        return one.isPresent() && other.isPresent()
                && one.get().policy().applies().overlapWith(other.get().policy().applies()).isPresent();
    }
}
