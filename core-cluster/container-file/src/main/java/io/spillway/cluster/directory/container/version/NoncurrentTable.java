package io.spillway.cluster.directory.container.version;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.version.VersionRow.RowTable;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;

/**
 * Versions that are not current, and delete markers. Listings of objects, policies and estimates walk the current ones
 * alone, so these cost them nothing. Where a marker is the latest of its key, the key has no current version.
 */
public final class NoncurrentTable {
    public static final String COLUMNS = "v.key, v.version, v.size, v.created, v.last_read, v.stays,"
            + " v.touched, v.value,"
            + " v.stamp, v.named, v.crc";
    private static final String SELECT_ROW = "SELECT " + COLUMNS + " FROM former v ";
    private static final String SELECT_WITH_ATTRIBUTES = "SELECT " + COLUMNS
            + ", a.value FROM former v LEFT JOIN attributes a ON a.version=v.version ";

    private NoncurrentTable() {}

    public static VersionRow read(Row row) throws SQLException {
        return VersionRow.read(row, NoncurrentTable::readTrailingColumns);
    }

    /** Reads the last columns, which duplicate parts of the value for the indexes. */
    private static RowTable readTrailingColumns(Row row) throws SQLException {
        row.number(9);
        row.number(10);
        row.verifyChecksum("former", 11);
        return RowTable.FORMER;
    }

    /** A version or marker, by its id or as {@link VersionId#NULL}. */
    public static Optional<VersionRow> find(Database file, ObjectKey key, VersionId version) {
        return find(file, SELECT_ROW, NoncurrentTable::read, key, version);
    }

    static Optional<ObjectVersion> findVersionById(Database file, ObjectKey key, VersionId version) {
        return find(file, SELECT_WITH_ATTRIBUTES, row -> {
            VersionRow narrow = read(row);
            return narrow.isMarker()
                    ? Optional.<ObjectVersion>empty()
                    : Optional.of(AttributeTable.loadVersion(narrow, row, 12));
        }, key, version).flatMap(found -> found);
    }

    private static <T> Optional<T> find(Database file, String select, Row.Reader<T> reader, ObjectKey key,
            VersionId version) {
        return version.equals(VersionId.NULL)
                ? file.queryFirst(select + "WHERE v.key=? AND v.named=0", reader, key.utf8())
                : file.queryFirst(select + "WHERE v.version=? AND v.key=?", reader, Ids.toBytes(version), key.utf8());
    }

    /** Returns a key's newest noncurrent version or delete marker. */
    public static Optional<VersionRow> findNewest(Database file, ObjectKey key) {
        return listOlderThan(file, key.utf8(), Long.MAX_VALUE, 1).stream().findFirst();
    }

    /** The delete marker of a key that has nothing else. */
    public static Optional<VersionRow> findSoleMarker(Database file, ObjectKey key) {
        List<VersionRow> latest = listOlderThan(file, key.utf8(), Long.MAX_VALUE, 2);
        return latest.size() == 1 ? Optional.of(latest.getFirst()).filter(VersionRow::isMarker) : Optional.empty();
    }

    /** Lists a key's rows with a lower stamp, newest first. */
    public static List<VersionRow> listOlderThan(Database file, byte[] key, long stamp, int limit) {
        return file.queryAll(SELECT_ROW + "WHERE v.key=? AND v.stamp<? ORDER BY v.stamp DESC LIMIT ?",
                NoncurrentTable::read,
                key,
                stamp, limit);
    }

    /** Lists rows with keys from {@code low}, inclusive, to {@code high}, exclusive, by key and then newest first. */
    public static List<VersionRow> listKeyRange(Database file, byte[] low, byte[] high, int limit) {
        return file.queryAll(SELECT_ROW + "WHERE v.key>=? AND v.key<? ORDER BY v.key, v.stamp DESC LIMIT ?",
                NoncurrentTable::read,
                low, high, limit);
    }

    /** Lists rows after an ID, in ID order, which is roughly chronological. */
    public static List<VersionRow> listAfter(Database file, byte[] version, int limit) {
        return file.queryAll(SELECT_ROW + "INDEXED BY former_version WHERE v.version>? ORDER BY v.version LIMIT ?",
                NoncurrentTable::read, version, limit);
    }
}
