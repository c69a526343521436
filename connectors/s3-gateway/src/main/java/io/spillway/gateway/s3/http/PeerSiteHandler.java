package io.spillway.gateway.s3.http;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

import io.spillway.cluster.api.name.NamespaceName;

/**
 * Handles replication requests from the peer site. It shares only the port with S3, so that one open port between sites
 * suffices. The implementation encrypts its messages.
 */
public interface PeerSiteHandler {
    /** No bucket name has this prefix, but a key in a virtual-hosted request may. */
    String PREFIX = "/_site/";
    /** The Authorization scheme of the peer site, which no S3 client uses. */
    String SCHEME = "Spillway ";

    /** Authenticates a request by its head; returns empty unless it is from the peer site. It must be fast. */
    Optional<PeerRequest> admit(String path, String authorization);

    /** An admitted request from the peer site. */
    interface PeerRequest {
        /** Whether the body is read at all; {@link #respond} gets an empty one otherwise. */
        boolean isNew();

        /**
         * Returns the response, blocking for up to 30 seconds.
         *
         * @throws IOException if the body turns out not to be from the peer site
         */
        byte[] respond(byte[] call) throws IOException;
    }

    /** On a secondary site, returns the time up to which replication is complete. Every response reports it. */
    Optional<Instant> replicatedUpTo(NamespaceName namespace);
}
