package io.spillway.cluster.directory.sqlite;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.regex.Pattern;

import org.sqlite.SQLiteException;

/** Translates SQLite errors into exceptions that say whether the file, the volume or the statement is at fault. */
final class SqliteErrors {
    /** SQLITE_IOERR_SHMSIZE means that there is no space for the WAL index. */
    private static final int IOERR_SHMSIZE = 4874;

    /** Every statement is tested against an intact file, so a missing table or column means damage. */
    private static final Pattern MISSING_NAME = Pattern.compile("no such (column|table)|has no column named");

    private SqliteErrors() {}

    static RuntimeException translate(Path file, SQLException error) {
        int extended = error instanceof SQLiteException sqlite ? sqlite.getResultCode().code : 0;
        if (extended == IOERR_SHMSIZE) {
            return diskFullError(file, error);
        }
        // The primary result codes of https://sqlite.org/rescode.html.
        return switch (extended & 0xff) {
            case 11, 26 -> new DamagedFileException(file + " is damaged: " + error.getMessage(), error);
            case 7 -> new VolumeExhaustedException(
                    "there was not enough memory to use " + file + ": " + error.getMessage(), error);
            // A failure to open a file says nothing about its content, and ends when its cause does.
            case 14 ->
                new VolumeExhaustedException("cannot open " + file + "; check its permissions, the limit of open files"
                        + " and the free inodes of its disk: " + error.getMessage(), error);
            // 9: a scan was aborted to save the disk.
            case 9, 13 -> diskFullError(file, error);
            case 10 -> new VolumeFailedException("the volume of " + file + " failed: " + error.getMessage(), error);
            case 19 -> new ConstraintViolationException(file + ": " + error.getMessage(), error);
            // Anything else is a statement that this program got wrong.
            default -> MISSING_NAME.matcher(String.valueOf(error.getMessage())).find()
                    ? new DamagedFileException(
                            file + " is damaged (its schema is corrupt): " + error.getMessage(), error)
                    : new IllegalStateException(file + ": " + error.getMessage(), error);
        };
    }

    private static VolumeExhaustedException diskFullError(Path file, SQLException error) {
        return new VolumeExhaustedException("there was no space to write " + file + ": " + error.getMessage(), error);
    }
}
