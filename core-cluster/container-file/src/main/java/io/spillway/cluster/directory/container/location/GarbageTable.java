package io.spillway.cluster.directory.container.location;

import java.io.ByteArrayOutputStream;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState.Attempt;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.TieringCommand.ExpectPack;
import io.spillway.cluster.directory.UpkeepCommand.DeferGarbage;
import io.spillway.cluster.directory.UpkeepCommand.ExpectCopies;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;
import io.spillway.cluster.directory.sqlite.RowWrite;
import org.jspecify.annotations.Nullable;

/**
 * Garbage notes, which record data that is or may become unreferenced. A note is written before the data could be
 * orphaned.
 */
public final class GarbageTable {
    /** A generous bound on how far a collector's clock may be ahead of log time. */
    private static final long MAX_CLOCK_SKEW_MILLIS = 60_000;
    private static final String SELECT_SQL = "SELECT id, due, ends, write, pack, position, note, crc FROM garbage ";

    private static final byte[] NO_WRITE = {};
    private static final RowWrite INSERT = RowWrite.insertInto("INSERT", "garbage", 8);

    private GarbageTable() {}

    /** Records chunk files as garbage. They are due immediately, but the collector waits for their readers. */
    public static void noteChunks(Transaction tx, List<ChunkReplica> replicas, byte[] write) {
        insert(tx, new GarbageNote.LocalChunks(allocateId(tx), tx.instant(), replicas), write, null);
    }

    /** Creates the garbage note of a batch of expired versions, and returns its ID. */
    public static long noteExpired(Transaction tx, long due) {
        long id = allocateId(tx);
        insert(tx, new GarbageNote.ExpiredVersions(id, Instant.ofEpochMilli(due)), null, null);
        return id;
    }

    /**
     * Groups small chunk files into shared garbage notes. The size limit means that a reader of one file delays the
     * collection of only a few megabytes.
     */
    public static final class ChunkBatch {
        private static final int MAX_WRITES = 64;
        private static final long MAX_BYTES = 4 << 20;

        private final List<ChunkReplica> replicas = new ArrayList<>();
        private final ByteArrayOutputStream writes = new ByteArrayOutputStream();
        private long bytes;

        public void add(Transaction tx, List<ChunkReplica> copies, byte[] write, long length) {
            if (bytes + length > MAX_BYTES || writes.size() == MAX_WRITES * write.length) {
                flush(tx);
            }
            replicas.addAll(copies);
            writes.writeBytes(write);
            bytes += length;
        }

        /** Writes the pending note. It must be called before the command ends. */
        public void flush(Transaction tx) {
            if (!replicas.isEmpty()) {
                noteChunks(tx, replicas, writes.toByteArray());
                replicas.clear();
                writes.reset();
                bytes = 0;
            }
        }
    }

    /** Records an unshared remote object as garbage, such as a backup or a mirror that has moved. */
    public static void noteUnsharedObject(Transaction tx, RemoteObject object, long due) {
        insert(tx, new GarbageNote.RemoteBytes(allocateId(tx), Instant.ofEpochMilli(due), object, Optional.empty(),
                Optional.empty()), null, null);
    }

    /** Schedules the reclamation of a pack's dead bytes, and returns the note's ID. */
    static long noteDeadBytes(Transaction tx, RemoteObject pack, Instant due) {
        long id = allocateId(tx);
        insert(tx, new GarbageNote.DeadBytes(id, due, pack, Optional.empty()), null, null);
        return id;
    }

    /** Records a remote key as garbage before its upload, until a commit cancels the note. Returns the note's ID. */
    public static long noteUncommitted(Transaction tx, ExpectPack command) {
        long id = allocateId(tx);
        insert(tx, new GarbageNote.RemoteAttempt(id, command.due(), command.target(), command.fingerprint(),
                command.attempt().bucket(), command.attempt().remoteKey(), Optional.empty(), Optional.empty(),
                Optional.empty(), Optional.empty()), null, null);
        return id;
    }

    /**
     * Records a repair's new replicas as garbage until it commits. The note names no write, so that no write's
     * reference count changes.
     */
    public static long noteUncommitted(Transaction tx, ExpectCopies command) {
        long id = allocateId(tx);
        insert(tx, new GarbageNote.LocalChunks(id, command.due(), command.copies()), NO_WRITE, null);
        return id;
    }

