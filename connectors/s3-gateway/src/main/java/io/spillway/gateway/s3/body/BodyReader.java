package io.spillway.gateway.s3.body;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A blocking, sequential reader of a request body. */
@FunctionalInterface
public interface BodyReader {
    /**
     * Reads at least one byte, or returns -1 at the end of a complete body.
     *
     * @throws BodyException if the body does not match the request's headers
     * @throws IOException if the client disconnected or is too slow
     */
    int read(ByteBuffer target) throws IOException;
}
