package io.spillway.appliance.admin.request;

/** Why a request gets 400. */
final class BadRequestException extends Exception {
    /** Longer than the name of any field. */
    private static final int LONGEST_NAME = 64;

    BadRequestException(String message) {
        super(message);
    }

    BadRequestException(String field, String problem) {
        this("\"" + sanitizeFieldName(field) + "\" " + problem);
    }

    static BadRequestException forDuplicateField(String field) {
        return new BadRequestException(field, "is given twice; give it once");
    }

    /** A name from a request, made safe for a header. */
    static String sanitizeFieldName(String field) {
        return field.substring(0, Math.min(field.length(), LONGEST_NAME)).replaceAll("[^\\w .-]", "?");
    }
}
