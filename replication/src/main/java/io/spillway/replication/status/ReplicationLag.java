package io.spillway.replication.status;

import java.time.Duration;

/**
 * The replication lag, for metrics.
 *
 * @param behind how much time the site that follows lacks
 * @param late objects whose bytes are missing there, as far as they are known
 * @param left divergent objects and metadata changes; at the primary, those of both sites
 * @param settings that a failover would lose
 */
public record ReplicationLag(Duration behind, long late, long left, long settings) {}
