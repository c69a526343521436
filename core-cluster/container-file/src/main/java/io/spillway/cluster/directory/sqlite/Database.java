package io.spillway.cluster.directory.sqlite;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.format.FormatTooNewException;
import org.jspecify.annotations.Nullable;
import org.sqlite.ProgressHandler;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteOpenMode;
import org.sqlite.core.Codes;
import org.sqlite.core.CoreStatement;
import org.sqlite.core.DB;

/**
 * One connection to one file, for one thread at a time. Every statement is prepared once and kept. Rows are read below
 * JDBC, whose result sets ask SQLite for the name of every column at each query.
 */
public final class Database implements AutoCloseable {
    /** The page cache is small so that hundreds of files can be open. The operating system caches the rest. */
    static final int CACHE_KIB = 256;
    /** A writer of the same file holds its lock for one transaction; readers of WAL do not wait at all. */
    private static final int BUSY_TIMEOUT_MILLIS = 10_000;
    /**
     * The flusher checkpoints long before 32 MiB. No checkpoint passes an open reader: see
     * {@link LoggedFile#runReadStep}.
     */
    static final int AUTOCHECKPOINT_PAGES = 8192;

    /** This many SQLite VM instructions take a few milliseconds. */
    private static final int STEPS_BETWEEN_CHECKS = 20_000;

    /**
     * The size to which a restarted WAL is truncated. It is about what a busy file writes between flushes, since
     * overwriting is cheaper than growing. The WAL is deleted when the file closes.
     */
    static final int WAL_SIZE_LIMIT_BYTES = 16 << 20;

    private final Path file;
    private final Set<String> knownTables = new HashSet<>();
    private final Connection connection;
    private final DB driver;
    private final Map<String, PreparedStatement> statementCache = new HashMap<>();
    private final RowChecksum checksum = new RowChecksum();
    /** The prepared statements of batches, which hold much memory. */
    private final Set<String> batchStatements = new HashSet<>();
    private @Nullable WriteQueue queue;

    private Database(Path file, Connection connection) throws SQLException {
        this.file = file;
        this.connection = connection;
        this.driver = connection.unwrap(SQLiteConnection.class).getDatabase();
    }

    /**
     * Creates a file atomically: it is written under a temporary name, synced and renamed. Leftovers of a crash or of
     * an earlier file are deleted first, or SQLite would apply their WAL to this file.
     */
    public static void create(Path file, FileFormat format, Initializer fill) {
        Path unfinished = file.resolveSibling(file.getFileName() + ".new");
        try {
            deleteWithCompanions(unfinished);
            deleteCompanions(file);
            try (Database made = connect(unfinished, true, false)) {
                made.execute("BEGIN IMMEDIATE");
                format.schema().forEach(made::execute);
                made.execute("PRAGMA application_id=" + format.applicationId());
                made.execute("PRAGMA user_version=" + format.base());
                format.migrate(made, FormatLevel.OLDEST_RUNNING);
                fill.fill(made);
                made.execute("COMMIT");
            }
            // Closing the only connection has moved all of the WAL into the file.
            sync(unfinished);
            Files.move(unfinished, file);
            syncFolderOf(file);
        } catch (IOException e) {
            throw VolumeFailedException.ofCreateFailure(file, e);
        }
    }

    /**
     * Opens a file for reading and writing. A missing, foreign or corrupt one is damaged; a newer one is
     * {@link FormatTooNewException}.
     */
    public static Database open(Path file, FileFormat format) {
        return openChecked(file, format, false);
    }

    /** Opens a file like {@link #open}, and migrates it if an earlier release has left it below the oldest running level. */
    public static Database openMigrated(Path file, FileFormat format) {
        Database database = open(file, format);
        try {
            format.migrateToOldestRunning(database);
            return database;
        } catch (RuntimeException e) {
            database.close();
            throw e;
        }
    }

    /** Opens a file for reading. */
    public static Database openToRead(Path file, FileFormat format) {
        return openChecked(file, format, true);
    }

