package io.spillway.replication.protocol;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.transition.Expiry.Position;

/**
 * Where a page ends.
 *
 * @param here whether that is at this site; the other one's follow
 */
public record DivergenceCursor(boolean here, ContainerName bucket, Position last) {}
