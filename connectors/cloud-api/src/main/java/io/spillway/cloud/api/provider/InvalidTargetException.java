package io.spillway.cloud.api.provider;

import java.util.Optional;

/** The options of a target are incomplete or invalid. The message names the option and the remedy. */
public final class InvalidTargetException extends Exception {
    private Optional<String> option = Optional.empty();

    public InvalidTargetException(String message) {
        super(message);
    }

    public InvalidTargetException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Records the option at fault, without its dashes, and returns this exception. */
    public InvalidTargetException forOption(String name) {
        option = Optional.of(name);
        return this;
    }

    /** Returns the option at fault, so that a configuration file's error can point to its line. */
    public Optional<String> option() {
        return option;
    }
}
