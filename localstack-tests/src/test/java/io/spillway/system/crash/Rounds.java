package io.spillway.system.crash;

/** How long a fault test goes on, and the seed that repeats its choices (but not its timing). */
public final class Rounds {
    /** In CI: enough to see that the fault is still met, and survived. */
    static final int FEW = 1;

    private Rounds() {}

    /** The number that the system property {@code spillway.rounds.<fault>} gives, for the profile "faults". */
    public static int of(String fault, int usual) {
        return Integer.getInteger("spillway.rounds." + fault, usual);
    }

    /** That of the system property {@code spillway.seed}, or a new one; printed, so that it can be given again. */
    public static long seed(String fault) {
        long seed = Long.getLong("spillway.seed", System.nanoTime());
        System.out.println(fault + ": -Dspillway.seed=" + seed);
        return seed;
    }
}
