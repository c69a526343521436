package io.spillway.cluster.api.job;

import io.spillway.cluster.api.state.UnreadableRowException;

/** A job cannot be created or changed now. The message names the cause and the remedy. */
public final class JobRefusedException extends Exception {
    public JobRefusedException(String message) {
        super(message);
    }

    JobRefusedException(UnreadableRowException cause) {
        super(cause.getMessage(), cause);
    }
}
