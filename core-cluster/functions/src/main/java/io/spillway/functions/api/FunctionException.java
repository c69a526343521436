package io.spillway.functions.api;

/** A request about a function was refused. The message names the cause and the remedy. */
public final class FunctionException extends Exception {
    public FunctionException(String message) {
        super(message);
    }
}
