package io.spillway.cluster.directory.sqlite;

import java.nio.file.Path;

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
}
