package io.spillway.replication.protocol;

import java.time.Instant;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;

/**
 * A version that the former primary had not replicated at failover.
 *
 * @param here whether this site holds it, rather than the peer
 * @param since when it was set aside
 * @param earlier whether the site that holds it has been primary again since
 */
public record DivergentVersion(boolean here, ContainerEntry container, ObjectKey key, VersionId version, long bytes,
        Instant since, boolean earlier) {
    public ContainerName bucket() {
        return container.name();
    }
}
