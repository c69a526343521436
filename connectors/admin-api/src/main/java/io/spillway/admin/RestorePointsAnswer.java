package io.spillway.admin;

import java.time.Instant;
import java.util.List;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/** The moments to which buckets can be restored. {@code problems} names the targets and backups that could not be read. */
@Serdeable
@JsonInclude(JsonInclude.Include.ALWAYS)
public record RestorePointsAnswer(List<BucketPoints> buckets, List<String> problems) {
    /**
     * A bucket's backups, oldest first. The appliance's history has every moment from {@code historySince} on; that is
     * null if the bucket has none, or if no appliance was asked. A {@code deleted} bucket may share its name with other buckets.
     */
    @Serdeable
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record BucketPoints(String bucket, boolean deleted, @Nullable Instant historySince,
            List<RestorePoint> backups) {}

    /** A backup that was {@code made} at a time. A restore of it downloads {@code bytes} of metadata. */
    @Serdeable
    public record RestorePoint(Instant made, String target, boolean incremental, long bytes) {}
}