    private static Database openChecked(Path file, FileFormat format, boolean readOnly) {
        if (!Files.isRegularFile(file)) {
            throw new DamagedFileException(format.kind() + " " + file + " is missing");
        }
        Database database = connect(file, false, readOnly);
        try {
            int applicationId = database.queryFirst("PRAGMA application_id", row -> row.integer(1)).orElse(0);
            int version = database.version();
            if (applicationId != format.applicationId()) {
                throw new DamagedFileException(file + " is not a " + format.kind());
            }
            if (version > format.newest()) {
                throw new FormatTooNewException("the " + format.kind() + " " + file, version, format.newest());
            }
            if (version < format.base()) {
                throw new DamagedFileException(file + " has format " + version + "; this release reads "
                        + format.base() + " and later, so open it with the release that wrote it");
            }
            return database;
        } catch (RuntimeException e) {
            database.close();
            throw e;
        }
    }

    /** Loads SQLite's native library, which the first connection would otherwise wait for. */
    public static void loadLibrary() throws SQLException {
        new SQLiteConfig().createConnection("jdbc:sqlite::memory:").close();
    }

    private static Database connect(Path file, boolean create, boolean readOnly) {
        SQLiteConfig config = new SQLiteConfig();
        if (!create) {
            config.resetOpenMode(SQLiteOpenMode.CREATE);
            config.setJournalMode(SQLiteConfig.JournalMode.WAL);
        }
        // One thread at a time uses a connection; to lock it for each column takes a quarter of the time of a long
        // read.
        config.setOpenMode(SQLiteOpenMode.NOMUTEX);
        config.setSynchronous(SQLiteConfig.SynchronousMode.NORMAL);
        config.setCacheSize(-CACHE_KIB);
        config.setBusyTimeout(BUSY_TIMEOUT_MILLIS);
        // Generated keys are unused, and the driver would query them after every INSERT.
        config.setGetGeneratedKeys(false);
        config.setPragma(SQLiteConfig.Pragma.WAL_AUTOCHECKPOINT, Integer.toString(AUTOCHECKPOINT_PAGES));
        try {
            Connection connection = config.createConnection("jdbc:sqlite:" + file);
            // With auto-commit, the driver begins a transaction after every statement to test whether one is open.
            connection.unwrap(SQLiteConnection.class).getConnectionConfig().setAutoCommit(false);
            Database database = new Database(file, connection);
            if (create) {
                // This must be set before the first page is written, which switching to WAL does.
                database.execute("PRAGMA auto_vacuum=INCREMENTAL");
                database.execute("PRAGMA journal_mode=WAL");
            }
            database.execute("PRAGMA journal_size_limit=" + WAL_SIZE_LIMIT_BYTES);
            if (readOnly) {
                database.execute("PRAGMA query_only=1");
            }
            return database;
        } catch (SQLException e) {
            throw SqliteErrors.translate(file, e);
        }
    }

    /**
     * Runs SQLite's integrity check on all tables and indexes. It is slow, and meant for files received from elsewhere.
     */
    public void requireIntegrity() {
        String verdict = queryFirst("PRAGMA integrity_check(1)", row -> row.text(1)).orElse("no answer");
        if (!verdict.equals("ok")) {
            throw new DamagedFileException(file + " is damaged: " + verdict);
        }
    }

    /** SQLite's user_version, as of the open transaction. */
    public int version() {
        return queryFirst("SELECT user_version FROM pragma_user_version", row -> row.integer(1)).orElse(0);
    }

    /**
     * Returns whether a table exists, and caches a positive result. Do not call it in the transaction that creates the
     * table, which may roll back.
     */
    public boolean hasTable(String name) {
        return knownTables.contains(name)
                || queryFirst("SELECT 1 FROM sqlite_schema WHERE type='table' AND name=?", _ -> knownTables.add(name),
                        name)
                        .isPresent();
    }

