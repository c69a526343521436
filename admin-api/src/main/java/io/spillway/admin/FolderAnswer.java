package io.spillway.admin;

import java.time.Instant;
import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;
/**
 * One page of a folder or of a search.
 *
 * @param storagePolicy the bucket's own; null for the default
 * @param cursor continues the listing; empty at the end
 */
@Serdeable
public record FolderAnswer(String account, @Nullable String storagePolicy, List<String> folders,
        List<FolderEntry> objects, String cursor) {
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
