package io.spillway.replication.status;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The result of a failover drill at the secondary.
 *
 * @param complete up to which time it had everything but what was late
 * @param took how long the drill took
 * @param keys access keys that clients could use
 */
public record DrillReport(Instant at, Instant complete, Duration took, long keys, List<BucketDrill> buckets) {
    public boolean holds() {
        return buckets.stream().allMatch(bucket -> bucket.problems().isEmpty());
    }
}