    /** Gives the WAL's space back, unless a reader is in the way or the disk is full. */
    void truncateWal() {
        execute("PRAGMA busy_timeout=0");
        try {
            execute("PRAGMA main.wal_checkpoint(TRUNCATE)");
        } catch (VolumeExhaustedException _) {
            // The WAL is as good as the file, and goes when the file closes.
        } finally {
            execute("PRAGMA busy_timeout=" + BUSY_TIMEOUT_MILLIS);
        }
    }

    /** Aborts statements, as a full disk would, once the condition is false. */
    void runWhile(BooleanSupplier condition) {
        try {
            ProgressHandler.setHandler(connection, STEPS_BETWEEN_CHECKS, new ProgressHandler() {
                @Override
                protected int progress() {
                    return condition.getAsBoolean() ? 0 : 1;
                }
            });
        } catch (SQLException e) {
            throw SqliteErrors.translate(file, e);
        }
    }

    public Path file() {
        return file;
    }

    /** Runs a statement to completion without caching it, and discards any rows. */
    public void execute(String sql) {
        beforeStatement();
        try (Statement statement = connection.createStatement()) {
            // Unlike execute, which stops at the first row: incremental_vacuum gives one for each page.
            statement.executeUpdate(sql);
        } catch (SQLException e) {
            throw SqliteErrors.translate(file, e);
        }
    }

    /** Runs an INSERT, UPDATE, DELETE or transaction statement, and returns the number of changed rows. */
    public int update(String sql, @Nullable Object... values) {
        beforeStatement();
        return executeUpdate(sql, values);
    }

    /**
     * Runs work inside a transaction, and combines its {@link #write row writes} into multi-row statements. Any other
     * statement sees all earlier writes. A violated constraint is reported late, so the caller must undo the whole
     * work.
     */
    public <T> T inBatch(Supplier<T> work) {
        WriteQueue writes = new WriteQueue((sql, values) -> {
            DirectoryCounters.countStatement();
            batchStatements.add(sql);
            executeUpdate(sql, values);
        });
        queue = writes;
        try {
            T result = work.get();
            writes.flush();
            return result;
        } finally {
            queue = null;
        }
    }

    public boolean isInBatch() {
        return queue != null;
    }

    /** Frees the memory of multi-row statements. The next batch prepares them again. */
    void closeBatchStatements() {
        for (String sql : List.copyOf(batchStatements)) {
            try (PreparedStatement _ = statementCache.remove(sql)) {
                batchStatements.remove(sql);
            } catch (SQLException e) {
                throw SqliteErrors.translate(file, e);
            }
        }
    }

    /** Writes a row at once, or with others {@link #inBatch in a batch}. */
    public void write(RowWrite write, @Nullable Object... values) {
        if (queue == null) {
            update(write.sql(1), values);
        } else {
            queue.add(write, values);
        }
    }

    /** Writes a row whose last column is the checksum of these values. */
    public void writeChecked(RowWrite write, @Nullable Object... values) {
        write(write, withChecksum(values));
    }

    private void beforeStatement() {
        DirectoryCounters.countStatement();
        if (queue != null) {
            queue.flush();
        }
    }

    private int executeUpdate(String sql, @Nullable Object[] values) {
        try {
            return (int) driver.executeUpdate((CoreStatement) prepareCached(sql), values);
        } catch (SQLException e) {
            throw translateAndEvict(sql, e);
        }
    }

    /**
     * Translates an error and evicts its statement from the cache, because the driver closes it after a serious error.
     */
    private RuntimeException translateAndEvict(String sql, SQLException error) {
        try (PreparedStatement _ = statementCache.remove(sql)) {
            return SqliteErrors.translate(file, error);
        } catch (SQLException e) {
            error.addSuppressed(e);
            return SqliteErrors.translate(file, error);
        }
    }

