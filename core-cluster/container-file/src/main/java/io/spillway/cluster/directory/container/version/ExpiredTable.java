package io.spillway.cluster.directory.container.version;

import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.Expiry.Aside;
import io.spillway.cluster.api.transition.Expiry.Expired;
import io.spillway.cluster.api.transition.Expiry.Position;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.schema.KeyRange;
import io.spillway.cluster.directory.container.version.VersionRow.RowTable;
import io.spillway.cluster.directory.container.version.VersionRow.RowTable.Kind;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;

/**
 * Versions that rules have expired and that can still be restored. Only the row moves to this table; metachunks, packs
 * and moves are unaffected. For an object hidden by a delete marker, the row represents the marker.
 */
public final class ExpiredTable {
    private static final String COLUMNS = "v.key, v.version, v.size, v.created, v.last_read, v.stays,"
            + " v.touched, v.value,"
            + " v.batch, v.marked, v.crc";
    private static final String SELECT_ROW = "SELECT " + COLUMNS + " FROM expired v ";

    private ExpiredTable() {}

    static VersionRow read(Row row) throws SQLException {
        return VersionRow.read(row, ExpiredTable::readTrailingColumns);
    }

    private static RowTable readTrailingColumns(Row row) throws SQLException {
        RowTable shelf = new RowTable.Expired(row.number(9), Kind.values()[(int) row.number(10)]);
        row.verifyChecksum("expired", 11);
        return shelf;
    }

    /** A version that was set aside. */
    public static Optional<VersionRow> find(Database file, ObjectKey key, VersionId version) {
        return file.queryFirst(SELECT_ROW + "WHERE v.version=? AND v.key=? AND v.marked<>1", ExpiredTable::read,
                Ids.toBytes(version),
                key.utf8());
    }

    /** Finds a row by its ID alone, even if it represents a delete marker. */
    public static Optional<VersionRow> findVersionOrMarker(Database file, VersionId version) {
        return file.queryFirst(SELECT_ROW + "WHERE v.version=?", ExpiredTable::read, Ids.toBytes(version));
    }

    /** Finds a version that a failover set aside. */
    public static Optional<VersionRow> findDivergent(Database file, VersionId version) {
        return file.queryFirst(
                SELECT_ROW + "JOIN expiry e ON e.id=v.batch WHERE v.version=? AND e." + ExpiryBatchTable.IS_DIVERGENT,
                ExpiredTable::read, Ids.toBytes(version));
    }

    public static Optional<VersionRow> findExpiredByRule(Database file, VersionId version) {
        return file
                .queryFirst(SELECT_ROW + "JOIN expiry e ON e.id=v.batch WHERE v.version=? AND v.marked<>1 AND NOT (e."
                        + ExpiryBatchTable.IS_DIVERGENT + ")", ExpiredTable::read, Ids.toBytes(version));
    }

    static Optional<ObjectVersion> findVersionById(Database file, ObjectKey key, VersionId version) {
        return file.queryFirst(
                "SELECT " + COLUMNS + ", a.value FROM expired v LEFT JOIN attributes a ON a.version=v.version"
                        + " WHERE v.version=? AND v.key=? AND v.marked<>1",
                row -> {
                    VersionRow narrow = read(row);
                    return narrow.isMarker()
                            ? Optional.<ObjectVersion>empty()
                            : Optional.of(AttributeTable.loadVersion(narrow, row, 12));
                }, Ids.toBytes(version), key.utf8()).flatMap(found -> found);
    }

    public static List<Expired> list(Database file, String prefix, Optional<Position> after, int limit) {
        return list(file, "NOT (e." + ExpiryBatchTable.IS_DIVERGENT + ") AND ", prefix, after, limit);
    }

    /** Lists the divergent versions that a failover set aside. */
    public static List<Expired> listDivergent(Database file, String prefix, Optional<Position> after, int limit) {
        return list(file, "e." + ExpiryBatchTable.IS_DIVERGENT + " AND ", prefix, after,
                limit);
    }

