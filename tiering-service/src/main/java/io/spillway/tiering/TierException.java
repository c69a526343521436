package io.spillway.tiering;

import io.spillway.cloud.api.provider.InvalidTargetException;
/** An operator's request was refused. The message names the cause and the remedy. */
public final class TierException extends Exception {
    public TierException(String message) {
        super(message);
    }

    public TierException(String message, Throwable cause) {
        super(message, cause);
    }

    public TierException(InvalidTargetException cause) {
        super(cause.getMessage(), cause);
    }
}
