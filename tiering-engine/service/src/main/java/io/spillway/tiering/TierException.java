package io.spillway.tiering;

import java.util.Optional;

import io.spillway.cloud.api.provider.InvalidTargetException;

/** An operator's request was refused. The message names the cause and the remedy. */
public final class TierException extends Exception {
    private Optional<String> option = Optional.empty();

    public TierException(String message) {
        super(message);
    }

    public TierException(String message, Throwable cause) {
        super(message, cause);
    }

    public TierException(InvalidTargetException cause) {
        super(cause.getMessage(), cause);
        option = cause.option();
    }

    /** Records the option at fault, without its dashes, and returns this exception. */
    public TierException forOption(String name) {
        option = Optional.of(name);
        return this;
    }

    /** Returns the option at fault, so that a configuration file's error can point to its line. */
    public Optional<String> option() {
        return option;
    }
}
