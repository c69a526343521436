package io.spillway.replication.transport;

import java.io.IOException;

import io.spillway.cluster.api.name.NamespaceName;

/** A call of the other site, before its body is read. */
public interface PeerCall {
    /** Paths of the S3 port with this prefix belong to site replication. */
    String PREFIX = "/_site/1/";
    String SCHEME = "Spillway ";
    String PAIR = PREFIX + "pair";
    String REQUEST = PREFIX + "say";
    String POLL = PREFIX + "listen";
    String BULK_POLL = PREFIX + "fetch";

    /** The path of an operation in a namespace, such as {@code /_site/1/lab~pair}. The call's ticket covers it. */
    static String path(String operation, NamespaceName namespace) {
        return PREFIX + namespace.qualify(operation.substring(PREFIX.length()));
    }

    /** The path without its namespace. */
    static String operation(String path) {
        return path.startsWith(PREFIX) ? PREFIX + NamespaceName.local(path.substring(PREFIX.length())) : path;
    }

    /**
     * Returns whether the body must be read. A replayed call, or one from before a restart, only gets the sequence at
     * which to continue.
     */
    boolean isNew();

    /**
     * Answers the call.
     *
     * @throws IOException if it is not the other site's, or this site is stopping
     */
    byte[] answer(byte[] call) throws IOException;
}
