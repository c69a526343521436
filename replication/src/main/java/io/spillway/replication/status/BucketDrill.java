package io.spillway.replication.status;

import java.util.List;
import java.util.Optional;

/**
 * The drill's result for one bucket.
 *
 * @param tried whether a snapshot was tested with a write; a retained replica is not
 * @param read the number of objects read
 * @param problems what would be wrong after a failover
 * @param objects the number of objects from which the sample was drawn, which exceeds {@code read} if one was read
 *        only in part; absent from releases below format level 27
 */
public record BucketDrill(String name, boolean tried, long read, long bytes, List<String> problems,
        Optional<Long> objects) {}
