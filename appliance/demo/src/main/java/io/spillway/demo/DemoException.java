package io.spillway.demo;

/** A tour step or check failed. The message gives the cause and the remedy. */
public final class DemoException extends Exception {
    public DemoException(String message) {
        super(message);
    }

    public DemoException(String message, Throwable cause) {
        super(message, cause);
    }
}
