package io.spillway.replication.site;

import java.io.IOException;

import io.spillway.replication.SitePair;

/** Sends a call from the peer site to the local leader. */
public interface LeaderRelay {
    /**
     * Has {@link SitePair#answerForOther} answer there.
     *
     * @throws IOException if no answer came; a call that is made again does no harm
     */
    byte[] ask(byte[] call) throws IOException;
}
