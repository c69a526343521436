package io.spillway.cluster.directory.container.change;

import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.ChangeLog.Feed;
import io.spillway.cluster.api.change.ChangeLog.Slot;
import io.spillway.cluster.api.change.ChangeLog.Stamp;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.Epoch;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.container.history.HistoryLog;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.EpochTable;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.ReplayRule;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.RenameTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;
import io.spillway.cluster.directory.sqlite.RowWrite;
import org.jspecify.annotations.Nullable;

/**
 * The change log. Positions are counted always. Rows are written only while somebody follows, so
 * that a container without followers pays nothing for them.
 */
public final class ChangeTable {
    private static final RowWrite INSERT = RowWrite.insertInto("INSERT", "change", 14);
    /** No client makes these changes, so a newer version that never came from a lost site is still awaited. */
    public static final Set<Change.Kind> MAINTENANCE_KINDS = Set.of(Change.Kind.TIERED, Change.Kind.RELEASED,
            Change.Kind.RECALLED, Change.Kind.RESTORING, Change.Kind.RESTORED, Change.Kind.STORED);

    private static final byte[] NONE = {};
    /** The slot kinds are: unversioned, the null version, and a version with a public ID. */
    private static final int UNVERSIONED_SLOT = 0;
    private static final int NULL_SLOT = 1;
    public static final int NAMED_SLOT = 2;
    /** A secondary holds one version under a key, nearly always the first that left it. */
    private static final int MAX_RENAMES_PER_KEY = 16;

    private ChangeTable() {}

    /** Logs a change of a version, and returns its position. */
    public static long recordChange(Transaction tx, Change.Kind kind, VersionRow version) {
        return recordChange(tx, kind, version, Optional.empty());
    }

    /**
     * Logs a change of a version, and returns its position.
     *
     * @param former the previous current version
     */
    public static long recordChange(Transaction tx, Change.Kind kind, VersionRow version, Optional<VersionRow> former) {
        HistoryLog.logChange(tx, kind, version, former.isPresent());
        tx.header().lastChange++;
        if (tx.header().followers > 0) {
            append(tx, kind, version, former);
        }
        return tx.header().lastChange;
    }

    /** Logs a change of the container's settings, so that a new backup becomes due. */
    public static void recordSettings(Transaction tx) {
        tx.header().lastChange++;
        if (tx.header().followers > 0) {
            append(tx, Change.Kind.SETTINGS, null, Optional.empty());
        }
    }

    /** Appends a change at the position that the header has just allocated. */
    private static void append(Transaction tx, Change.Kind kind, @Nullable VersionRow row,
            Optional<VersionRow> former) {
        if (row != null && (!MAINTENANCE_KINDS.contains(kind) || tx.replays(ReplayRule.MAINTENANCE_CLEARS_LATE_MARK))) {
            // A client's write supersedes a version that is still awaited from the other site.
            ReplicationProgressRow.clearLate(tx, row.key(), row.publicId());
        }
        insert(tx, kind, row == null ? NONE : row.keyBytes(), row == null ? NONE : row.rawId(),
                row == null ? UNVERSIONED_SLOT : slotKindOf(tx.header().versioning, row), former.map(VersionRow::rawId)
                        .orElse(NONE),
                row == null ? 0 : row.size(), row == null ? "" : row.value().etag());
    }

    private static void insert(Transaction tx, Change.Kind kind, byte[] key, byte[] version, int slot, byte[] former,
            long size, String etag) {
        tx.file().writeChecked(INSERT, tx.header().lastChange,
                tx.now(), kind.name(), key, version, slot, former, size, etag, tx.origin().by(),
                tx.origin().way().name(), tx.origin().request().map(Origin.Request::id).orElse(""),
                tx.origin().request().map(Origin.Request::address).orElse(""));
    }

    /**
     * Logs a client's delete of a missing key, if an operator may still have to resolve a lost site's divergent
     * versions.
     *
     * @param unused a version ID that no version has
     */
    public static void logMissedDelete(Transaction tx, ObjectKey key, VersionId unused) {
        if (tx.header().followers > 0
                && FollowerTable.findFollower(tx.file(), Section.SINCE_FAILOVER_FOLLOWER).isPresent()) {
            tx.header().lastChange++;
            insert(tx, Change.Kind.MISSED, key.utf8(), Ids.toBytes(unused), UNVERSIONED_SLOT, NONE, 0, "");
        }
    }

    public static Outcome noteRestore(Transaction tx, TieringCommand.NoteRestore command) {
        VersionTable.findRow(tx.file(), command.key(), command.version())
                .ifPresent(row -> recordChange(tx, command.completed() ? Change.Kind.RESTORED : Change.Kind.RESTORING,
                        row));
        return new Outcome.Done();
    }

