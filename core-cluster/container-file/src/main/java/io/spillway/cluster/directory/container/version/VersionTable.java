package io.spillway.cluster.directory.container.version;

import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.FileOperations;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.schema.KeyRange;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.VersionRow.Placement;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.LoggedFile;
import io.spillway.cluster.directory.sqlite.Row;
import org.jspecify.annotations.Nullable;

/**
 * The current version of each key. Noncurrent versions and delete markers are in {@link NoncurrentTable}, and expired
 * versions in {@link ExpiredTable}.
 */
public final class VersionTable {
    public static final String COLUMNS = "v.key, v.version, v.size, v.created, v.last_read, v.stays, v.touched,"
            + " v.value, v.crc";
    private static final String SELECT_ROW = "SELECT " + COLUMNS + " FROM version v ";
    private static final String SELECT_WITH_ATTRIBUTES = "SELECT " + COLUMNS
            + ", a.value FROM version v LEFT JOIN attributes a ON a.version=v.version ";
    private static final int ROWS_PER_TRANSACTION = 5000;

    private VersionTable() {}

    private static ObjectVersion read(Row row) throws SQLException {
        return AttributeTable.loadVersion(VersionRow.read(row), row, 10);
    }

    /** Reads a version without its tags, which listings omit and which can take 11 kB. */
    private static ObjectVersion readForListing(Row row) throws SQLException {
        return AttributeTable.loadVersion(VersionRow.readUntagged(row), row, 10);
    }

    /** Returns a random sample of current versions by creation time, or all of them if there are few. */
    public static List<ObjectVersion> sample(Database file, int count, RandomGenerator random) {
        List<ObjectVersion> all = file.queryAll(SELECT_WITH_ATTRIBUTES + "ORDER BY v.created, v.key, v.version LIMIT "
                + (count + 1),
                VersionTable::read);
        if (all.size() <= count) {
            return all;
        }
        long first = file.queryFirst("SELECT created FROM version ORDER BY created LIMIT 1", row -> row.number(1))
                .orElse(0L);
        long last = file.queryFirst("SELECT created FROM version ORDER BY created DESC LIMIT 1", row -> row.number(1))
                .orElse(-1L);
        Map<VersionId, ObjectVersion> sample = new LinkedHashMap<>();
        for (int i = 0; i < count && first <= last; i++) {
            file.queryFirst(SELECT_WITH_ATTRIBUTES + "WHERE v.created>=? ORDER BY v.created, v.key, v.version LIMIT 1",
                    VersionTable::read,
                    random.nextLong(first, last + 1)).ifPresent(found -> sample.put(found.version(), found));
        }
        return List.copyOf(sample.values());
    }

    public static Optional<ObjectVersion> findCurrent(Database file, ObjectKey key) {
        return verifyIfAbsent(file, key, file.queryFirst(SELECT_WITH_ATTRIBUTES + "WHERE v.key=?", VersionTable::read,
                key.utf8()));
    }

    public static Optional<ObjectVersion> findVersionById(Database file, ObjectKey key, VersionId version) {
        return findCurrent(file, key)
                .filter(found -> version.equals(VersionId.NULL)
                        ? found.publicId().isEmpty()
                        : found.version().equals(version))
                .or(() -> NoncurrentTable.findVersionById(file, key, version));
    }

    /** Finds a version even if it has expired or been renamed, so that reads and moves in progress can finish. */
    public static Optional<ObjectVersion> findVersionAnywhere(Database file, ObjectKey key, VersionId version) {
        return findVersionById(file, key, version).or(() -> ExpiredTable.findVersionById(file, key, version))
                .or(() -> findRenamedRow(file, version).map(row -> AttributeTable.loadVersion(file, row)));
    }

    private static <T> Optional<T> verifyIfAbsent(Database file, ObjectKey key, Optional<T> row) {
        if (row.isEmpty()) {
            verifyAbsent(file, key.utf8());
        }
        return row;
    }

