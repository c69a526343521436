package io.spillway.cluster.directory.sqlite;

/** A row is missing or fails its checksum. The file's other rows remain usable. */
public final class DamagedRowException extends DamagedFileException {
    public DamagedRowException(String message) {
        super(message);
    }
}