    private static List<Expired> list(Database file, String which, String prefix, Optional<Position> after,
            int limit) {
        byte[] low = Ids.utf8(prefix);
        byte[] high = Ids.prefixEnd(low).orElse(KeyRange.afterAllKeys());
        return file.queryAll("SELECT " + COLUMNS + ", e.time, e.until, e.policy, e.rule FROM expired v"
                + " JOIN expiry e ON e.id=v.batch WHERE " + which + "v.key>=? AND v.key<? AND (v.key, v.version)>(?,?)"
                // A marker alone hides nothing that could come back.
                + " AND (v.marked<>1 OR EXISTS (SELECT 1 FROM former m JOIN former f ON f.key=m.key AND f.stamp<m.stamp"
                + " WHERE m.version=v.version)"
                + " OR EXISTS (SELECT 1 FROM expired x WHERE x.key=v.key AND x.batch=v.batch AND x.marked<>1))"
                + " ORDER BY v.key, v.version LIMIT ?", row -> {
                    VersionRow version = read(row);
                    return new Expired(version.key(), version.version(), expiredTableOf(version).representsMarker(),
                            version.size(),
                            Instant.ofEpochMilli(row.number(12)), Instant.ofEpochMilli(row.number(13)), row.text(14),
                            row.text(15));
                }, low, high, after.map(last -> last.key().utf8()).orElse(low),
                after.map(last -> Ids.toBytes(last.version())).orElse(new byte[0]), limit);
    }

    /** Returns whether a failover has set aside this row, which {@link #find} has returned. */
    public static boolean isDivergent(Database file, VersionRow version) {
        return ExpiryBatchTable.isDivergent(file, expiredTableOf(version).batch());
    }

    public static RowTable.Expired expiredTableOf(VersionRow version) {
        return (RowTable.Expired) version.table();
    }

    public static Aside totals(Database file) {
        return file.queryFirst("SELECT count(*), coalesce(sum(v.size),0) FROM expired v JOIN expiry e ON e.id=v.batch"
                + " WHERE v.marked<>1 AND NOT (e." + ExpiryBatchTable.IS_DIVERGENT + ")",
                row -> new Aside(row.number(1), row.number(2))).orElseThrow();
    }

    public static List<VersionRow> ofBatch(Database file, long batch) {
        return file.queryAll(SELECT_ROW + "WHERE v.batch=?", ExpiredTable::read, batch);
    }

    /** Lists expired versions with keys from {@code low}, inclusive, to {@code high}, exclusive. */
    public static List<VersionRow> listKeyRange(Database file, byte[] low, byte[] high) {
        return file.queryAll(SELECT_ROW + "WHERE v.key>=? AND v.key<? AND v.marked<>1", ExpiredTable::read, low, high);
    }

    /** The versions of a key that rules have expired after a time. */
    public static List<VersionId> expiredAfter(Database file, byte[] key, long time) {
        return file.queryAll(
                "SELECT v.version FROM expired v JOIN expiry e ON e.id=v.batch WHERE v.key=? AND v.marked<>1"
                        + " AND e.time>? AND NOT (e." + ExpiryBatchTable.IS_DIVERGENT + ")",
                row -> Ids.toVersionId(row.bytes(1)),
                key,
                time);
    }

    /** Returns when a rule expired a version, if one did. */
    public static Optional<Long> timeOfExpiry(Database file, VersionRow version) {
        return version.table() instanceof RowTable.Expired(long batch, var _)
                ? file.queryFirst("SELECT time FROM expiry WHERE id=?", row -> row.number(1), batch)
                : Optional.empty();
    }

    /** Lists non-empty expired versions after an ID, in ID order. */
    public static List<VersionRow> listAfter(Database file, byte[] version, int limit) {
        return file.queryAll(SELECT_ROW + "WHERE v.version>? AND v.size>0 AND v.marked<>1 ORDER BY v.version LIMIT ?",
                ExpiredTable::read, version, limit);
    }
}
