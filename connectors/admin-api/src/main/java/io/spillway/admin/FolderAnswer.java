package io.spillway.admin;

import java.time.Instant;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * One page of a folder or of a search.
 *
 * @param storagePolicy the bucket's own; null for the default
 * @param cursor continues the listing; empty at the end
 * @param sizes by folder; null unless they were asked for, and the caller may list all levels
 * @param keeping null from a node of an earlier release
 */
@Serdeable
public record FolderAnswer(String account, @Nullable String storagePolicy, List<String> folders,
        List<FolderEntry> objects, String cursor, @Nullable Map<String, FolderSize> sizes, @Nullable Keeping keeping) {
    /**
     * What the bucket keeps of deleted objects.
     *
     * @param versioning {@code off}, {@code enabled} or {@code suspended}
     * @param historySeconds zero without a history
     * @param versionsExpire whether the lifecycle or the policy has a rule that may expire noncurrent versions
     */
    @Serdeable
    public record Keeping(String versioning, boolean objectLock, long historySeconds, boolean versionsExpire) {}

    /**
     * The current objects of a folder and its subfolders.
     *
     * @param locations bytes by target, and under the empty name those with a local copy, and under
     *     {@code (lost)} those that were lost with a former node; empty for tenants
     * @param complete false if counting stopped early, so that the figures are lower bounds
     */
    @Serdeable
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record FolderSize(long objects, long bytes, Map<String, Long> locations, boolean complete) {
        /** No target can have this name. */
        public static final String LOST = "(lost)";
    }

    /**
     * An object, a version or a delete marker.
     *
     * @param version empty unless versions were requested
     * @param size null for a delete marker
     * @param etag null for a delete marker
     * @param tiering null for tenants, for versions and for pages of more than 100 rows
     */
    @Serdeable
    public record FolderEntry(String key, String version, boolean latest, @Nullable Long size, Instant modified,
            String storageClass, @Nullable String etag, ListingAnswer.@Nullable Entry tiering) {}
}
