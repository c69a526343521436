package io.spillway.cluster.directory.container.site;

import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.ChangeLog.Feed;
import io.spillway.cluster.api.change.ChangeLog.Held;
import io.spillway.cluster.api.change.ChangeLog.Mark;
import io.spillway.cluster.api.change.ChangeLog.Page;
import io.spillway.cluster.api.change.ChangeLog.Slot;
import io.spillway.cluster.api.change.ChangeLog.Stamp;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.Epoch;
import io.spillway.cluster.directory.StreamCommand.CarryOut;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.container.Header;
import io.spillway.cluster.directory.container.Ids;
import io.spillway.cluster.directory.container.ReplayRule;
import io.spillway.cluster.directory.container.Transaction;
import io.spillway.cluster.directory.container.location.PackTable;
import io.spillway.cluster.directory.container.version.Listings;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;
import io.spillway.cluster.directory.sqlite.RowWrite;
import org.jspecify.annotations.Nullable;

/**
 * The change log and its followers. Positions are counted always. Rows are written only while somebody follows, so
 * that a container without followers pays nothing for them.
 */
public final class ChangeTable {
    private static final RowWrite INSERT = RowWrite.insertInto("INSERT", "change", 14);
    /** No client makes these changes, so a newer version that never came from a lost site is still awaited. */
    static final Set<Change.Kind> MAINTENANCE_KINDS = Set.of(Change.Kind.TIERED, Change.Kind.RELEASED,
            Change.Kind.RECALLED, Change.Kind.RESTORING, Change.Kind.RESTORED, Change.Kind.STORED);

    private static final byte[] NONE = {};
    /** Sorts after every key. */
    private static final byte[] AFTER_ALL_KEYS = {(byte) 0xff};
    /** The slot kinds are: unversioned, the null version, and a version with a public ID. */
    private static final int UNVERSIONED_SLOT = 0;
    private static final int NULL_SLOT = 1;
    static final int NAMED_SLOT = 2;
    private static final String SELECT_FOLLOWER = "SELECT name, position, dropped, points, crc FROM follower ";
    /** This value of the {@code dropped} column marks a frozen site replica instead of a log position. */
    private static final int FROZEN_REPLICA_CODE = 2;
    private static final String FROZEN_PREFIX = "copy of ";

    private ChangeTable() {}

    /** Appends a change at the position that the header has just allocated. */
    public static void append(Transaction tx, Change.Kind kind, @Nullable VersionRow row, Optional<VersionRow> former) {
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
        if (tx.header().followers > 0 && findFollower(tx.file(), Section.SINCE_FAILOVER_FOLLOWER).isPresent()) {
            tx.header().lastChange++;
            insert(tx, Change.Kind.MISSED, key.utf8(), Ids.toBytes(unused), UNVERSIONED_SLOT, NONE, 0, "");
        }
    }

    public static Outcome noteRestore(Transaction tx, TieringCommand.NoteRestore command) {
        VersionTable.findRow(tx.file(), command.key(), command.version())
                .ifPresent(row -> tx.recordChange(command.completed() ? Change.Kind.RESTORED : Change.Kind.RESTORING,
                        row));
        return new Outcome.Done();
    }

    private static int slotKindOf(Versioning versioning, VersionRow row) {
        return row.value().named() ? NAMED_SLOT : versioning == Versioning.OFF ? UNVERSIONED_SLOT : NULL_SLOT;
    }

    public static Feed<Change> read(Database file, String name, long after, int limit) {
        Optional<Follower> follower = findFollower(file, name);
        if (follower.isEmpty()) {
            return new Feed.Stranger<>();
        }
        if (follower.get().dropped) {
            return new Feed.Dropped<>(follower.get().position);
        }
        return new Feed.Changes<>(listAfter(file, Math.max(follower.get().position, after), limit));
    }

    /** Returns the retained changes after a position. */
    static List<Change> listAfter(Database file, long position, int limit) {
        Header header = Header.load(file);
        NavigableMap<Long, Epoch> epochs = EpochTable.epochs(file);
        return file.queryAll("""
                SELECT position, time, kind, key, version, slot, former, size, etag, origin, way, request, address, crc
                FROM change
                WHERE position>? ORDER BY position LIMIT ?""", row -> read(row, header, epochs), position, limit);
    }

    /** Returns whether some follower causes every change after a position to be retained. */
    static boolean isKeptFrom(Database file, long position) {
        // A function also follows at a secondary site, where replicated changes leave no rows.
        return followers(file).stream().anyMatch(follower -> !follower.dropped && follower.position <= position
                && !follower.name.startsWith(Origin.FUNCTION_PREFIX));
    }

