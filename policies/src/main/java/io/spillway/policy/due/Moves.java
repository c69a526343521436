package io.spillway.policy.due;

import java.util.Optional;
import java.util.function.Predicate;

import io.spillway.policy.Rule.Action;

/**
 * Tests whether an action would move or expire an object.
 *
 * @param from the target that holds its data; empty if it is local
 * @param storagePolicy its storage policy; empty to ignore changes of that
 */
public record Moves(Optional<String> from, Optional<String> storagePolicy) implements Predicate<Action> {
    public static final Moves FROM_HERE = new Moves(Optional.empty());

    /** Creates a test that ignores changes of storage policy. */
    public Moves(Optional<String> from) {
        this(from, Optional.empty());
    }

    @Override
    public boolean test(Action action) {
        return switch (action) {
            case Action.Tier tier -> from.isEmpty() || !from.get().equals(tier.target());
            case Action.Store(String wanted) -> storagePolicy.filter(has -> !has.equals(wanted)).isPresent();
            case Action.Recall _ -> from.isPresent();
            case Action.Expire _ -> true;
            case Action.Hold _,Action.Leave _,Action.Retain _ -> false;
        };
    }
}
