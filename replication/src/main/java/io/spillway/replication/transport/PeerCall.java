package io.spillway.replication.transport;

import java.io.IOException;

/** A call of the other site, before its body is read. */
public interface PeerCall {
    /** Paths of the S3 port with this prefix belong to site replication. */
    String PREFIX = "/_site/1/";
    String SCHEME = "Spillway ";
    String PAIR = PREFIX + "pair";

    /** Whether the body matters. A call that came before, or was made before a restart, is told how to go on. */
    boolean isNew();

    /**
     * Answers the call.
     *
     * @throws IOException if it is not the other site's, or this site is stopping
     */
    byte[] answer(byte[] call) throws IOException;
}
