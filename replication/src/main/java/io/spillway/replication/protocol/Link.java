package io.spillway.replication.protocol;

import java.io.IOException;

/** A request channel to the peer site. Thread-safe. */
public interface Link {
    /**
     * Sends a request and waits for the response.
     *
     * @throws IOException if none arrived; the peer may still have executed the request
     */
    Message.Response send(Message.SiteRequest message) throws IOException;
}
