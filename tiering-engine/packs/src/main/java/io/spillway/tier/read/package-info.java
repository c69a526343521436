/**
 * Reads of bytes that are in a target, for the object store: its port
 * {@link io.spillway.cluster.api.location.RemoteChunks} over the cloud port. Moves have reads of their own.
 */
@NullMarked
package io.spillway.tier.read;

import org.jspecify.annotations.NullMarked;