    public static int slotKindOf(Versioning versioning, VersionRow row) {
        return row.value().named() ? NAMED_SLOT : versioning == Versioning.OFF ? UNVERSIONED_SLOT : NULL_SLOT;
    }

    public static Feed<Change> read(Database file, String name, long after, int limit) {
        Optional<FollowerTable.Follower> follower = FollowerTable.findFollower(file, name);
        if (follower.isEmpty()) {
            return new Feed.Stranger<>();
        }
        if (follower.get().dropped()) {
            return new Feed.Dropped<>(follower.get().position());
        }
        return new Feed.Changes<>(listAfter(file, Math.max(follower.get().position(), after), limit));
    }

    /** Returns the retained changes after a position. */
    public static List<Change> listAfter(Database file, long position, int limit) {
        Header header = Header.load(file);
        NavigableMap<Long, Epoch> epochs = EpochTable.epochs(file);
        return file.queryAll("""
                SELECT position, time, kind, key, version, slot, former, size, etag, origin, way, request, address, crc
                FROM change
                WHERE position>? ORDER BY position LIMIT ?""", row -> read(row, header, epochs), position, limit);
    }

    /** Deletes the changes after a position, so that their positions can be reused. All followers are dropped. */
    public static void truncateAfter(Transaction tx, long position) {
        FollowerTable.dropAllFollowers(tx);
        tx.file().update("DELETE FROM change WHERE position>?", position);
    }

    /** Returns the time of a change, or 0 if it is no longer retained. */
    public static long timeOf(Database file, long position) {
        return file.queryFirst("SELECT time FROM change WHERE position=?", row -> row.number(1), position).orElse(0L);
    }

    private static Change read(Row row, Header header, NavigableMap<Long, Epoch> epochs) throws SQLException {
        row.startChecksum();
        long position = row.number(1);
        long time = row.number(2);
        String kind = row.text(3);
        byte[] key = row.bytes(4);
        byte[] version = row.bytes(5);
        int slot = row.integer(6);
        byte[] former = row.bytes(7);
        long size = row.number(8);
        String etag = row.text(9);
        Origin origin = new Origin(row.text(10), Origin.Way.valueOf(row.text(11)),
                toOriginRequest(row.text(12), row.text(13)));
        row.verifyChecksum("change", 14);
        Epoch epoch = epochs.floorEntry(position).getValue();
        return new Change(new Stamp(epoch.number(), position), epoch.site(), Instant.ofEpochMilli(time),
                Change.Kind.valueOf(kind), origin, header.account, header.name,
                key.length == 0
                        ? Optional.empty()
                        : Optional.of(new Slot(Ids.toObjectKey(key), publicId(slot, version), Ids.toVersionId(version),
                                former.length == 0 ? Optional.empty() : Optional.of(Ids.toVersionId(former)), size,
                                etag)));
    }

    private static Optional<Origin.Request> toOriginRequest(String id, String address) {
        return id.isEmpty() ? Optional.empty() : Optional.of(new Origin.Request(id, address));
    }

    public static Optional<VersionId> publicId(int slot, byte[] version) {
        return slot == UNVERSIONED_SLOT
                ? Optional.empty()
                : Optional.of(slot == NULL_SLOT ? VersionId.NULL : Ids.toVersionId(version));
    }

    /** Whether a change is the half of a rename that frees the old key. */
    public static boolean isRenameSource(Change change) {
        return change.kind() == Change.Kind.DELETE && change.origin().way() == Origin.Way.COPY;
    }

    /** The present keys of the first versions that left a key after a position of the change log. */
    public static List<Section.Renamed> renamesFrom(Database file, ObjectKey key, long position) {
        return file
                .queryAll("""
                        SELECT DISTINCT c.version FROM change c INDEXED BY change_renamed CROSS JOIN renamed r ON \
                        r.version=c.version
                        WHERE c.kind='DELETE' AND c.way='COPY' AND c.key=? AND c.position>? ORDER BY c.position LIMIT \
                        ?""",
                        row -> Ids.toVersionId(row.bytes(1)), key.utf8(), position, MAX_RENAMES_PER_KEY)
                .stream().flatMap(version -> {
                    RenameTable.Keys keys = RenameTable.find(file, version).orElseThrow();
                    return VersionTable.findRow(file, keys.present(), version).stream()
                            .map(row -> new Section.Renamed(version, keys.origin(), keys.present(),
                                    row.value().stamp()));
                }).toList();
    }
}
