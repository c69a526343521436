package io.spillway.replication.status;

import java.util.List;

/**
 * The drill's result for one bucket.
 *
 * @param tried whether a copy has taken writes; few of many buckets are tried each time, and none that would take none
 * @param read objects that were read
 * @param problems what would be wrong after a take-over
 */
public record BucketDrill(String name, boolean tried, long read, long bytes, List<String> problems) {}
