package io.spillway.transfer.s3;

import java.time.Instant;
import java.util.Optional;

/**
 * A version or delete marker as the source lists it.
 *
 * @param id empty in a bucket that never had versions
 * @param etag without quotes; empty for a delete marker
 */
record SourceVersion(String key, Optional<String> id, Instant modified, long size, String etag, boolean marker,
        boolean latest, String storageClass) {
    /** The number of parts that a multipart ETag names; 0 for any other. */
    int parts() {
        return etag.matches("[0-9a-f]{32}-[1-9]\\d{0,4}") ? Integer.parseInt(etag.substring(etag.indexOf('-') + 1)) : 0;
    }

    @Override
    public String toString() {
        return (marker ? "delete marker" : "version") + id.map(text -> " " + text).orElse("") + " of " + modified;
    }
}
