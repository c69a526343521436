package io.spillway.cluster.directory.container;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.transition.Garbage;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.sqlite.DamagedRowException;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;
import org.jspecify.annotations.Nullable;

/**
 * The reference counts of remote objects. Many versions may share one, so it can be deleted only when no version or
 * garbage note references it.
 */
final class PackTable {
    static final String COLUMNS = "p.id, p.object, p.versions, p.live, p.filled, p.notes, p.worn, p.crc";
    private static final String SELECT = "SELECT " + COLUMNS + " FROM pack p ";

    private PackTable() {}

    /** A number of versions, and the bytes that they occupy in a pack. */
    record Share(long versions, long bytes) {
        static final Share NONE = new Share(0, 0);

        /** Returns the share of one version. */
        static Share of(List<PackEntry> places) {
            return new Share(1, PackEntry.bytes(places));
        }

        Share plus(Share other) {
            return new Share(versions + other.versions, bytes + other.bytes);
        }

        private Share minus(Share other) {
            return new Share(versions - other.versions, bytes - other.bytes);
        }
    }

    /**
     * A row of the pack table.
     *
     * @param live the versions that reference the pack
     * @param filled the known bytes of its live and dead entries
     * @param notes references by garbage notes, and by versions whose move to another target may be reverted
     * @param worn the garbage note that schedules compaction; null without dead bytes
     */
    record Stored(long id, RemoteObject object, Share live, long filled, long notes, @Nullable Long worn) {
        long versions() {
            return live.versions;
        }

        /** Returns whether the pack has more than one reference. */
        boolean isShared() {
            return versions() + notes > 1;
        }

        private Stored with(Share alive, long keeping) {
            return new Stored(id, object, alive, Math.max(filled, alive.bytes), keeping, worn);
        }

        private Stored wornBy(@Nullable Long note) {
            return new Stored(id, object, live, filled, notes, note);
        }

        private void store(Transaction tx) {
            boolean unused = versions() == 0 && notes == 0;
            if (tx.header().level.isAtLeast(FormatLevel.V26)) {
                find(tx.file(), id).ifPresent(before -> TotalTables.add(tx.file(), before, -1));
                if (!unused) {
                    TotalTables.add(tx.file(), this, 1);
                }
            }
            if (unused) {
                tx.file().update("DELETE FROM pack WHERE id=?", id);
                ProofTable.forget(tx, id);
                if (worn != null) {
                    GarbageTable.forget(tx, worn);
                }
            } else {
                tx.file().updateChecked("REPLACE INTO pack VALUES (?,?,?,?,?,?,?,?)", id, IntentCodec.encode(object),
                        versions(), live.bytes, filled, notes, worn);
            }
        }
    }

    /** Reads the row whose columns begin at this one. */
    static Stored read(Row row, int first) throws SQLException {
        row.begin();
        long id = row.number(first);
        byte[] object = row.bytes(first + 1);
        Share live = new Share(row.number(first + 2), row.number(first + 3));
        long filled = row.number(first + 4);
        long notes = row.number(first + 5);
        Long worn = row.numberOrNull(first + 6);
        row.require("pack", first + 7);
        return new Stored(id, IntentCodec.remote(object), live, filled, notes, worn);
    }

    static long next(Database file) {
        return file.one("SELECT coalesce(max(id),0)+1 FROM pack", row -> row.number(1)).orElseThrow();
    }

    /**
     * Inserts a pack.
     *
     * @param first the evidence of its first verification
     * @param filled the bytes of all entries, including those never referenced
     * @param dead when to compact it, if it already has dead bytes
     */
    static void insert(Transaction tx, long id, RemoteObject object, Evidence first, Share live, long filled,
            Optional<Instant> dead) {
        Long worn = dead.isPresent() ? Long.valueOf(GarbageTable.noteDead(tx, object, dead.get())) : null;
        new Stored(id, object, live, Math.max(filled, live.bytes), 0, worn).store(tx);
        ProofTable.insert(tx, id, first);
    }

    static boolean isAny(Database file) {
        return file.one("SELECT 1 FROM pack LIMIT 1", _ -> true).orElse(false);
    }

    /**
     * Adds a version's reference to a remote object of another site. An existing row is reused, or the object could be
     * deleted while other versions need it.
     */
    static long point(Transaction tx, RemoteObject object, Evidence first, Share version) {
        Optional<Stored> known = find(tx.file(), object);
        if (known.isPresent()) {
            Stored pack = known.get();
            revive(tx, pack.with(pack.live.plus(version), pack.notes));
            return pack.id;
        }
        long id = next(tx.file());
        insert(tx, id, object, first, version, version.bytes, Optional.empty());
        return id;
    }

