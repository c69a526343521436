package io.spillway.functions.registry;

/**
 * What the functions of one account may use.
 *
 * @param moduleBytes of all kept versions; a module that several share counts once
 * @param runMillis per minute on each node
 */
public record FunctionQuota(int functions, long moduleBytes, long runMillis) {
    public static final long UNLIMITED = -1;
    static final FunctionQuota DEFAULT = new FunctionQuota(20, 64 << 20, UNLIMITED);
}
