package io.spillway.cluster.directory.sqlite;

/** A file is missing, of the wrong kind, or corrupt. Other files are unaffected. */
public sealed class DamagedFileException extends RuntimeException permits DamagedRowException {
    public DamagedFileException(String message) {
        super(message);
    }

    public DamagedFileException(String message, Throwable cause) {
        super(message, cause);
    }
}
