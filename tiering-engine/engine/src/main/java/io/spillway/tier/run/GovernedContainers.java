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
    private static final int PAGE_SIZE = 100;

    private GovernedContainers() {}

    @FunctionalInterface
    public interface ContainerVisitor {
        /** Visits a container, and returns whether to continue. */
        boolean visit(ContainerEntry container) throws ObjectStoreException;
    }

    public static boolean governs(PolicyVersion version, ContainerEntry container) {
        return version.policy().applies().covers(container.account().value(), container.name().value());
    }

    public static void forEach(Candidates candidates, Predicate<ContainerEntry> governed, Optional<ContainerName> after,
            ContainerVisitor visitor) throws ObjectStoreException {
        List<ContainerEntry> page = candidates.containers(after, PAGE_SIZE);
        while (!page.isEmpty()) {
            for (ContainerEntry container : page) {
                if (governed.test(container) && !visitor.visit(container)) {
                    return;
                }
            }
            page = candidates.containers(Optional.of(page.getLast().name()), PAGE_SIZE);
        }
    }
}
