package io.spillway.policy.scope;

import java.util.List;
import java.util.Optional;

/**
 * The containers that a policy applies to.
 *
 * @param capacityOverlay whether it is a capacity policy for all accounts, which stands beside the containers' own
 *     policies
 */
public record Scope(String account, List<Glob> containers, boolean capacityOverlay) {
    public static final String ANY_ACCOUNT = "*";
    /**
     * All containers of a namespace. A policy cannot declare this scope; it is the fallback for one whose scope is
     * unreadable.
     */
    public static final Scope EVERYTHING = new Scope(ANY_ACCOUNT, List.of(new Glob("*")));

    public Scope {
        containers = List.copyOf(containers);
    }

    public Scope(String account, List<Glob> containers) {
        this(account, containers, false);
    }

    public boolean covers(String otherAccount, String container) {
        return coversAccount(otherAccount) && containers.stream().anyMatch(glob -> glob.matches(container));
    }

    /**
     * The first pair of globs that some container's name would match both; empty when no container can be in both
     * scopes.
     */
    public Optional<Overlap> overlapWith(Scope other) {
        if (capacityOverlay != other.capacityOverlay || !coversAccount(other.account)
                && !other.coversAccount(account)) {
            return Optional.empty();
        }
        return containers.stream().flatMap(mine -> other.containers.stream().filter(mine::overlaps).map(
                theirs -> new Overlap(account, mine, theirs))).findFirst();
    }

    /** The first of these patterns that may match a container which the other scope does not cover. */
    public Optional<Glob> firstUncoveredGlob(Scope other) {
        return containers.stream().filter(mine -> !other.coversAccount(account)
                || other.containers.stream().noneMatch(theirs -> theirs.includes(mine))).findFirst();
    }

    public boolean coversAccount(String other) {
        return account.equals(other) || account.equals(QualifiedName.prefix(other) + ANY_ACCOUNT);
    }

    /** Where two scopes meet: one container may have one active policy only. */
    public record Overlap(String account, Glob mine, Glob theirs) {}
}