    /** Deletes the changes after a position, so that their positions can be reused. All followers are dropped. */
    static void truncateAfter(Transaction tx, long position) {
        dropAllFollowers(tx);
        tx.file().update("DELETE FROM change WHERE position>?", position);
    }

    /** Returns the time of a change, or 0 if it is no longer retained. */
    static long timeOf(Database file, long position) {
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

    private static Optional<VersionId> publicId(int slot, byte[] version) {
        return slot == UNVERSIONED_SLOT
                ? Optional.empty()
                : Optional.of(slot == NULL_SLOT ? VersionId.NULL : Ids.toVersionId(version));
    }

    /** Lists a page of the container's versions after a mark. */
    public static Page readListingPage(Database file, Optional<Mark> after, int limit) {
        Header header = Header.load(file);
        NavigableMap<Long, Epoch> epochs = EpochTable.epochs(file);
        List<VersionRow> rows = after.isEmpty()
                ? Listings.listVersionRows(file, NONE, AFTER_ALL_KEYS, limit)
                : Listings.listVersionRows(file, after.get().key().utf8(), after.get().position(), AFTER_ALL_KEYS,
                        limit);
        return new Page(header.lastChange,
                rows.stream()
                        .map(row -> new Held(
                                new Slot(row.key(), publicId(slotKindOf(header.versioning, row), row.rawId()),
                                        row.version(),
                                        Optional.empty(), row.size(), row.value().etag()),
                                new Stamp(epochs.floorEntry(row.value().stamp()).getValue().number(),
                                        row.value().stamp()),
                                row.modified(), row.isMarker()))
                        .toList(),
                rows.size() < limit
                        ? Optional.empty()
                        : Optional.of(new Mark(rows.getLast().key(), rows.getLast().value().stamp())));
    }

    /** Registers a follower. A dropped follower starts again, and one with a frozen replica is ignored. */
    public static void addFollower(Transaction tx, String name) {
        Optional<Follower> known = findFollower(tx.file(), name);
        if ((known.isEmpty() || known.get().dropped) && !hasFrozenReplica(tx.file(), name)) {
            store(tx, new Follower(name, tx.header().lastChange, false, known.isPresent() && known.get().points));
        }
    }

    public static void removeFollower(Transaction tx, String name) {
        tx.file().update("DELETE FROM follower WHERE name=?", name);
        trim(tx);
    }

    public static void acknowledge(Transaction tx, String name, long position) {
        findFollower(tx.file(), name).filter(follower -> !follower.dropped && follower.position < position)
                .ifPresent(follower -> store(tx,
                        new Follower(name, Math.min(position, tx.header().lastChange), false, follower.points)));
    }

    /** Marks a follower as referencing remote objects, which then stay until it has applied their deletion. */
    static void markReferencing(Transaction tx, String name) {
        findFollower(tx.file(), name)
                .ifPresent(known -> store(tx, new Follower(name, known.position, known.dropped, true)));
    }

    public static void acknowledgePeer(Transaction tx, CarryOut command) {
        findFollower(tx.file(), command.follower()).filter(known -> !known.dropped).ifPresent(known -> {
            long position = Math.max(known.position, Math.min(command.position(), tx.header().lastChange));
            if (position != known.position || command.points() != known.points) {
                store(tx, new Follower(known.name, position, false, command.points()));
            }
            if (command.all() && tx.header().level.has(FormatFeature.FROZEN_SHARED_PACKS)) {
                unfreezeReplica(tx, Section.SHARED_PACKS);
            }
            if (command.points() && command.all()) {
                PeerProgressTable.recordProgress(tx, command.position(), command.graces().remote());
            }
        });
    }

    /** Drops a follower for its backlog. The packs that a site may point to stay until it has caught up. */
    public static void dropSlowFollower(Transaction tx, String name, long position) {
        if (tx.header().level.has(FormatFeature.FROZEN_SHARED_PACKS) && findFollower(tx.file(), name)
                .filter(slow -> slow.points && !slow.dropped && slow.position <= position).isPresent()) {
            freezeReplica(tx, Section.SHARED_PACKS);
        }
        dropFollower(tx, name, position);
    }

    /** Drops a follower unless it has passed this position. */
    private static void dropFollower(Transaction tx, String name, long position) {
        findFollower(tx.file(), name).filter(follower -> !follower.dropped && follower.position <= position)
                .ifPresent(slow -> store(tx, new Follower(name, slow.position, true, slow.points)));
    }

    /** Drops all followers and deferred sections, because their positions are no longer valid. */
    public static void dropAllFollowers(Transaction tx) {
        DeferredSections.discard(tx);
        followers(tx.file()).forEach(follower -> dropFollower(tx, follower.name, Long.MAX_VALUE));
    }

    /** Deletes the dropped followers, which cannot return to a closing container. */
    public static void deleteDroppedFollowers(Transaction tx) {
        tx.file().update("DELETE FROM follower WHERE dropped=1");
        trim(tx);
    }

    private static void store(Transaction tx, Follower follower) {
        if (follower.dropped && !tx.header().isInUse()) {
            tx.file().update("DELETE FROM follower WHERE name=?", follower.name);
        } else {
            tx.file().updateChecked("INSERT OR REPLACE INTO follower VALUES (?,?,?,?,?)", follower.name,
                    follower.position, follower.dropped ? 1 : 0, follower.points ? 1 : 0);
        }
        trim(tx);
    }

    private static void trim(Transaction tx) {
        List<Follower> all = followers(tx.file());
        tx.header().followers = all.stream().filter(follower -> !follower.dropped).count();
        tx.header().droppedFollowers = all.size() - tx.header().followers;
        tx.file().update("DELETE FROM change WHERE position<=?", slowestPosition(tx.file(), tx.header()));
    }

    /** Returns the position of the slowest follower. */
    static long slowestPosition(Database file, Header header) {
        return header.followers == 0
                ? header.lastChange
                : followers(file).stream().filter(follower -> !follower.dropped).mapToLong(Follower::position).min()
                        .orElse(header.lastChange);
    }

    /** Returns whether any follower has unread changes, or has yet to learn that it was dropped. */
    public static boolean hasUnreadChanges(Database file, Header header) {
        return header.droppedFollowers > 0 || slowestPosition(file, header) < header.lastChange;
    }

    public static boolean hasUnreadChanges(Database file, String name) {
        return findFollower(file, name)
                .filter(follower -> follower.dropped || follower.position < Header.load(file).lastChange).isPresent();
    }

    /** Returns whether a follower's replica is frozen, so that no change, such as a delete, may reach it. */
    public static boolean hasFrozenReplica(Database file, String name) {
        return file
                .queryFirst(SELECT_FOLLOWER + "WHERE name=? AND dropped=" + FROZEN_REPLICA_CODE, ChangeTable::read,
                        FROZEN_PREFIX + name)
                .isPresent();
    }

    public static void freezeReplica(Transaction tx, String name) {
        if (name.equals(Section.SITE_FOLLOWER)) {
            DeferredSections.discard(tx);
        }
        boolean boundsPacks = name.equals(Section.SHARED_PACKS)
                && tx.header().level.has(FormatFeature.FROZEN_SHARED_PACKS);
        tx.file().updateChecked("INSERT OR REPLACE INTO follower VALUES (?,?,?,?,?)", FROZEN_PREFIX + name,
                boundsPacks ? PackTable.nextId(tx.file()) : tx.header().lastChange, FROZEN_REPLICA_CODE,
                boundsPacks ? 1 : 0);
    }

    /**
     * Returns the lowest pack ID that may be collected. The secondary may still reference lower ones. A mark written
     * below format level 27 keeps all packs. The mark is ignored once the secondary follows again.
     */
    public static long firstUnsharedPack(Database file) {
        return file
                .queryFirst(SELECT_FOLLOWER + "WHERE name=?", ChangeTable::read, FROZEN_PREFIX + Section.SHARED_PACKS)
                .filter(_ -> findFollower(file, Section.SITE_FOLLOWER).filter(site -> site.points && !site.dropped)
                        .isEmpty())
                .map(mark -> mark.points ? mark.position : Long.MAX_VALUE).orElse(0L);
    }

    public static void unfreezeReplica(Transaction tx, String name) {
        tx.file().update("DELETE FROM follower WHERE name=?", FROZEN_PREFIX + name);
    }

    /**
     * Deletes the records of frozen replicas, because a restored node cannot know whether they still exist. For the same
     * reason, it keeps the packs that they may point to.
     */
    public static void unfreezeAllReplicas(Database file) {
        file.update("DELETE FROM follower WHERE dropped=" + FROZEN_REPLICA_CODE + " AND name<>?",
                FROZEN_PREFIX + Section.SHARED_PACKS);
    }

    private static Optional<Follower> findFollower(Database file, String name) {
        return followers(file).stream().filter(follower -> follower.name.equals(name)).findFirst();
    }

    public static List<Follower> followers(Database file) {
        return file.queryAll(SELECT_FOLLOWER + "WHERE dropped<>" + FROZEN_REPLICA_CODE, ChangeTable::read);
    }

    private static Follower read(Row row) throws SQLException {
        row.startChecksum();
        Follower follower = new Follower(row.text(1), row.number(2), row.number(3) == 1, row.number(4) == 1);
        row.verifyChecksum("follower", 5);
        return follower;
    }

    /**
     * A consumer of the change log and its last acknowledged position.
     *
     * @param points whether it references this site's remote objects, which stay while it needs them
     */
    public record Follower(String name, long position, boolean dropped, boolean points) {}
}
