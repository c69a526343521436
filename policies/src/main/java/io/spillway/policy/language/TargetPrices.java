package io.spillway.policy.language;

/** Reduces {@code worthwhile(target, months)} to an object size threshold when a condition is compiled. */
@FunctionalInterface
public interface TargetPrices {
    /** Used when no prices are known. */
    TargetPrices NONE = (target, _) -> new Payback.Unknown("no prices are known here for target \"" + target + "\"",
            "check the policy with the appliance that has the target");

    Payback worthwhile(String target, long months);

    /** The object sizes for which a move pays back. */
    sealed interface Payback {
        /** A move pays back for objects of at least {@code size} bytes. */
        record FromSize(long size) implements Payback {}

        record Never() implements Payback {}

        record Unknown(String why, String remedy) implements Payback {}
    }
}
