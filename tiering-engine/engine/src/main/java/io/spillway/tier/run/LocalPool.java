package io.spillway.tier.run;

import java.time.Duration;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

import io.spillway.policy.fact.PoolUse;

/**
 * The volumes that hold local bytes.
 *
 * @param use how full they are now
 * @param lag how long a released object's bytes still take room
 * @param overhead bytes on the volumes for each byte of an object, by the default storage policy
 */
public record LocalPool(Supplier<PoolUse> use, Duration lag, DoubleSupplier overhead) {
    /** This threshold leaves clients free space for the minutes that a release takes. */
    private static final double NEARLY_FULL = 0.9;

    public boolean isNearlyFull() {
        return use.get().used() >= NEARLY_FULL;
    }
}
