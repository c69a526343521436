package io.spillway.cluster.directory.sqlite;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;

import io.spillway.cluster.api.file.FileTrees;
import org.sqlite.SQLiteException;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

/** Translates SQLite errors into exceptions that say whether the file, the volume or the statement is at fault. */
final class SqliteErrors {
    /** SQLITE_IOERR_SHMSIZE means that there is no space for the WAL index. */
    private static final int IOERR_SHMSIZE = 4874;
    /** SQLite reports only ENOSPC as SQLITE_FULL. A quota's EDQUOT becomes SQLITE_IOERR_WRITE, as EIO does. */
    private static final int IOERR_WRITE = 778;
    /** This is far more than the one page that SQLite has failed to write. */
    private static final int PROBE_BYTES = 1 << 20;

    /** Every statement is tested against an intact file, so a missing table or column means damage. */
    private static final Pattern MISSING_NAME = Pattern.compile("no such (column|table)|has no column named");

    private SqliteErrors() {}

    /** Writes beside a database file, to learn the cause of a failed write. */
    interface WriteProbe {
        void writeBeside(Path file) throws IOException;
    }

    static RuntimeException translate(Path file, SQLException error) {
        return translate(file, error, SqliteErrors::writeBeside);
    }

    static RuntimeException translate(Path file, SQLException error, WriteProbe probe) {
        int extended = error instanceof SQLiteException sqlite ? sqlite.getResultCode().code : 0;
        if (extended == IOERR_SHMSIZE || extended == IOERR_WRITE && isOutOfSpace(file, probe)) {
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

    private static boolean isOutOfSpace(Path file, WriteProbe probe) {
        try {
            probe.writeBeside(file);
            return false;
        } catch (IOException e) {
            return FileTrees.isOutOfSpace(e);
        }
    }

    /** The free space of a file system does not show a user's quota, so only a write can tell. */
    private static void writeBeside(Path file) throws IOException {
        // The bytes are random, because some file systems do not allocate zeros.
        byte[] bytes = new byte[PROBE_BYTES];
        ThreadLocalRandom.current().nextBytes(bytes);
        try (FileChannel probe = FileChannel.open(file.resolveSibling("probe-" + UUID.randomUUID()), CREATE_NEW, WRITE,
                DELETE_ON_CLOSE)) {
            Channels.newOutputStream(probe).write(bytes);
            probe.force(false);
        }
    }

    private static VolumeExhaustedException diskFullError(Path file, SQLException error) {
        return new VolumeExhaustedException("there was no space to write " + file + ": " + error.getMessage(), error);
    }
}
