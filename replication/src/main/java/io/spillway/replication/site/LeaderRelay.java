package io.spillway.replication.site;

import java.io.IOException;

import io.spillway.replication.SitePair;

/** Sends a call from the peer site to the local leader. */
public interface LeaderRelay {
    /**
     * Runs {@link SitePair#handleForwardedCall} on the leader.
     *
     * @throws IOException if no response arrived; retrying is safe
     */
    byte[] forward(byte[] call) throws IOException;
}
