package io.spillway.cluster.link;

import java.io.IOException;

/** An error response from another node, with its HTTP status. */
public final class RefusedCall extends IOException {
    public static final int BAD_REQUEST = 400;
    public static final int FORBIDDEN = 403;
    public static final int NOT_FOUND = 404;
    /** The request conflicts with the node's state, for example because it is not the leader. */
    public static final int CONFLICT = 409;
    public static final int GONE = 410;
    public static final int PRECONDITION_FAILED = 412;
    public static final int INTERNAL_ERROR = 500;
    public static final int BUSY = 503;
    public static final int INSUFFICIENT_STORAGE = 507;

    private final int status;

    public RefusedCall(int status, String message) {
        super(message);
        this.status = status;
    }

    public int status() {
        return status;
    }
}
