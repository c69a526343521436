package io.spillway.cluster.directory.sqlite;

import org.jspecify.annotations.Nullable;

/** A statement broke a constraint of the schema, such as an id that is there already. The statement had no effect. */
public final class ConstraintViolationException extends RuntimeException {
    public ConstraintViolationException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
