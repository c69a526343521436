package io.spillway.appliance.admin.request;

/** Why a request gets 400. */
final class Mistake extends Exception {
    /** Longer than the name of any field. */
    private static final int LONGEST_NAME = 64;

    Mistake(String message) {
        super(message);
    }

    Mistake(String field, String problem) {
        this("\"" + printable(field) + "\" " + problem);
    }

    static Mistake repeated(String field) {
        return new Mistake(field, "is given twice; give it once");
    }

    /** A name from a request, made safe for a header. */
    static String printable(String field) {
        return field.substring(0, Math.min(field.length(), LONGEST_NAME)).replaceAll("[^\\w .-]", "?");
    }
}
