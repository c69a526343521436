package io.spillway.gateway.s3.http;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

import io.spillway.cluster.api.name.NamespaceName;

/**
 * The way in for another site that follows this one, or is followed. It is on the port of S3, so that one port is open between the
 * two, and has nothing else in common with S3. Whoever stands behind it seals what is said.
 */
public interface SiteDoor {
    /** A bucket's name does not begin so; a key may, where the host names the bucket. */
    String PREFIX = "/_site/";
    /** How another site's calls are authorised, and no client's. */
    String SCHEME = "Spillway ";

    /** Lets a call in by its head; empty if it is not the other site's. Quick. */
    Optional<Visit> admit(String path, String authorization);

    /** A call of the other site. */
    interface Visit {
        /** Whether the body is read at all; {@link #answer} gets an empty one otherwise. */
        boolean isNew();

        /**
         * Answers the call. Blocks, for up to half a minute.
         *
         * @throws IOException if it is not the other site's after all
         */
        byte[] answer(byte[] call) throws IOException;
    }

    /** Up to which time this site has everything, if it follows another one; every answer says so. */
    Optional<Instant> asOf(NamespaceName namespace);
}
