package io.spillway.cloud.b2;

import java.io.IOException;

/** Aborts a transfer for a local reason, so that the SDK does not retry it as a network error. */
final class StreamEnd extends IOException {
    StreamEnd(String message) {
        super(message);
    }

    StreamEnd(IOException cause) {
        super(cause.getMessage(), cause);
    }

    static boolean causes(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof StreamEnd) {
                return true;
            }
        }
        return false;
    }
}
