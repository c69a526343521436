package io.spillway.functions.sandbox;

import io.spillway.functions.api.Outcome.Status;
/** Ends an invocation at once. The guest cannot catch it, and its instance is discarded. */
public final class Abort extends RuntimeException {
    private final Status status;

    public Abort(Status status, String reason) {
        super(reason, null, false, false);
        this.status = status;
    }

    public static Abort failed(String reason) {
        return new Abort(Status.FAILED, reason);
    }

    public static Abort deferred(String reason) {
        return new Abort(Status.DEFERRED, reason);
    }

    public static Abort stopping() {
        return deferred("the node is stopping; try again");
    }

    public Status status() {
        return status;
    }
}
