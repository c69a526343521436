package io.spillway.cluster.api.object;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What an imported version was in the system that it comes from. The version gets a new id all the same: an id names
 * the bytes here for good, in chunk files, packs and garbage notes, so it cannot be chosen or used twice.
 *
 * @param lastModified from which the object's age counts. It is cut to milliseconds, and moved into the range from 1970
 *     to now
 * @param etag without quotes; empty for the MD5 of the bytes. The store does not verify it
 * @param partSizes of a multipart object, which add up to its size; empty if there is no part layout or it is not known
 * @param lastRead from which its idle time counts, but not later than now; empty if unknown
 */
public record SourceHistory(Instant lastModified, Optional<String> etag, List<Long> partSizes,
        Optional<Instant> lastRead) {
    /** The maximum object size, as in S3. */
    public static final long MAX_BYTES = 5L << 40;
    private static final int MAX_PARTS = 10_000;
    /** Matches the text allowed between the quotes of an HTTP entity tag. */
    private static final Pattern ETAG = Pattern.compile("[!#-~]{1,128}");

    public SourceHistory {
        partSizes = List.copyOf(partSizes);
        if (etag.filter(given -> !ETAG.matcher(given).matches()).isPresent()) {
            throw new IllegalArgumentException("an ETag has 1 to 128 visible ASCII characters, and no quotes");
        }
        if (partSizes.size() > MAX_PARTS || partSizes.stream().anyMatch(size -> size < 0)) {
            throw new IllegalArgumentException(
                    "an object has at most " + MAX_PARTS + " parts, and none of negative size");
        }
    }

    public SourceHistory(Instant lastModified, Optional<String> etag, List<Long> partSizes) {
        this(lastModified, etag, partSizes, Optional.empty());
    }

    public SourceHistory withLastRead(Optional<Instant> time) {
        return new SourceHistory(lastModified, etag, partSizes, time);
    }

    /** Returns the history of a file, which has only a modification time. */
    public static SourceHistory of(Instant lastModified) {
        return new SourceHistory(lastModified, Optional.empty(), List.of());
    }
}
