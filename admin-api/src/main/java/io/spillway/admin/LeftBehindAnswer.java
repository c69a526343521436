package io.spillway.admin;

import java.time.Instant;
import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * A page of what a site had alone when the other one was chosen. The next page begins at {@code next}, as it stands there.
 *
 * @param unheard buckets of which the lost site has not said yet what it had alone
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
     * What became of a page.
     *
     * @param kept what stays as it is, and why
     * @param next from where to go on; null at the end
     */
    @Serdeable
    public record Decided(long objects, long bytes, List<Kept> kept, @Nullable String next) {}

    @Serdeable
    public record Kept(String bucket, String key, String version, String reason) {}
}
