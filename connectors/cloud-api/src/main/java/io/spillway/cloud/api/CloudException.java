package io.spillway.cloud.api;

import java.time.Duration;
import java.util.Objects;

/**
 * A failed call to a target. Messages name the key or bucket and a remedy, and never contain a credential. An unchecked
 * exception is a bug.
 */
public abstract sealed class CloudException extends Exception {
    protected CloudException(String message) {
        super(message);
    }

    protected CloudException(String message, Throwable cause) {
        super(message, cause);
    }

    /** What failed, on which key or bucket, and what an operator can do. */
    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }

    /** The bucket exists, but the key or version does not. */
    public static final class NotFound extends CloudException {
        public NotFound(String message) {
            super(message);
        }

        public NotFound(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** The condition of a put, or the entity tag of a reference, did not hold; nothing was changed. */
    public static final class PreconditionFailed extends CloudException {
        public PreconditionFailed(String message) {
            super(message);
        }

        public PreconditionFailed(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** The credentials are wrong, have expired, or do not allow this; it does not count against the object. */
    public static final class AccessDenied extends CloudException {
        public AccessDenied(String message) {
            super(message);
        }

        public AccessDenied(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** The target is unreachable or overloaded, or the connection broke. The call changed nothing. */
    public static final class Unavailable extends CloudException {
        private final Duration retryAfter;

        public Unavailable(String message, Duration retryAfter) {
            super(message);
            this.retryAfter = retryAfter;
        }

        public Unavailable(String message, Duration retryAfter, Throwable cause) {
            super(message, cause);
            this.retryAfter = retryAfter;
        }

        /** Returns the retry delay that the target requested, or else the connector's estimate. */
        public Duration retryAfter() {
            return retryAfter;
        }
    }

    /** A change was sent and no answer came: it may have happened, or may still. */
    public static final class OutcomeUnknown extends CloudException {
        public OutcomeUnknown(String message) {
            super(message);
        }

        public OutcomeUnknown(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** The target rejected the request, and retrying will not help. Nothing was changed. */
    public static sealed class Refused extends CloudException {
        public Refused(String message, String reason) {
            super(message + ": " + reason);
        }

        public Refused(String message, String reason, Throwable cause) {
            super(message + ": " + reason, cause);
        }
    }

    /** The object is in an archive class, and {@link CloudArchive#restore} has to make it readable first. */
    public static final class Archived extends Refused {
        public Archived(String message, Throwable cause) {
            super(message, "the object is in an archive class; restore it first", cause);
        }

        public Archived(String message) {
            super(message, "the object is in an archive class; restore it first");
        }
    }

    /** The target stores or received bytes that differ from the expected ones. */
    public static final class Corrupt extends CloudException {
        public Corrupt(String message) {
            super(message);
        }

        public Corrupt(String message, Throwable cause) {
            super(message, cause);
        }
    }
}
