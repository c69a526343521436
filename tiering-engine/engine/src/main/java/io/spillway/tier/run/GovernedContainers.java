package io.spillway.tier.run;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.scope.Glob;
import io.spillway.policy.scope.Scope;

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

    /** The names in a policy's scope that no container has now; one may come later. */
    public static List<Glob> unmatchedPatterns(Candidates candidates, Scope scope) throws ObjectStoreException {
        List<Glob> left = new ArrayList<>(scope.containers());
        forEach(candidates, bucket -> scope.coversAccount(bucket.account().value()), Optional.empty(), bucket -> {
            left.removeIf(glob -> glob.matches(bucket.name().value()));
            return !left.isEmpty();
        });
        return left;
    }
}
