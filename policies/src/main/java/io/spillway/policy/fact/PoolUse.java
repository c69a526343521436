package io.spillway.policy.fact;

/** The total and free capacity of the local volumes, in bytes. */
public record PoolUse(long total, long free) {
    /** Returns the used fraction, from 0 to 1. A pool with no capacity counts as full. */
    public double used() {
        return total <= 0 ? 1 : 1 - (double) free / total;
    }
}
