package io.spillway.cluster.api.text;

/** Formats counts with singular or plural nouns. */
public final class Plural {
    private Plural() {}

    /** {@code 1 object}, {@code 3,000 objects}. */
    public static String count(long number, String noun) {
        return "%,d %s%s".formatted(number, noun, number == 1 ? "" : "s");
    }

    /** Formats a count with its noun and the matching verb: {@code 1 object is}, {@code 3 objects are}. */
    public static String count(long number, String noun, String singularVerb, String pluralVerb) {
        return count(number, noun) + " " + (number == 1 ? singularVerb : pluralVerb);
    }
}