    /**
     * Verifies that a missing key is not hidden by damage. A search misled by a damaged row ends next to it, so both
     * neighbours are checked.
     */
    public static void verifyAbsent(Database file, byte[] key) {
        file.queryFirst(SELECT_ROW + "WHERE v.key<? ORDER BY v.key DESC, v.version DESC LIMIT 1", VersionRow::read,
                key);
        verifyNextRow(file, key);
    }

    /** Checks the rows beside many absent keys, once for all keys that fall between the same two rows. */
    public static void verifyAbsent(Database file, List<ObjectKey> keys) {
        byte[] soundUntil = {};
        for (byte[] key : keys.stream().map(ObjectKey::utf8).sorted(Arrays::compareUnsigned).toList()) {
            if (Arrays.compareUnsigned(key, soundUntil) >= 0) {
                file.queryFirst(SELECT_ROW + "WHERE v.key<? ORDER BY v.key DESC, v.version DESC LIMIT 1",
                        VersionRow::read,
                        key);
                soundUntil = verifyNextRow(file, key).map(VersionRow::keyBytes).orElse(KeyRange.afterAllKeys());
            }
        }
    }

    private static Optional<VersionRow> verifyNextRow(Database file, byte[] key) {
        return file.queryFirst(SELECT_ROW + "WHERE v.key>=? ORDER BY v.key, v.version LIMIT 1", VersionRow::read, key);
    }

    /**
     * Lists versions from {@code low}, inclusive, to {@code high}, exclusive. It verifies the neighbouring rows, so
     * that damage cannot hide any.
     */
    public static List<ObjectVersion> listKeyRange(Database file, byte[] low, byte[] high, int limit) {
        return listKeyRange(file, low, high, limit, VersionTable::readForListing, ObjectVersion::key);
    }

    /** Lists the versions in a key range with their tags and locations. */
    public static List<FileOperations.Details> listDetails(Database file, ContainerName container, byte[] low,
            byte[] high,
            int limit) {
        return listKeyRange(file, low, high, limit, row -> {
            VersionRow versionRow = VersionRow.read(row);
            return new FileOperations.Details(AttributeTable.loadVersion(versionRow, row, 10).stat(container),
                    FileOperations.Residence.valueOf(versionRow.value().placement().name()));
        }, details -> details.stat().ref().key());
    }

    private static <T> List<T> listKeyRange(Database file, byte[] low, byte[] high, int limit, Row.Reader<T> reader,
            Function<T, ObjectKey> key) {
        file.queryFirst(SELECT_ROW + "WHERE v.key<? ORDER BY v.key DESC, v.version DESC LIMIT 1", VersionRow::read,
                low);
        List<T> found = file.queryAll(SELECT_WITH_ATTRIBUTES + "WHERE v.key>=? AND v.key<? ORDER BY v.key LIMIT ?",
                reader, low, high, limit);
        if (found.size() < limit) {
            verifyNextRow(file, found.isEmpty() ? low : Ids.successor(key.apply(found.getLast()).utf8()));
        }
        return found;
    }

    /**
     * Finds the row of the given current or noncurrent version, or of the current version if {@code version} is null.
     */
    public static Optional<VersionRow> findRow(Database file, ObjectKey key, @Nullable VersionId version) {
        Optional<VersionRow> current = file.queryFirst(SELECT_ROW + "WHERE v.key=?", VersionRow::read, key.utf8());
        return version == null
                ? current
                : current.filter(found -> found.hasId(version)).or(() -> NoncurrentTable.find(file, key, version));
    }

    /** Returns the current versions of those keys that have one. */
    public static List<VersionRow> findRows(Database file, List<ObjectKey> keys) {
        return file.allIn(SELECT_ROW + "WHERE v.key IN", VersionRow::read, keys.stream().map(ObjectKey::utf8).toList());
    }

    /** Finds a version's row even if it has expired or been renamed. */
    public static Optional<VersionRow> findRowAnywhere(Database file, ObjectKey key, VersionId version) {
        return findRowIncludingExpired(file, key, version).or(() -> findRenamedRow(file, version));
    }

