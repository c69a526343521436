package io.spillway.replication.protocol;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.transition.Expiry.Position;

/**
 * The position after a page of divergent versions.
 *
 * @param here whether it is in this site's list, which precedes the peer's
 */
public record DivergenceCursor(boolean here, ContainerName bucket, Position last) {}
