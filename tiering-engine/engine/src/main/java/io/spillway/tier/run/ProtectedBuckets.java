package io.spillway.tier.run;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.policy.Protection;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.Targets;

/** The buckets that policies protect to a target. */
public record ProtectedBuckets(PolicyVersions policies, Candidates candidates, Targets targets, Peers peers) {
    public record Bucket(ContainerEntry entry, Protection protection, Target target) {}

    /** Returns the matching protected buckets that this node leads. It reads no metadata unless a policy matches. */
    public List<Bucket> ledByThisNode(Predicate<Protection> wanted) throws ObjectStoreException {
        List<Bucket> found = new ArrayList<>();
        if (policies.inForce().stream().map(version -> version.policy().protect())
                .anyMatch(protection -> protection.target().isPresent() && wanted.test(protection))) {
            GovernedContainers.forEach(candidates, entry -> !peers.isLedElsewhere(entry.ref()), Optional.empty(),
                    entry -> {
                        of(entry).filter(bucket -> wanted.test(bucket.protection())).ifPresent(found::add);
                        return true;
                    });
        }
        return found;
    }

    public Optional<Bucket> find(ContainerRef container) throws ObjectStoreException {
        return candidates.container(container).flatMap(this::of);
    }

    private Optional<Bucket> of(ContainerEntry entry) {
        return policies.governingPolicy(entry.account().value(), entry.name().value())
                .map(version -> version.policy().protect()).flatMap(protection -> protection.target()
                        .flatMap(targets::find).map(target -> new Bucket(entry, protection, target)));
    }
}
