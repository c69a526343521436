package io.spillway.cluster.directory.sqlite;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Random;
import java.util.function.Supplier;

import io.spillway.cluster.api.format.FormatLevel;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class LoggedFileTest {
    private static final FileFormat FORMAT = new FileFormat("test file", 0x54657374, 1,
            List.of("CREATE TABLE kept (id INTEGER PRIMARY KEY, bytes BLOB NOT NULL) STRICT"), List.of());
    private static final int ROWS = 8_000;

    @TempDir
    Path folder;
    private Path path;

    @BeforeEach
    void fill() {
        path = folder.resolve("test.db");
        Database.create(path, FORMAT, database -> {
            for (int id = 1; id <= ROWS; id++) {
                database.update("INSERT INTO kept VALUES (?, zeroblob(4096))", id);
            }
        });
    }

    private static void remove(LoggedFile file, String which) {
        file.write(database -> database.update("DELETE FROM kept WHERE " + which));
        file.markCommitted(1);
        file.flush();
        assertThat(file.needsFlush()).isFalse();
    }

    @Test
    void aFileThatHasBecomeMostlyEmptyShrinks() throws Exception {
        long full = Files.size(path);
        try (LoggedFile file = LoggedFile.open(path, FORMAT)) {
            remove(file, "id % 10 <> 0");
            file.shrink();
            assertThat(file.needsFlush()).as("not in one go").isTrue();
            for (int i = 0; i < 3 && file.needsFlush(); i++) {
                file.shrink();
            }
            assertThat(file.needsFlush()).isFalse();
            assertThat(Files.size(path)).as("while it is open").isLessThan(full / 7);
        }
        try (Database database = Database.open(path, FORMAT)) {
            database.requireIntegrity();
            assertThat(database.queryFirst("SELECT count(*) FROM kept WHERE length(bytes)=4096", row -> row.integer(1)))
                    .contains(ROWS / 10);
        }
    }

    @Test
    void aFileOfWhichLittleIsRemovedKeepsItsRoom() throws Exception {
        long full = Files.size(path);
        try (LoggedFile file = LoggedFile.open(path, FORMAT)) {
            remove(file, "id % 10 = 0");
            file.shrink();
            assertThat(file.needsFlush()).isFalse();
        }
        assertThat(Files.size(path)).isEqualTo(full);
    }

    @Test
    void aFileThatCannotShrinkIsNotTriedForEver() throws Exception {
        try (Database made = Database.open(path, FORMAT)) {
            made.execute("PRAGMA journal_mode=DELETE");
            made.execute("PRAGMA auto_vacuum=NONE");
            made.execute("VACUUM");
        }
        long full = Files.size(path);
        try (LoggedFile file = LoggedFile.open(path, FORMAT)) {
            remove(file, "true");
            file.shrink();
            assertThat(file.needsFlush()).isFalse();
        }
        assertThat(Files.size(path)).isEqualTo(full);
    }

    private static long pagesOnlyInWal(LoggedFile file) {
        return file.write(
                database -> database.queryFirst("PRAGMA wal_checkpoint(NOOP)", row -> row.number(2) - row.number(3)))
                .orElseThrow();
    }

    @Test
    void aWalThatWasOnceLongIsNotCheckpointedAtEachFlush() {
        try (LoggedFile file = LoggedFile.open(path, FORMAT)) {
            file.write(database -> database.update("UPDATE kept SET bytes=randomblob(4096) WHERE id<2000"));
            file.flush();
            assertThat(pagesOnlyInWal(file)).isZero();

            remove(file, "id=1");
            assertThat(pagesOnlyInWal(file)).isPositive();
        }
    }

    @Test
    void aCopyOfABusyFileIsConsistentAndKeepsTheWalShort() throws Exception {
        Path copy = folder.resolve("busy");
        String sums = "SELECT count(*) || ' ' || sum(amount) FROM ledger";
        try (LoggedFile file = LoggedFile.open(path, FORMAT)) {
            file.write(database -> {
                database.execute("""
                        CREATE TABLE ledger (name BLOB, n INTEGER, amount INTEGER, seat INTEGER UNIQUE,
                          PRIMARY KEY (name, n DESC)) WITHOUT ROWID;
                        WITH RECURSIVE r(i) AS (SELECT 0 UNION ALL SELECT i+1 FROM r WHERE i<199999)
                        INSERT INTO ledger SELECT iif(i<3, x'', CAST(i/3 AS BLOB)), i, 0, i FROM r""");
                return 0;
            });
            file.flush();
            Random random = new Random(1);
            LongSummaryStatistics walPages = new LongSummaryStatistics();
            file.copyTo(copy, () -> file.write(database -> {
                database.inTransaction(() -> {
                    database.update("UPDATE ledger SET amount=amount-1 WHERE seat=0");
                    database.update("UPDATE ledger SET amount=amount+1, name=? WHERE seat=?",
                            new byte[]{(byte) random.nextInt()}, random.nextInt(200_000));
                    return database.update("UPDATE kept SET bytes=randomblob(4096) WHERE id<=50");
                });
                walPages.accept(
                        database.queryFirst("PRAGMA main.wal_checkpoint(NOOP)", row -> row.number(2)).orElseThrow());
                return true;
            }));

            assertThat(walPages.getCount() * 50).as("pages written meanwhile").isGreaterThan(9000);
            assertThat(walPages.getMax()).isLessThan(4000);
            try (Database copied = Database.open(copy, FORMAT)) {
                assertThat(copied.queryFirst(sums, row -> row.text(1))).contains("200000 0");
                assertThat(copied.queryFirst("PRAGMA auto_vacuum", row -> row.integer(1))).contains(2);
            }

            assertThatThrownBy(() -> file.copyTo(folder.resolve("copy"), () -> false))
                    .isInstanceOf(VolumeExhaustedException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"CREATE TABLE added (id INTEGER PRIMARY KEY, n INTEGER); CREATE INDEX added_n ON added (n)",
            "ALTER TABLE kept ADD n INTEGER"})
    void aCopyStartsOverIfTheFileIsMigratedMeanwhile(String migration) {
        FileFormat newer = new FileFormat(FORMAT.kind(), FORMAT.applicationId(), FORMAT.base(), FORMAT.schema(),
                List.of(new FileFormat.Migration(FormatLevel.NEWEST, List.of(migration))));
        String schema = "SELECT sql FROM sqlite_schema ORDER BY name";
        Path copy = folder.resolve("copy");
        try (LoggedFile file = LoggedFile.open(path, newer)) {
            OnlineCopy.write(file, copy, new OnlineCopy.Content() {
                @Override
                public boolean includesSchemaObject(String type, String name) {
                    return file.write(writer -> writer.inTransaction(() -> {
                        newer.migrate(writer, FormatLevel.NEWEST);
                        return true;
                    }));
                }
            }, Long.MAX_VALUE, () -> true);

            List<String> expected = file.read(original -> original.queryAll(schema, row -> row.text(1)));
            try (Database copied = Database.open(copy, newer)) {
                assertThat(copied.version()).isEqualTo(newer.newest());
                assertThat(copied.queryAll(schema, row -> row.text(1))).isEqualTo(expected);
                assertThat(copied.queryFirst("SELECT count(*) FROM kept", row -> row.integer(1))).contains(ROWS);
            }
        }
    }

    @Test
    void aLargeFileHasALargeCacheOnlyWhileItIsBusy() {
        try (LoggedFile file = LoggedFile.open(path, FORMAT)) {
            Supplier<Integer> cacheKib = () -> file.write(
                    database -> -database.allUncached("PRAGMA cache_size", row -> row.integer(1), List.of())
                            .getFirst());
            file.write(database -> database.update("INSERT INTO kept VALUES (NULL, zeroblob(8 << 20))"));
            file.flush();
            assertThat(cacheKib.get()).as("busy, but small").isEqualTo(Database.CACHE_KIB);

            for (int i = 0; i < 30; i++) {
                file.write(database -> database.update("INSERT INTO kept VALUES (NULL, zeroblob(8 << 20))"));
                file.flush();
            }
            assertThat(cacheKib.get()).isGreaterThan(Database.CACHE_KIB);

            for (int mebibytes : List.of(48, 6, 6)) {
                file.write(database -> database.update("INSERT INTO kept VALUES (NULL, zeroblob(?))", mebibytes << 20));
                file.flush();
            }
            assertThat(Database.walOf(path).toFile().length()).as("the WAL after a burst")
                    .isEqualTo(Database.WAL_SIZE_LIMIT_BYTES);

            for (int i = 0; i < 100 && file.needsFlush(); i++) {
                file.flush();
            }
            assertThat(file.needsFlush()).isFalse();
            assertThat(cacheKib.get()).isEqualTo(Database.CACHE_KIB);
            assertThat(Database.walOf(path)).isEmptyFile();
        }
    }
}
