package io.spillway.functions.api;

import java.io.InputStream;
import java.io.OutputStream;

/** Runs functions on this node. */
public interface Invoker {
    /**
     * Blocks until the function ends or times out. Whatever the function does, the result is an outcome and no
     * exception.
     *
     * @param input the body of a synchronous GET or PUT; otherwise empty
     * @param output receives the function's response; valid only if it succeeds
     */
    Outcome invoke(Deployment function, Invocation invocation, InputStream input, OutputStream output);
}