    /** Records as garbage the replicas that a repair replaced, whose volume may return, or wrote without using. */
    public static void noteUnused(Transaction tx, List<ChunkReplica> copies) {
        insert(tx, new GarbageNote.LocalChunks(allocateId(tx), tx.instant(), copies), NO_WRITE, null);
    }

    /** Finds the note of an uploaded pack if it is not yet due. After that, the collector may have deleted the pack. */
    public static Optional<GarbageNote> findUncommittedPack(Transaction tx, long id, String remoteKey) {
        return find(tx.file(), id).map(stored -> Cbor.decode(stored.note, GarbageNote.class))
                .filter(note -> note instanceof GarbageNote.RemoteAttempt attempt
                        && attempt.remoteKey().equals(remoteKey) && attempt.due().isAfter(tx.instant())
                        // The collector has not processed the note.
                        && attempt.absentSince().isEmpty() && attempt.refusal().isEmpty());
    }

    /** Nothing ever referred to what an attempt left, so it is due at once; the collector waits for late arrivals. */
    public static void noteAttempt(Transaction tx, Movement.Tier tier, Attempt attempt, String mark,
            Optional<String> uploadId) {
        insert(tx, new GarbageNote.RemoteAttempt(allocateId(tx), tx.instant(), tier.target(), tier.fingerprint(),
                attempt.bucket(), attempt.remoteKey(), Optional.of(mark), uploadId, Optional.empty(), Optional.empty()),
                null, null);
    }

    public static long allocateId(Transaction tx) {
        tx.header().garbageNotes++;
        return ++tx.header().lastNote;
    }

    public static void insert(Transaction tx, GarbageNote note, byte @Nullable [] write, @Nullable Long pack) {
        long due = note.due().toEpochMilli();
        tx.file().writeChecked(INSERT, note.id(), due, due - tx.lag(), write,
                pack, tx.header().lastChange,
                Cbor.encode(note, GarbageNote.class));
    }

    /**
     * Updates a note to its remote object's current location. Returns whether it changed, in which case an earlier
     * reader of the note would delete at the wrong location.
     */
    static boolean updateLocation(Transaction tx, long id, RemoteObject object) {
        Optional<GarbageNote> renamed = find(tx.file(), id)
                .flatMap(stored -> switch (Cbor.decode(stored.note, GarbageNote.class)) {
                    case GarbageNote.RemoteBytes bytes when !bytes.remote().equals(object) ->
                        Optional.of(new GarbageNote.RemoteBytes(id, bytes.due(), object, bytes.refusal(),
                                bytes.wayBack(), bytes.moreWaysBack()));
                    case GarbageNote.DeadBytes dead when !dead.remote().equals(object) ->
                        Optional.of(new GarbageNote.DeadBytes(id, dead.due(), object, dead.refusal()));
                    case GarbageNote _ -> Optional.empty();
                });
        renamed.ifPresent(note -> updateNote(tx, note, stored -> stored.ends));
        return renamed.isPresent();
    }

    /** A note that was settled in the meantime stays settled. */
    public static Outcome deferGarbage(Transaction tx, DeferGarbage command) {
        updateNote(tx, command.note(), stored -> stored.ends);
        return new Outcome.Done();
    }

    /** Postpones a note to its new due time. */
    public static void postpone(Transaction tx, GarbageNote note) {
        updateNote(tx, note, _ -> note.due().toEpochMilli() - tx.lag());
    }

    /** Ends a note's grace period immediately. */
    public static void makeDue(Transaction tx, GarbageNote note) {
        updateNote(tx, note, _ -> tx.safeTime());
    }

    private static void updateNote(Transaction tx, GarbageNote note, ToLongFunction<GarbageRow> ends) {
        find(tx.file(), note.id()).ifPresent(stored -> tx.file().updateChecked(
                "UPDATE garbage SET due=?2, ends=?3, write=?4, pack=?5, position=?6, note=?7, crc=?8 WHERE id=?1",
                note.id(),
                note.due().toEpochMilli(), ends.applyAsLong(stored), stored.write, stored.pack,
                stored.position,
                Cbor.encode(note, GarbageNote.class)));
    }

