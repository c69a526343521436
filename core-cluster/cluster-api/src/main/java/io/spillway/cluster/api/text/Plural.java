package io.spillway.cluster.api.text;

/** Formats counts with singular or plural nouns. */
public final class Plural {
    private Plural() {}

    /** {@code 1 object}, {@code 3,000 objects}. */
    public static String count(long number, String thing) {
        return "%,d %s%s".formatted(number, thing, number == 1 ? "" : "s");
    }

    /** Formats a count with its noun and the matching verb: {@code 1 object is}, {@code 3 objects are}. */
    public static String count(long number, String thing, String ofOne, String ofSeveral) {
        return count(number, thing) + " " + (number == 1 ? ofOne : ofSeveral);
    }
}