    /** Runs statements in one transaction, which is rolled back if any fails. */
    public <T> T inTransaction(Supplier<T> statements) {
        update("BEGIN IMMEDIATE");
        try {
            T result = statements.get();
            update("COMMIT");
            return result;
        } catch (RuntimeException e) {
            try {
                update("ROLLBACK");
            } catch (RuntimeException undone) {
                // SQLite has rolled back by itself, as it does when the disk is full.
                e.addSuppressed(undone);
            }
            throw e;
        }
    }

    /**
     * Runs an INSERT or UPDATE whose last parameter is the checksum of all before it. They are the whole row in the
     * order of its columns, also where the statement changes only some. {@link Row#verifyChecksum} checks them.
     */
    public int updateChecked(String sql, @Nullable Object... values) {
        return update(sql, withChecksum(values));
    }

    private @Nullable Object[] withChecksum(@Nullable Object[] values) {
        for (Object value : values) {
            switch (value) {
                case null -> checksum.add((byte[]) null);
                case byte[] bytes -> checksum.add(bytes);
                case Number number -> checksum.add(number.longValue());
                default -> checksum.add(value.toString());
            }
        }
        @Nullable
        Object[] summed = Arrays.copyOf(values, values.length + 1);
        summed[values.length] = checksum.finish();
        return summed;
    }

    /**
     * Verifies every row of all tables whose last column is a checksum.
     *
     * @param skippedTables tables to skip, because their checksums omit a column
     */
    public void verifyAllRows(Set<String> skippedTables) {
        for (String table : queryAll("""
                SELECT t.name FROM sqlite_schema t WHERE t.type='table'
                AND (SELECT c.name FROM pragma_table_info(t.name) c ORDER BY c.cid DESC LIMIT 1)='crc'""",
                row -> row.text(1))) {
            if (!skippedTables.contains(table)) {
                verifyTable(table);
            }
        }
    }

    /** Compares the checksum of every row of one table. */
    public void verifyTable(String table) {
        List<String> types = queryAll("SELECT type FROM pragma_table_info(?) ORDER BY cid", row -> row.text(1), table);
        String sql = "SELECT * FROM " + table;
        try {
            query((CoreStatement) prepareCached(sql), row -> {
                row.startChecksum();
                for (int column = 1; column < types.size(); column++) {
                    Object _ = switch (types.get(column - 1)) {
                        case "INTEGER" -> row.numberOrNull(column);
                        case "TEXT" -> row.textOrNull(column);
                        default -> row.bytesOrNull(column);
                    };
                }
                row.verifyChecksum(table, types.size());
                return true;
            });
        } catch (SQLException e) {
            throw translateAndEvict(sql, e);
        }
    }

    /** Returns the checksum of a separately stored value, for the row that references it. */
    public int checksumOf(byte[] value) {
        checksum.add(value);
        return checksum.finish();
    }

    public <T> Optional<T> queryFirst(String sql, Row.Reader<T> reader, @Nullable Object... values) {
        List<T> first = new ArrayList<>(1);
        query(sql, row -> {
            first.add(reader.read(row));
            return false;
        }, values);
        return first.isEmpty() ? Optional.empty() : Optional.of(first.getFirst());
    }

    public <T> List<T> queryAll(String sql, Row.Reader<T> reader, @Nullable Object... values) {
        List<T> rows = new ArrayList<>();
        query(sql, row -> rows.add(reader.read(row)), values);
        return rows;
    }

    /**
    * Looks many keys up with few statements. Rows come in no particular order, and may repeat if a key does.
    *
    * @param sql ends with {@code IN}
    * @param leading the parameters before the keys
    */
    public <T> List<T> allIn(String sql, Row.Reader<T> reader, List<byte[]> keys, Object... leading) {
        int size = keys.size() == 1 ? 1 : WriteQueue.MAX_ROWS;
        String whole = sql + RowWrite.placeholders(size);
        List<T> rows = new ArrayList<>();
        for (int from = 0; from < keys.size(); from += size) {
            // The parameters that are left over stay NULL, which matches no row.
            Object[] values = Arrays.copyOf(leading, leading.length + size);
            for (int i = from; i < Math.min(keys.size(), from + size); i++) {
                values[leading.length + i - from] = keys.get(i);
            }
            query(whole, row -> rows.add(reader.read(row)), values);
        }
        return rows;
    }

