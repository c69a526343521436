package io.spillway.policy.forecast;

import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;

import io.spillway.policy.price.Money;
import io.spillway.policy.price.Tariff;

/**
 * A target or a pair, as far as the engine's decisions depend on it.
 *
 * @param packBytes up to which small objects share a pack; 0 if each travels alone
 * @param charge what moving an object of a size takes from a monetary budget
 */
public record Destination(String name, long packBytes, int packObjects, Optional<Tariff> tariff,
        LongFunction<Money> charge) {
    /** The targets that a name stands for: both of a pair. */
    public static List<String> members(String name) {
        return List.of(name.split("\\+", -1));
    }

    boolean isArchive() {
        return tariff.filter(prices -> !prices.restores().isEmpty()).isPresent();
    }
}
