package io.spillway.cloud.api.provider;

/** The options of a target are incomplete or invalid. The message names the option and the remedy. */
public final class InvalidTargetException extends Exception {
    public InvalidTargetException(String message) {
        super(message);
    }

    public InvalidTargetException(String message, Throwable cause) {
        super(message, cause);
    }
}
