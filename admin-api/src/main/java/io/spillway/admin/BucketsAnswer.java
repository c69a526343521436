package io.spillway.admin;

import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/** Buckets by name. {@code next} is the one to go on behind; null when there are no more. */
@Serdeable
public record BucketsAnswer(List<Bucket> buckets, @Nullable String next) {
    /**
     * A bucket and what it holds, old versions too; {@code problem} says why that cannot be told now. Its own limits are
     * null where it has none.
     */
    @Serdeable
    public record Bucket(String bucket, String account, long objects, long bytes, @Nullable Long mostObjects,
            @Nullable Long mostBytes, @Nullable String problem) {}
}
