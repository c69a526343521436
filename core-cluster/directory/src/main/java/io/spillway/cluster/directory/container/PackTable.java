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
 * Remote objects. Many versions may share one, so it is garbage only when neither a version points there nor a note of
 * garbage keeps it for one that did.
 */
final class PackTable {
    static final String COLUMNS = "p.id, p.object, p.versions, p.live, p.filled, p.notes, p.worn, p.crc";
    private static final String SELECT = "SELECT " + COLUMNS + " FROM pack p ";

    private PackTable() {}

    /** Some versions, and the bytes that they take in a pack. */
    record Share(long versions, long bytes) {
        static final Share NONE = new Share(0, 0);

        /** Of one version. */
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
     * A row.
     *
     * @param live the versions that point there
     * @param filled bytes of its entries, alive or dead, as far as they are known
     * @param notes of versions that did, and versions on their way to another target, which may come back
     * @param worn the note by which the others leave, so that dead bytes can go; null as long as there are none
     */
    record Stored(long id, RemoteObject object, Share live, long filled, long notes, @Nullable Long worn) {
        long versions() {
            return live.versions;
        }

        /** Whether a note that keeps it is not the last that needs it. */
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

    /** The id of the next one. */
    static long next(Database file) {
        return file.one("SELECT coalesce(max(id),0)+1 FROM pack", row -> row.number(1)).orElseThrow();
    }

    /**
     * Stores a new one.
     *
     * @param first what proved it
     * @param filled bytes of its entries, also of those that no version has ever pointed to
     * @param dead when the living bytes are to leave, if there are dead ones beside them already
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
     * Counts one more version that is read from an object of another site. That may be known here: then one row counts all that
     * need it, or somebody would remove it under the others.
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

    /** More versions point there. Once all its entries are in use, nothing in it is dead. */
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

    /** The same bytes are called otherwise from now on, since one of their copies is elsewhere. */
    static void rename(Transaction tx, Stored pack, RemoteObject object, Evidence first) {
        new Stored(pack.id, object, pack.live, pack.filled, pack.notes, pack.worn).store(tx);
        ProofTable.insert(tx, pack.id, first);
        if (pack.worn != null) {
            GarbageTable.rename(tx, pack.worn, object);
        }
    }

    /** By id, behind this one. */
    static List<Stored> behind(Database file, long id, int limit) {
        return file.all(SELECT + "WHERE p.id>? ORDER BY p.id LIMIT ?", row -> read(row, 1), id, limit);
    }

    /** Versions point there no more, and a note keeps their bytes for a while. */
    static RemoteObject leave(Transaction tx, long id, Share leaving) {
        return leave(tx, id, leaving, 1);
    }

    static RemoteObject leave(Transaction tx, long id, Share leaving, int notes) {
        Stored pack = get(tx.file(), id);
        pack.with(pack.live.minus(leaving), pack.notes + notes).store(tx);
        return pack.object;
    }

    /** So many versions that kept it, each for itself, leave it to one note. */
    static RemoteObject join(Transaction tx, long id, long versions) {
        Stored pack = get(tx.file(), id);
        pack.with(pack.live, pack.notes - versions + 1).store(tx);
        return pack.object;
    }

    /** The version of a note points there again. */
    static void comeBack(Transaction tx, long id, Share version) {
        Stored pack = get(tx.file(), id);
        revive(tx, pack.with(pack.live.plus(version), pack.notes - 1));
    }

    /** Counts a version that points to the pack again, while its note stays. */
    static void addShare(Transaction tx, long id, Share version) {
        Stored pack = get(tx.file(), id);
        revive(tx, pack.with(pack.live.plus(version), pack.notes));
    }

    /** Its dead bytes may have been due while nothing was alive beside them. Then they are due again now. */
    private static void revive(Transaction tx, Stored pack) {
        boolean isOverdue = pack.worn != null && !GarbageTable.isThere(tx.file(), pack.worn);
        (isOverdue ? pack.wornBy(GarbageTable.noteDead(tx, pack.object, tx.instant())) : pack).store(tx);
    }

    /** A note keeps it no more. If it stays for others, the dead bytes go when {@code due}, at the latest. */
    static void settle(Transaction tx, long id, Optional<Instant> due) {
        Stored pack = get(tx.file(), id);
        // Also while no version points there: one that is on its way elsewhere may come back.
        Long worn = pack.worn == null && pack.isShared() && due.isPresent()
                ? Long.valueOf(GarbageTable.noteDead(tx, pack.object, due.get()))
                : pack.worn;
        pack.with(pack.live, pack.notes - 1).wornBy(worn).store(tx);
    }

    /** The note of its dead bytes was settled. A version that has come back since the rewrite began still has to leave. */
    static void rewritten(Transaction tx, RemoteObject object) {
        find(tx.file(), object).filter(pack -> pack.versions() > 0).ifPresent(pack -> pack
                .wornBy(GarbageTable.noteDead(tx, object, tx.instant().plus(Duration.ofDays(1)))).store(tx));
    }

    /** As {@link Garbage#worn}. */
    static Optional<Garbage.Worn> worn(Database file, RemoteObject object) {
        return find(file, object).filter(pack -> pack.versions() > 0 && pack.notes == 0 && pack.filled > 0)
                .flatMap(pack -> Optional.ofNullable(pack.worn).flatMap(note -> GarbageTable.dead(file, note))
                        .map(note -> new Garbage.Worn(note, (double) pack.live.bytes / pack.filled,
                                ProofTable.find(file, pack.id).orElseThrow().first().at())));
    }
}
