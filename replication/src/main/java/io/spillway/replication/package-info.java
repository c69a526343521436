/**
 * Asynchronous replication between a primary and a secondary site. {@link io.spillway.replication.SitePair} is the entry
 * point; it runs one session with the peer, which uses the sub-packages. The directory itself produces and applies the
 * change batches.
 */
@NullMarked
package io.spillway.replication;

import org.jspecify.annotations.NullMarked;
