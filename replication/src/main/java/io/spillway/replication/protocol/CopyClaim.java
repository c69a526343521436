package io.spillway.replication.protocol;

import java.time.Instant;

import io.spillway.cluster.api.transition.Intent.Generation;

/**
 * A version that the other site may have.
 *
 * @param modified when it was written, or its metadata were replaced
 */
public record CopyClaim(Generation version, Instant modified) {}
