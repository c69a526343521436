package io.spillway.cluster.directory.sqlite;

import java.io.IOException;

import io.spillway.cluster.api.file.FileTrees;

/**
 * The volume failed a read, a write or a sync. What was written before is in doubt (a repeated sync may report success
 * for pages that the kernel has dropped), so nothing is tried again: the node stops using the volume.
 */
public sealed class VolumeFailedException extends RuntimeException permits VolumeExhaustedException {
    public VolumeFailedException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Wraps a failure to create a file. A full disk gives the retryable {@link VolumeExhaustedException}. */
    public static VolumeFailedException ofCreateFailure(Object file, IOException cause) {
        String message = "cannot create " + file + ": " + cause.getMessage();
        return FileTrees.isOutOfSpace(cause)
                ? new VolumeExhaustedException(message, cause)
                : new VolumeFailedException(message, cause);
    }
}
