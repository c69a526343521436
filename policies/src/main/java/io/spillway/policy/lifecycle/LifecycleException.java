package io.spillway.policy.lifecycle;

/** A lifecycle configuration is invalid. The message starts with S3's own text, and names the rule. */
public final class LifecycleException extends Exception {
    private static final long serialVersionUID = 1;

    /** The S3 error code to return. */
    public enum Kind {
        MALFORMED_XML, INVALID_ARGUMENT, INVALID_REQUEST
    }

    private final Kind kind;

    LifecycleException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}