    /** Adds versions to a pack, and cancels its compaction once all entries are live. */
    static void grow(Transaction tx, Stored pack, Share more, long entries, long filled) {
        boolean whole = pack.versions() + more.versions == entries;
        if (whole && pack.worn != null) {
            GarbageTable.forget(tx, pack.worn);
        }
        Share live = pack.live.plus(more);
        new Stored(pack.id, pack.object, live, Math.max(filled, live.bytes), pack.notes, whole ? null : pack.worn)
                .store(tx);
    }

    static Optional<Stored> find(Database file, RemoteObject object) {
        return file.one(SELECT + "WHERE substr(p.object, -16)=substr(?1, -16) AND p.object=?1", row -> read(row, 1),
                IntentCodec.encode(object));
    }

    static Optional<Stored> find(Database file, long id) {
        return file.one(SELECT + "WHERE p.id=?", row -> read(row, 1), id);
    }

    static Stored get(Database file, long id) {
        return find(file, id).orElseThrow(() -> new DamagedRowException(
                file.file() + " is damaged: it does not say which remote object holds the bytes of an object"));
    }

    /** Updates a pack's location after one of its mirrors has moved. */
    static void rename(Transaction tx, Stored pack, RemoteObject object, Evidence first) {
        new Stored(pack.id, object, pack.live, pack.filled, pack.notes, pack.worn).store(tx);
        ProofTable.insert(tx, pack.id, first);
        if (pack.worn != null) {
            GarbageTable.rename(tx, pack.worn, object);
        }
    }

    /** Lists packs after an ID, in ID order. */
    static List<Stored> behind(Database file, long id, int limit) {
        return file.all(SELECT + "WHERE p.id>? ORDER BY p.id LIMIT ?", row -> read(row, 1), id, limit);
    }

    /** Replaces the references of some versions by that of a garbage note. */
    static RemoteObject leave(Transaction tx, long id, Share leaving) {
        return leave(tx, id, leaving, 1);
    }

    static RemoteObject leave(Transaction tx, long id, Share leaving, int notes) {
        Stored pack = get(tx.file(), id);
        pack.with(pack.live.minus(leaving), pack.notes + notes).store(tx);
        return pack.object;
    }

    /** Merges the references of versions that have moved to another target into that of one garbage note. */
    static RemoteObject join(Transaction tx, long id, long versions) {
        Stored pack = get(tx.file(), id);
        pack.with(pack.live, pack.notes - versions + 1).store(tx);
        return pack.object;
    }

    /** Turns a garbage note's reference back into a live version's. */
    static void comeBack(Transaction tx, long id, Share version) {
        Stored pack = get(tx.file(), id);
        revive(tx, pack.with(pack.live.plus(version), pack.notes - 1));
    }

    /** Counts a version that points to the pack again, while its note stays. */
    static void addShare(Transaction tx, long id, Share version) {
        Stored pack = get(tx.file(), id);
        revive(tx, pack.with(pack.live.plus(version), pack.notes));
    }

    /**
     * Stores a pack that has gained a version. A compaction that lapsed while it had no live versions becomes due
     * again.
     */
    private static void revive(Transaction tx, Stored pack) {
        boolean isOverdue = pack.worn != null && !GarbageTable.isThere(tx.file(), pack.worn);
        (isOverdue ? pack.wornBy(GarbageTable.noteDead(tx, pack.object, tx.instant())) : pack).store(tx);
    }

    /** Drops a garbage note's reference. If other references remain, the pack is compacted by {@code due}. */
    static void settle(Transaction tx, long id, Optional<Instant> due) {
        Stored pack = get(tx.file(), id);
        // Schedule compaction even without live versions, since a move to another target may be reverted.
        Long worn = pack.worn == null && pack.isShared() && due.isPresent()
                ? Long.valueOf(GarbageTable.noteDead(tx, pack.object, due.get()))
                : pack.worn;
        pack.with(pack.live, pack.notes - 1).wornBy(worn).store(tx);
    }

    /** Schedules another compaction if a version has returned to the pack since the last one began. */
    static void rewritten(Transaction tx, RemoteObject object) {
        find(tx.file(), object).filter(pack -> pack.versions() > 0).ifPresent(pack -> pack
                .wornBy(GarbageTable.noteDead(tx, object, tx.instant().plus(Duration.ofDays(1)))).store(tx));
    }

    /** Returns the pack's compaction state; see {@link Garbage#worn}. */
    static Optional<Garbage.Worn> worn(Database file, RemoteObject object) {
        return find(file, object).filter(pack -> pack.versions() > 0 && pack.notes == 0 && pack.filled > 0)
                .flatMap(pack -> Optional.ofNullable(pack.worn).flatMap(note -> GarbageTable.dead(file, note))
                        .map(note -> new Garbage.Worn(note, (double) pack.live.bytes / pack.filled,
                                ProofTable.find(file, pack.id).orElseThrow().first().at())));
    }
}
