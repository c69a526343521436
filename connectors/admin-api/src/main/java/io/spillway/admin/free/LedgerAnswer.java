package io.spillway.admin.free;

import java.util.List;
import java.util.Objects;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * A page of the freed files of a bucket, in the order of their keys.
 *
 * @param next the value of {@code after} for the next page; absent on the last one
 */
@Serdeable
public record LedgerAnswer(List<FreedFileEntry> files, @Nullable String next) {
    /**
     * A file that has left its share.
     *
     * @param place the address that the file had
     * @param version the ID by which S3 clients read its copy
     * @param job the free-source job; absent if an earlier release has freed the file
     * @param doubtful whether its user may have deleted the file instead
     * @param deletable whether rules and clients may destroy the copy
     */
    @Serdeable
    public record FreedFileEntry(String key, String place, String version, long size, String etag, @Nullable String job,
            boolean doubtful, boolean deletable) {}

    public LedgerAnswer {
        files = Objects.requireNonNullElse(files, List.of());
    }
}
