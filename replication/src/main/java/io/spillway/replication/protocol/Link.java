package io.spillway.replication.protocol;

import java.io.IOException;

/** A request channel to the peer site. Thread-safe. */
public interface Link {
    /**
     * Says something and waits for the answer.
     *
     * @throws IOException if none came; the other site may have done what was asked all the same
     */
    Message.Answered say(Message.Said message) throws IOException;
}
