package io.spillway.cluster.directory.sqlite;

/**
 * The disk is full, or no more files may be opened. What was asked for has been undone and nothing written before is in
 * doubt, so it may be tried again.
 */
public final class VolumeExhaustedException extends VolumeFailedException {
    public VolumeExhaustedException(String message, Throwable cause) {
        super(message, cause);
    }

}
