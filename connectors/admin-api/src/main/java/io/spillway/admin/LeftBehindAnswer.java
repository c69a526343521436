package io.spillway.admin;

import java.time.Instant;
import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * A page of writes that were not replicated before a failover. Pass {@code next} unchanged to get the next page.
 *
 * @param unheard buckets whose unreplicated writes the former primary has not reported yet
 */
@Serdeable
public record LeftBehindAnswer(List<Left> objects, @Nullable String next, List<String> unheard) {
    /**
     * An object that waits for a person's decision.
     *
     * @param here whether this site has it, and not the other one
     * @param since when it was set aside, or when the metadata was changed
     * @param change describes a change of metadata, whose key is empty if it concerns the bucket; null for an object
     */
    @Serdeable
    public record Left(boolean here, String bucket, String key, String version, long bytes, Instant since,
            @Nullable String change) {}

    /**
     * The result of accepting or dropping a page of unreplicated writes.
     *
     * @param kept the skipped objects, with reasons
     * @param next the cursor of the next page; null at the end
     * @param assessment the verdict, on the last page
     */
    @Serdeable
    public record Decided(long objects, long bytes, List<Kept> kept, @Nullable String next,
            @Nullable AssessmentAnswer assessment) {}

    /** @param delete whether it is a delete, which only its key selects; null from earlier releases */
    @Serdeable
    public record Kept(String bucket, String key, String version, String reason, @Nullable Boolean delete) {
        /** Returns whether the request has selected it, so that skipping it is a failure. */
        public boolean wasSelected() {
            return !Boolean.TRUE.equals(delete);
        }
    }
}
