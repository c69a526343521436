package io.spillway.cluster.link;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

import io.spillway.cluster.api.name.NodeId;

/** A call that came from another node. Used by one thread, which may block. */
public interface NodeCall {
    String method();

    /** Returns the path without the query string. */
    String path();

    /** Returns a query parameter. */
    Optional<String> parameter(String name);

    /** Returns the calling node; empty if it has no certificate of this cluster. */
    Optional<NodeId> caller();

    /** Returns the request body, and sends "100 Continue" if the caller expects it. */
    InboundBody body();

    /** A direct buffer that is valid until the call ends. */
    ByteBuffer buffer(int capacity);

    /** Returns an HTTP trailer, which is available only after the whole body is read. */
    Optional<String> trailer(String name);

    /** Sends a complete response. */
    void respond(int status, byte[] body) throws IOException;

    /** Starts a streamed response. Close it only on success: the caller sees an unclosed stream as a failure. */
    OutboundBody respond() throws IOException;

    /** Handles calls from other nodes. */
    interface Service {
        /**
         * Handles one call. The code that installs the service must authenticate callers.
         *
         * @throws RefusedCall to send its message to the caller; other failures are reported without details
         */
        void serve(NodeCall call) throws IOException;
    }
}