    static Optional<VersionRow> findRowIncludingExpired(Database file, ObjectKey key, VersionId version) {
        return findRow(file, key, version).or(() -> ExpiredTable.find(file, key, version));
    }

    /** Lists current rows with keys from {@code low}, inclusive, to {@code high}, exclusive. */
    public static List<VersionRow> listRows(Database file, byte[] low, byte[] high, int limit) {
        return file.queryAll(SELECT_ROW + "WHERE v.key>=? AND v.key<? ORDER BY v.key LIMIT ?", VersionRow::read, low,
                high,
                limit);
    }

    /** Lists current rows after the given key and version, in key order. */
    public static List<VersionRow> listAfter(Database file, byte[] key, byte[] version, int limit) {
        return file.queryAll(SELECT_ROW + "WHERE (v.key, v.version)>(?,?) ORDER BY v.key, v.version LIMIT ?",
                VersionRow::read,
                key,
                version, limit);
    }

    public static void setPlacement(Transaction tx, VersionRow row, Placement placement, @Nullable String target,
            @Nullable String storageClass) {
        row.withValue(tx, row.value().withPlacement(placement, target, storageClass)).update(tx);
    }

    /** Marks an unchanged version for policies to evaluate again. */
    public static void touch(Transaction tx, Generation version) {
        findRowAnywhere(tx.file(), version.key(), version.version()).ifPresent(row -> row.withTouchTime(tx).update(tx));
    }

    /** The row of a version that was renamed. */
    public static Optional<VersionRow> findRenamedRow(Database file, VersionId version) {
        return RenameTable.hasRenames(file)
                ? RenameTable.find(file, version)
                        .flatMap(keys -> findRowIncludingExpired(file, keys.present(), version))
                : Optional.empty();
    }

    /** The version row, if it is exactly this generation. */
    public static Optional<VersionRow> findGeneration(Transaction tx, Generation wanted) {
        return findRowAnywhere(tx.file(), wanted.key(), wanted.version())
                .filter(found -> found.size() == wanted.length() && found.digest().equals(wanted.digest()));
    }

    /** The first distinct keys of some tables, from {@code low} on and before {@code high}. */
    public static List<byte[]> listDistinctKeys(Database file, List<String> tables, byte[] low, byte[] high,
            int limit) {
        TreeSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
        for (String table : tables) {
            keys.addAll(
                    file.queryAll("SELECT DISTINCT key FROM " + table + " WHERE key>=? AND key<? ORDER BY key LIMIT ?",
                            row -> row.bytes(1), low, high, limit));
        }
        return keys.stream().limit(limit).toList();
    }

    /** Finds the keys of versions in any table by their IDs. It reads all current versions, in short transactions. */
    public static Map<String, ObjectKey> findKeys(LoggedFile logged, Database file, Set<String> versions) {
        String ids = versions.stream().collect(Collectors.joining("\",\"", "[\"", "\"]"));
        String select = "SELECT lower(hex(version)), key FROM %s WHERE version IN (SELECT unhex(value) FROM"
                + " json_each(?))";
        Map<String, ObjectKey> keys = new HashMap<>();
        Row.Reader<Boolean> found = row -> keys.put(row.text(1), Ids.toObjectKey(row.bytes(2))) == null;
        Optional<byte[]> next = Optional.of(new byte[0]);
        while (next.isPresent() && keys.size() < versions.size()) {
            byte[] from = next.get();
            next = logged.runReadStep(file, _ -> true, _ -> {
                file.forEachRow(select.formatted(
                        "(SELECT version, key FROM version WHERE key>=? ORDER BY key LIMIT ?)"),
                        found, from,
                        ROWS_PER_TRANSACTION, ids);
                return file.queryFirst("SELECT key FROM version WHERE key>=? ORDER BY key LIMIT 1 OFFSET ?",
                        row -> row.bytes(1), from,
                        ROWS_PER_TRANSACTION);
            });
        }
        // Last, since a version may have been replaced meanwhile. Both tables have an index by version.
        file.forEachRow(select.formatted("former"), found, ids);
        file.forEachRow(select.formatted("expired"), found, ids);
        return keys;
    }
}
