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
     * Refuses what is not this many lower-case hex digits.
     *
     * @param kind what the id is of, for the message
     */
    public static void require(String kind, String value, int digits) {
        boolean legal = value.length() == digits;
        // By a table: no processor can foresee whether a random digit is a letter, and ids are read by the million.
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
     * 32 digits that begin with the time, so that what is made at one time stands together in an index, and end with 80
     * random bits.
     */
    public static String inOrderOfTime(long epochMilli, RandomGenerator random) {
        HexFormat hex = HexFormat.of();
        return hex.toHexDigits(epochMilli, TIME_DIGITS) + hex.toHexDigits((short) random.nextInt())
                + hex.toHexDigits(random.nextLong());
    }

    /** The time with which such an id begins. */
    static long epochMilli(String id) {
        return HexFormat.fromHexDigitsToLong(id, 0, TIME_DIGITS);
    }
}
