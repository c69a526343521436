package io.spillway.cluster.api.name;

import java.util.HexFormat;
import java.util.random.RandomGenerator;

/** Ids that are written as lower-case hex digits. */
public final class HexId {
    private static final boolean[] IS_DIGIT = new boolean[128];

    static {
        "0123456789abcdef".chars().forEach(digit -> IS_DIGIT[digit] = true);
    }

    private static final int TIME_DIGITS = 12;

    private HexId() {}

    /**
     * Throws unless the value is exactly this many lower-case hex digits.
     *
     * @param kind the kind of ID, for the message
     */
    public static void requireValid(String kind, String value, int digits) {
        boolean legal = value.length() == digits;
        // A lookup table avoids branches that the processor cannot predict for random digits, and IDs are read by the
        // million.
        for (int i = 0; legal && i < digits; i++) {
            char digit = value.charAt(i);
            legal = digit < IS_DIGIT.length && IS_DIGIT[digit];
        }
        if (!legal) {
            throw new IllegalArgumentException(
                    kind + " \"" + value + "\" is not " + digits + " lower-case hex digits");
        }
    }

    /**
     * Returns 32 digits: the time, so that IDs of the same period are adjacent in an index, and then 80 random bits.
     */
    public static String timeOrdered(long epochMilli, RandomGenerator random) {
        HexFormat hex = HexFormat.of();
        return hex.toHexDigits(epochMilli, TIME_DIGITS) + hex.toHexDigits((short) random.nextInt())
                + hex.toHexDigits(random.nextLong());
    }

    /** Returns the time with which a time-ordered ID begins. */
    public static long epochMilli(String id) {
        return HexFormat.fromHexDigitsToLong(id, 0, TIME_DIGITS);
    }
}
