package io.spillway.cluster.directory.sqlite;

import java.io.IOException;

import org.jspecify.annotations.Nullable;

/**
 * The disk is full, or no more files may be opened. What was asked for has been undone and nothing written before is in
 * doubt, so it may be tried again.
 */
public final class VolumeExhaustedException extends VolumeFailedException {
    public VolumeExhaustedException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Returns whether the cause is ENOSPC or EDQUOT, which Java reports only by message. */
    public static boolean isOutOfSpace(@Nullable Throwable error) {
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            String text = String.valueOf(cause.getMessage());
            if (cause instanceof IOException
                    && (text.contains("No space left on device") || text.contains("Disk quota exceeded"))) {
                return true;
            }
        }
        return false;
    }
}
