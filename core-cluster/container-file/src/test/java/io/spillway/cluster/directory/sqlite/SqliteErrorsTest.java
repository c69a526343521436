package io.spillway.cluster.directory.sqlite;

import java.io.IOException;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

import static org.assertj.core.api.Assertions.assertThat;

class SqliteErrorsTest {
    @ParameterizedTest
    @CsvSource({"SQLITE_CANTOPEN, limit of open files", "SQLITE_NOMEM, not enough memory", "SQLITE_FULL, no space"})
    void aShortageCanBeRetriedAndNamesItsCause(SQLiteErrorCode code, String cause) {
        assertThat(SqliteErrors.translate(Path.of("a.db"), new SQLiteException("failed", code)))
                .isInstanceOf(VolumeExhaustedException.class).hasMessageContaining(cause);
    }

    @ParameterizedTest
    @CsvSource({"SQLITE_IOERR_WRITE, Disk quota exceeded, true", "SQLITE_IOERR_WRITE, Input/output error, false",
            "SQLITE_IOERR_FSYNC, Disk quota exceeded, false"})
    void onlyAFailedWriteAtAQuotaCountsAsAFullDisk(SQLiteErrorCode code, String probeError, boolean full) {
        RuntimeException error = SqliteErrors.translate(Path.of("a.db"), new SQLiteException("failed", code), _ -> {
            throw new IOException(probeError);
        });

        assertThat(error).isExactlyInstanceOf(full ? VolumeExhaustedException.class : VolumeFailedException.class);
    }

    @Test
    void aFailedWriteOnADiskWithFreeSpaceIsAFailedVolume(@TempDir Path folder) {
        assertThat(SqliteErrors.translate(folder.resolve("a.db"),
                new SQLiteException("failed", SQLiteErrorCode.SQLITE_IOERR_WRITE)))
                .isExactlyInstanceOf(VolumeFailedException.class);
        assertThat(folder).isEmptyDirectory();
    }
}
