package io.spillway.cloud.b2;

import java.io.IOException;

/** Aborts a transfer for a local reason, so that the SDK does not retry it as a network error. */
final class TransferAbortedException extends IOException {
    TransferAbortedException(String message) {
        super(message);
    }

    TransferAbortedException(IOException cause) {
        super(cause.getMessage(), cause);
    }

    static boolean isCauseOf(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof TransferAbortedException) {
                return true;
            }
        }
        return false;
    }
}