    static Optional<GarbageRow> find(Database file, long id) {
        return file.queryFirst(SELECT_SQL + "WHERE id=?", GarbageTable::read, id);
    }

    /**
     * Lists the due notes of remote data, which have no write.
     *
     * @param beforeChange notes that were written at this change or later are left out
     * @param firstPack notes of packs with a lower ID are left out
     */
    public static List<GarbageNote> listDueRemote(Database file, long beforeChange, long firstPack, long now,
            long passed, Optional<GarbageNote> after, int limit) {
        return listDue(file,
                "AND write IS NULL AND position<" + beforeChange + " AND (pack IS NULL OR pack>=" + firstPack + ")",
                now,
                passed, after, limit);
    }

    /** Deletes a note without deleting the data that it names. */
    public static void deleteNote(Transaction tx, long note) {
        tx.header().garbageNotes -= tx.file().update("DELETE FROM garbage WHERE id=?", note);
    }

    static Optional<GarbageNote.DeadBytes> findDeadBytes(Database file, long note) {
        return find(file, note).map(stored -> (GarbageNote.DeadBytes) Cbor.decode(stored.note, GarbageNote.class));
    }

    public static boolean exists(Database file, long note) {
        return find(file, note).isPresent();
    }

    /** Returns the replicas that a repair has announced, or empty once any node's collector may delete them. */
    public static Optional<List<ChunkReplica>> uncommittedReplicas(Transaction tx, long note) {
        return find(tx.file(), note).filter(stored -> stored.ends - MAX_CLOCK_SKEW_MILLIS > tx.safeTime())
                .map(stored -> ((GarbageNote.LocalChunks) Cbor.decode(stored.note, GarbageNote.class)).replicas());
    }

    /** Returns the ID of the pack that a note references. */
    public static long packIdOf(Database file, GarbageNote note) {
        return find(file, note.id()).map(GarbageRow::pack)
                .orElseThrow(() -> new IllegalStateException("note " + note.id() + " keeps no share of a pack"));
    }

    public static List<GarbageNote> listDue(Database file, long now, long passed, Optional<GarbageNote> after,
            int limit) {
        return listDue(file, "", now, passed, after, limit);
    }

    private static List<GarbageNote> listDue(Database file, String which, long now, long passed,
            Optional<GarbageNote> after, int limit) {
        return decodeNotes(file.queryAll(
                SELECT_SQL + "WHERE due<=? AND ends<=? AND (due, id)>(?,?) " + which + " ORDER BY due, id LIMIT ?",
                GarbageTable::read, now, passed, after.map(note -> note.due().toEpochMilli()).orElse(Long.MIN_VALUE),
                after.map(GarbageNote::id).orElse(0L), limit));
    }

    /** Lists notes in ID order, whether due or not. */
    public static List<GarbageNote> listAfter(Database file, long after, int limit) {
        return decodeNotes(
                file.queryAll(SELECT_SQL + "WHERE id>? ORDER BY id LIMIT ?", GarbageTable::read, after, limit));
    }

    private static List<GarbageNote> decodeNotes(List<GarbageRow> rows) {
        return rows.stream().map(stored -> Cbor.decode(stored.note, GarbageNote.class)).toList();
    }

    private static GarbageRow read(Row row) throws SQLException {
        row.startChecksum();
        row.number(1);
        row.number(2);
        long ends = row.number(3);
        GarbageRow stored = new GarbageRow(ends, row.bytesOrNull(4), row.numberOrNull(5), row.number(6), row.bytes(7));
        row.verifyChecksum("garbage", 8);
        return stored;
    }

    /**
     * A row of the garbage table.
     *
     * @param ends the end of the grace period, in time that has certainly passed
     * @param write the concatenated IDs of the writes that own the chunk files
     * @param position the last change before the note was written
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared, and the arrays never leave this class
    record GarbageRow(long ends, byte @Nullable [] write, @Nullable Long pack, long position, byte[] note) {}

    public static Optional<Long> oldestDue(Database file) {
        return file.queryFirst("SELECT due FROM garbage ORDER BY due LIMIT 1", row -> row.number(1));
    }
}