    /** Hands every row to the reader, and keeps none. */
    public void forEachRow(String sql, Row.Reader<?> reader, @Nullable Object... values) {
        query(sql, row -> {
            Object _ = reader.read(row);
            return true;
        }, values);
    }

    /** Runs a dynamically built query without caching its statement, since the cache would grow without bound. */
    public <T> List<T> allUncached(String sql, Row.Reader<T> reader, List<Object> values) {
        List<T> rows = new ArrayList<>();
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            query((CoreStatement) statement, row -> rows.add(reader.read(row)), values.toArray());
        } catch (SQLException e) {
            throw SqliteErrors.translate(file, e);
        }
        return rows;
    }

    private void query(String sql, Row.Reader<Boolean> reader, @Nullable Object... values) {
        try {
            query((CoreStatement) prepareCached(sql), reader, values);
        } catch (SQLException e) {
            throw translateAndEvict(sql, e);
        }
    }

    /** Passes rows to the reader until there are no more or it returns false. */
    private void query(CoreStatement statement, Row.Reader<Boolean> reader, @Nullable Object... values)
            throws SQLException {
        beforeStatement();
        try {
            if (driver.execute(statement, values)) {
                long handle = statement.pointer.safeRunLong((_, pointer) -> pointer);
                Row row = new Row(file, driver, handle, checksum);
                boolean more = true;
                while (more) {
                    more = reader.read(row) && isRow(driver.step(handle));
                }
            }
        } finally {
            if (!statement.pointer.isClosed()) {
                int _ = statement.pointer.safeRunInt(DB::reset);
            }
        }
    }

    private boolean isRow(int result) throws SQLException {
        if (result != Codes.SQLITE_ROW && result != Codes.SQLITE_DONE) {
            driver.throwex(result);
        }
        return result == Codes.SQLITE_ROW;
    }

    private PreparedStatement prepareCached(String sql) throws SQLException {
        PreparedStatement statement = statementCache.get(sql);
        if (statement == null) {
            statement = connection.prepareStatement(sql);
            statementCache.put(sql, statement);
        }
        return statement;
    }

    @Override
    public void close() {
        try {
            for (PreparedStatement statement : statementCache.values()) {
                statement.close();
            }
            connection.close();
        } catch (SQLException e) {
            throw SqliteErrors.translate(file, e);
        }
    }

    /** Forces a file, or a folder's entries, to the disk. */
    public static void sync(Path path) {
        StandardOpenOption mode = Files.isDirectory(path) ? StandardOpenOption.READ : StandardOpenOption.WRITE;
        try (FileChannel channel = FileChannel.open(path, mode)) {
            channel.force(true);
        } catch (IOException e) {
            throw new VolumeFailedException("cannot sync " + path + ": " + e.getMessage(), e);
        }
    }

    public static void syncFolderOf(Path file) {
        sync(Objects.requireNonNull(file.toAbsolutePath().getParent(), "a file has a folder"));
    }

    /** Returns the path of a file's write-ahead log. */
    public static Path walOf(Path file) {
        return file.resolveSibling(file.getFileName() + "-wal");
    }

    /** Removes a closed file with its write-ahead log and shared memory; what is absent is fine. */
    public static void deleteWithCompanions(Path file) throws IOException {
        Files.deleteIfExists(file);
        deleteCompanions(file);
    }

    private static void deleteCompanions(Path file) throws IOException {
        Files.deleteIfExists(walOf(file));
        Files.deleteIfExists(file.resolveSibling(file.getFileName() + "-shm"));
        Files.deleteIfExists(file.resolveSibling(file.getFileName() + "-journal"));
    }

    /** Writes the first rows of a new file, in the transaction that makes it. */
    @FunctionalInterface
    public interface Initializer {
        void fill(Database made);
    }
}
