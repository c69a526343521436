package io.spillway.admin;

import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.verdict.CommandClaims;
import org.jspecify.annotations.Nullable;

/** A page of buckets in name order. The next page starts after {@code next}, which is null on the last page. */
@Serdeable
public record BucketsAnswer(List<Bucket> buckets, @Nullable String next, @Nullable AssessmentAnswer assessment) {
    /** Assesses whether each of these buckets could be read. */
    public BucketsAnswer(List<Bucket> buckets, @Nullable String next) {
        this(buckets, next, AssessmentAnswer.of(CommandClaims
                .report(buckets.stream().allMatch(bucket -> bucket.problem == null), "a bucket could not be read")));
    }

    /**
     * A bucket and its usage, including noncurrent versions. {@code problem} says why usage is unavailable. The quotas
     * {@code mostObjects} and {@code mostBytes} are null if unset.
     */
    @Serdeable
    public record Bucket(String bucket, String account, long objects, long bytes, @Nullable Long mostObjects,
            @Nullable Long mostBytes, @Nullable String problem) {}
}
