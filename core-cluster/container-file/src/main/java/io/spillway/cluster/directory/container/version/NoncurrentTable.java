package io.spillway.cluster.directory.container.version;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.Section.Item;
import io.spillway.cluster.directory.container.Ids;
import io.spillway.cluster.directory.container.Transaction;
import io.spillway.cluster.directory.container.history.HistoryBatches;
import io.spillway.cluster.directory.container.version.VersionRow.Placement;
import io.spillway.cluster.directory.container.version.VersionRow.RowTable;
import io.spillway.cluster.directory.container.version.VersionRow.Value;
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
    private static final byte[] NO_DIGEST = new byte[32];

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
                    : Optional.of(VersionTable.loadVersion(narrow, row, 12));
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

    /**
     * Prepares a key for a new version. The overwritten version is removed, and a surviving current version becomes
     * noncurrent.
     */
    public static void supersede(Transaction tx, ObjectKey key, Optional<VersionRow> current, Graces graces) {
        supersede(tx, key, current, gone -> HistoryBatches.retireOverwritten(tx, gone, graces));
    }

    /**
     * Prepares a key for a new version.
     *
     * @param dispose disposes of the overwritten version
     */
    public static void supersede(Transaction tx, ObjectKey key, Optional<VersionRow> current,
            Consumer<VersionRow> dispose) {
        Optional<VersionRow> replaced = switch (tx.header().versioning) {
            case OFF -> current;
            case ENABLED -> Optional.empty();
            case SUSPENDED ->
                current.filter(found -> !found.value().named()).or(() -> find(tx.file(), key, VersionId.NULL));
        };
        replaced.ifPresent(dispose);
        if (current.isPresent() && (replaced.isEmpty() || !replaced.get().isCurrent())) {
            toggleCurrent(tx, current.get());
        }
    }

    /** Makes a key's newest remaining version current, unless it is a delete marker. */
    public static void promoteLatest(Transaction tx, ObjectKey key) {
        findNewest(tx.file(), key).filter(latest -> !latest.isMarker())
                // Mark the version as touched, so that policies evaluate it again.
                .ifPresent(latest -> toggleCurrent(tx, latest.withTouchTime(tx)));
    }

    /** Makes a current version noncurrent, or a noncurrent version current. */
    public static void toggleCurrent(Transaction tx, VersionRow row) {
        row.delete(tx);
        row.inTable(row.isCurrent() ? RowTable.FORMER : RowTable.CURRENT).insert(tx);
    }

    /** Makes a delete marker the latest of its key. */
    public static VersionRow addDeleteMarker(Transaction tx, ObjectKey key, VersionId marker) {
        return insertMarker(tx, new Item.Marker(key, marker, tx.header().versioning == Versioning.ENABLED,
                tx.nextStamp(),
                tx.date(), tx.origin().by()));
    }

    /** Stores a delete marker as another site has it. */
    public static VersionRow insertMarker(Transaction tx, Item.Marker marker) {
        long time = marker.modified().toEpochMilli();
        VersionRow row = new VersionRow(marker.key().utf8(), Ids.toBytes(marker.version()), 0, time, null, null, null,
                new Value("", marker.by(), NO_DIGEST, 0, marker.stamp(), marker.named(), time, 0, Placement.MARKER,
                        null, null,
                        VersionLock.NONE, Tags.NONE),
                RowTable.FORMER);
        row.insert(tx);
        return row;
    }
}
