package io.spillway.tier.run;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.policy.Policy.PolicyVersion;

/** Walks over the containers that a policy applies to, in the order of their names. */
public final class GovernedContainers {
    private static final int PAGE = 100;

    private GovernedContainers() {}

    @FunctionalInterface
    public interface Visit {
        /** Visits a container, and returns whether to continue. */
        boolean container(ContainerEntry container) throws ObjectStoreException;
    }

    public static boolean governs(PolicyVersion version, ContainerEntry container) {
        return version.policy().applies().covers(container.account().value(), container.name().value());
    }

    public static void each(Candidates candidates, Predicate<ContainerEntry> governed, Optional<ContainerName> after,
            Visit visit) throws ObjectStoreException {
        List<ContainerEntry> page = candidates.containers(after, PAGE);
        while (!page.isEmpty()) {
            for (ContainerEntry container : page) {
                if (governed.test(container) && !visit.container(container)) {
                    return;
                }
            }
            page = candidates.containers(Optional.of(page.getLast().name()), PAGE);
        }
    }
}
