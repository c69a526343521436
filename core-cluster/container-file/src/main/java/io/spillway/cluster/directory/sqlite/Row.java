package io.spillway.cluster.directory.sqlite;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;

import org.jspecify.annotations.Nullable;
import org.sqlite.core.Codes;
import org.sqlite.core.DB;

/** The current row of a query, valid until the query advances. Columns count from 1. */
public final class Row {
    private final Path file;
    private final DB driver;
    private final long statementHandle;
    private final RowChecksum checksum;
    private boolean isChecksumming;

    Row(Path file, DB driver, long statementHandle, RowChecksum checksum) {
        this.file = file;
        this.driver = driver;
        this.statementHandle = statementHandle;
        this.checksum = checksum;
    }

    /**
     * Starts the checksum that {@link #verifyChecksum} verifies. Columns must then be read in the order in which they
     * were written.
     */
    public void startChecksum() {
        checksum.finish();
        isChecksumming = true;
    }

    /**
     * Makes sure that the values read since {@link #startChecksum} are those that {@link Database#updateChecked} wrote.
     */
    public void verifyChecksum(String table, int checksumColumn) throws SQLException {
        verifyExpectedChecksum(table, driver.column_int(statementHandle, checksumColumn - 1));
    }

    /** Verifies the values read against a checksum from {@link Database#checksumOf} that is stored elsewhere. */
    public void verifyExpectedChecksum(String table, int expected) {
        isChecksumming = false;
        if (checksum.finish() != expected) {
            throw new DamagedRowException(file + " is damaged: a row of table " + table
                    + " has a checksum mismatch; the disk or another program has changed it");
        }
    }

    public long number(int column) throws SQLException {
        long value = driver.column_long(statementHandle, column - 1);
        if (isChecksumming) {
            checksum.add(value);
        }
        return value;
    }

    public int integer(int column) throws SQLException {
        return (int) number(column);
    }

    public String text(int column) throws SQLException {
        String value = textOrNull(column);
        return value == null ? "" : value;
    }

    public byte[] bytes(int column) throws SQLException {
        byte[] value = bytesOrNull(column);
        return value == null ? new byte[0] : value;
    }

    public byte @Nullable [] bytesOrNull(int column) throws SQLException {
        byte[] value = driver.column_blob(statementHandle, column - 1);
        if (isChecksumming) {
            checksum.add(value);
        }
        return value;
    }

    public @Nullable String textOrNull(int column) throws SQLException {
        // SQLite stores text as UTF-8, and the driver copies bytes faster than it decodes text.
        byte[] value = bytesOrNull(column);
        return value == null ? null : new String(value, StandardCharsets.UTF_8);
    }

    public @Nullable Long numberOrNull(int column) throws SQLException {
        long value = driver.column_long(statementHandle, column - 1);
        boolean absent = value == 0 && driver.column_type(statementHandle, column - 1) == Codes.SQLITE_NULL;
        if (isChecksumming) {
            if (absent) {
                checksum.add((byte[]) null);
            } else {
                checksum.add(value);
            }
        }
        return absent ? null : value;
    }

    /** Returns all columns of a primary key row, as parameters for another statement. */
    Object[] key() throws SQLException {
        Object[] values = new Object[driver.column_count(statementHandle)];
        for (int i = 0; i < values.length; i++) {
            values[i] = switch (driver.column_type(statementHandle, i)) {
                case Codes.SQLITE_INTEGER -> number(i + 1);
                case Codes.SQLITE_TEXT -> text(i + 1);
                default -> bytes(i + 1);
            };
        }
        return values;
    }

    /** Reads one row into a value. */
    @FunctionalInterface
    public interface Reader<T> {
        T read(Row row) throws SQLException;
    }
}
