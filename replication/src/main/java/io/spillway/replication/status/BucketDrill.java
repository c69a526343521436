package io.spillway.replication.status;

import java.util.List;

/**
 * The drill's result for one bucket.
 *
 * @param tried whether a snapshot was tested with a write; a retained replica is not
 * @param read the number of objects read
 * @param problems what would be wrong after a failover
 */
public record BucketDrill(String name, boolean tried, long read, long bytes, List<String> problems) {}
