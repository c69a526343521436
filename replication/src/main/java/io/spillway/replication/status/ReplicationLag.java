package io.spillway.replication.status;

import java.time.Duration;
import java.util.Optional;

/**
 * The replication lag, for metrics.
 *
 * @param behind the age of the secondary's recovery point
 * @param late the known objects whose data the secondary lacks
 * @param left divergent objects and metadata changes; at the primary, those of both sites
 * @param settings the settings that a failover would lose
 * @param ready the verdict of the last drill that was run on this node
 */
public record ReplicationLag(Duration behind, long late, long left, long settings, Optional<Boolean> ready) {}
