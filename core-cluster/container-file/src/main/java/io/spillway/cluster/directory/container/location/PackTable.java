package io.spillway.cluster.directory.container.location;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.transition.Garbage;
import io.spillway.cluster.api.transition.TierTotals.Packs;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.DamagedRowException;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;
import org.jspecify.annotations.Nullable;

/**
 * The reference counts of remote objects. Many versions may share one, so it can be deleted only when no version or
 * garbage note references it.
 */
public final class PackTable {
    static final String COLUMNS = "p.id, p.object, p.versions, p.live, p.filled, p.notes, p.worn, p.crc";
    private static final String SELECT_SQL = "SELECT " + COLUMNS + " FROM pack p ";

    private PackTable() {}

    /** A number of versions, and the bytes that they occupy in a pack. */
    public record Share(long versions, long bytes) {
        public static final Share NONE = new Share(0, 0);

        /** Returns the share of one version. */
        public static Share of(List<PackEntry> places) {
            return new Share(1, PackEntry.bytes(places));
        }

        public Share plus(Share other) {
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
     * @param compactionNote the garbage note that schedules compaction; null without dead bytes
     */
    public record PackRow(long id, RemoteObject object, Share live, long filled, long notes,
            @Nullable Long compactionNote) {
        public long versions() {
            return live.versions;
        }

        /** Returns whether the pack has more than one reference. */
        boolean isShared() {
            return versions() + notes > 1;
        }

        private PackRow withReferences(Share alive, long keeping) {
            return new PackRow(id, object, alive, Math.max(filled, alive.bytes), keeping, compactionNote);
        }

        private PackRow withCompactionNote(@Nullable Long note) {
            return new PackRow(id, object, live, filled, notes, note);
        }

        private void store(Transaction tx) {
            boolean unused = versions() == 0 && notes == 0;
            find(tx.file(), id).ifPresent(before -> addToTotals(tx.file(), before, -1));
            if (!unused) {
                addToTotals(tx.file(), this, 1);
            }
            if (unused) {
                tx.file().update("DELETE FROM pack WHERE id=?", id);
                VerificationTable.delete(tx, id);
                if (compactionNote != null) {
                    GarbageTable.deleteNote(tx, compactionNote);
                }
            } else {
                tx.file().updateChecked("REPLACE INTO pack VALUES (?,?,?,?,?,?,?,?)", id,
                        RemoteObjectCodec.encode(object),
                        versions(), live.bytes, filled, notes, compactionNote);
            }
        }
    }

    /** Reads the row whose columns begin at this one. */
    static PackRow read(Row row, int first) throws SQLException {
        row.startChecksum();
        long id = row.number(first);
        byte[] object = row.bytes(first + 1);
        Share live = new Share(row.number(first + 2), row.number(first + 3));
        long filled = row.number(first + 4);
        long notes = row.number(first + 5);
        Long compactionNote = row.numberOrNull(first + 6);
        row.verifyChecksum("pack", first + 7);
        return new PackRow(id, RemoteObjectCodec.decode(object), live, filled, notes, compactionNote);
    }

    public static long nextId(Database file) {
        return file.queryFirst("SELECT coalesce(max(id),0)+1 FROM pack", row -> row.number(1)).orElseThrow();
    }

    /**
     * Inserts a pack.
     *
     * @param first the evidence of its first verification
     * @param filled the bytes of all entries, including those never referenced
     * @param dead when to compact it, if it already has dead bytes
     */
    public static void insert(Transaction tx, long id, RemoteObject object, Evidence first, Share live, long filled,
            Optional<Instant> dead) {
        Long compactionNote = dead.isPresent()
                ? Long.valueOf(GarbageTable.noteDeadBytes(tx, object, dead.get()))
                : null;
        new PackRow(id, object, live, Math.max(filled, live.bytes), 0, compactionNote).store(tx);
        VerificationTable.insert(tx, id, first);
    }

    public static boolean hasPacks(Database file) {
        return file.queryFirst("SELECT 1 FROM pack LIMIT 1", _ -> true).orElse(false);
    }

    /**
     * Adds a version's reference to a remote object of another site. An existing row is reused, or the object could be
     * deleted while other versions need it.
     */
    public static long addReference(Transaction tx, RemoteObject object, Evidence first, Share version) {
        Optional<PackRow> known = find(tx.file(), object);
        if (known.isPresent()) {
            PackRow pack = known.get();
            storeAndRescheduleCompaction(tx, pack.withReferences(pack.live.plus(version), pack.notes));
            return pack.id;
        }
        long id = nextId(tx.file());
        insert(tx, id, object, first, version, version.bytes, Optional.empty());
        return id;
    }

    /** Adds versions to a pack, and cancels its compaction once all entries are live. */
    static void addVersions(Transaction tx, PackRow pack, Share more, long entries, long filled) {
        boolean whole = pack.versions() + more.versions == entries;
        if (whole && pack.compactionNote != null) {
            GarbageTable.deleteNote(tx, pack.compactionNote);
        }
        Share live = pack.live.plus(more);
        new PackRow(pack.id, pack.object, live, Math.max(filled, live.bytes), pack.notes, whole
                ? null
                : pack.compactionNote)
                .store(tx);
    }

    static Optional<PackRow> find(Database file, RemoteObject object) {
        return file.queryFirst(SELECT_SQL + "WHERE substr(p.object, -16)=substr(?1, -16) AND p.object=?1",
                row -> read(row, 1),
                RemoteObjectCodec.encode(object));
    }

    public static Optional<PackRow> find(Database file, long id) {
        return file.queryFirst(SELECT_SQL + "WHERE p.id=?", row -> read(row, 1), id);
    }

    public static PackRow get(Database file, long id) {
        return find(file, id).orElseThrow(() -> new DamagedRowException(
                file.file() + " is damaged: it does not say which remote object holds the bytes of an object"));
    }

    /** Updates a pack's location after one of its mirrors has moved. */
    public static void updateLocation(Transaction tx, PackRow pack, RemoteObject object, Evidence first) {
        new PackRow(pack.id, object, pack.live, pack.filled, pack.notes, pack.compactionNote).store(tx);
        VerificationTable.insert(tx, pack.id, first);
        if (pack.compactionNote != null) {
            GarbageTable.updateLocation(tx, pack.compactionNote, object);
        }
    }

    /** Lists packs after an ID, in ID order. */
    public static List<PackRow> listAfter(Database file, long id, int limit) {
        return file.queryAll(SELECT_SQL + "WHERE p.id>? ORDER BY p.id LIMIT ?", row -> read(row, 1), id, limit);
    }

    /** Replaces the references of some versions by that of a garbage note. */
    public static RemoteObject retireShare(Transaction tx, long id, Share leaving) {
        return retireShare(tx, id, leaving, 1);
    }

    static RemoteObject retireShare(Transaction tx, long id, Share leaving, int notes) {
        PackRow pack = get(tx.file(), id);
        pack.withReferences(pack.live.minus(leaving), pack.notes + notes).store(tx);
        return pack.object;
    }

    /** Merges the references of versions that have moved to another target into that of one garbage note. */
    static RemoteObject mergeReferences(Transaction tx, long id, long versions) {
        PackRow pack = get(tx.file(), id);
        pack.withReferences(pack.live, pack.notes - versions + 1).store(tx);
        return pack.object;
    }

    /** Turns a garbage note's reference back into a live version's. */
    public static void restoreShare(Transaction tx, long id, Share version) {
        PackRow pack = get(tx.file(), id);
        storeAndRescheduleCompaction(tx, pack.withReferences(pack.live.plus(version), pack.notes - 1));
    }

    /** Counts a version that points to the pack again, while its note stays. */
    public static void addShare(Transaction tx, long id, Share version) {
        PackRow pack = get(tx.file(), id);
        storeAndRescheduleCompaction(tx, pack.withReferences(pack.live.plus(version), pack.notes));
    }

    /**
     * Stores a pack that has gained a version. A compaction that lapsed while it had no live versions becomes due
     * again.
     */
    private static void storeAndRescheduleCompaction(Transaction tx, PackRow pack) {
        boolean isOverdue = pack.compactionNote != null && !GarbageTable.exists(tx.file(), pack.compactionNote);
        (isOverdue ? pack.withCompactionNote(GarbageTable.noteDeadBytes(tx, pack.object, tx.instant())) : pack)
                .store(tx);
    }

    /** Drops a garbage note's reference. If other references remain, the pack is compacted by {@code due}. */
    public static void dropNoteReference(Transaction tx, long id, Optional<Instant> due) {
        PackRow pack = get(tx.file(), id);
        // Schedule compaction even without live versions, since a move to another target may be reverted.
        Long compactionNote = pack.compactionNote == null && pack.isShared() && due.isPresent()
                ? Long.valueOf(GarbageTable.noteDeadBytes(tx, pack.object, due.get()))
                : pack.compactionNote;
        pack.withReferences(pack.live, pack.notes - 1).withCompactionNote(compactionNote).store(tx);
    }

    /** Schedules another compaction if a version has returned to the pack since the last one began. */
    static void finishCompaction(Transaction tx, RemoteObject object) {
        find(tx.file(), object).filter(pack -> pack.versions() > 0).ifPresent(pack -> pack
                .withCompactionNote(GarbageTable.noteDeadBytes(tx, object, tx.instant().plus(Duration.ofDays(1))))
                .store(tx));
    }

    /** Returns the pack's compaction state; see {@link Garbage#packUtilisation}. */
    public static Optional<Garbage.Worn> findCompactionCandidate(Database file, RemoteObject object) {
        return find(file, object).filter(pack -> pack.versions() > 0 && pack.notes == 0 && pack.filled > 0)
                .flatMap(pack -> Optional.ofNullable(pack.compactionNote)
                        .flatMap(note -> GarbageTable.findDeadBytes(file, note))
                        .map(note -> new Garbage.Worn(note, (double) pack.live.bytes / pack.filled,
                                VerificationTable.find(file, pack.id).orElseThrow().first().at())));
    }

    /** @param sign 1 to add the pack to the bucket's totals, or -1 to subtract it */
    public static void addToTotals(Database file, PackRow pack, int sign) {
        Packs sums = Packs.of(pack.object(), pack.versions(), pack.filled() - pack.live().bytes());
        file.update("""
                INSERT INTO pack_total SELECT ?1, ?2, ?3, ?4
                  WHERE NOT EXISTS (SELECT 1 FROM fill WHERE name='totals' AND position<?5)
                  ON CONFLICT DO UPDATE SET versions=versions+?2, live=live+?3, dead=dead+?4""", sums.target(),
                sign * sums.versions(), sign * sums.liveBytes(), sign * sums.deadBytes(),
                Ids.toSortableBytes(pack.id()));
    }
}
