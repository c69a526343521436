package io.spillway.admin.free;

import io.micronaut.serde.annotation.Serdeable;

/** The files that were deleted from a share and not put back. */
@Serdeable
public record FreedSpaceAnswer(String folder, String bucket, long files, long bytes) {}
