package io.spillway.replication.status;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The result of a failover drill at the secondary.
 *
 * @param complete its recovery point, which excludes late objects
 * @param took how long the drill took
 * @param keys the number of access keys that clients could use
 * @param problems with settings and targets; absent if only object data was examined
 * @param ungoverned replicated buckets without a policy there
 */
public record DrillReport(Instant at, Instant complete, Duration took, long keys, List<BucketDrill> buckets,
        Optional<List<String>> problems, Optional<List<String>> ungoverned) {

    public DrillReport withProblems(Stream<String> more) {
        return new DrillReport(at, complete, took, keys, buckets,
                Optional.of(Stream.concat(problems.orElse(List.of()).stream(), more).toList()), ungoverned);
    }
}
