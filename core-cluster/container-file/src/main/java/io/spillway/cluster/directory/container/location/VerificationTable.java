package io.spillway.cluster.directory.container.location;

import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.RemoteObjects.Cause;
import io.spillway.cluster.api.transition.RemoteObjects.Doubt;
import io.spillway.cluster.api.transition.RemoteObjects.Grade;
import io.spillway.cluster.api.transition.RemoteObjects.Held;
import io.spillway.cluster.api.transition.RemoteObjects.Proof;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.TieringCommand.NoteProofs;
import io.spillway.cluster.directory.container.transaction.ReplayRule;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;
import org.jspecify.annotations.Nullable;

/**
 * The first and latest verification of each remote object. It is separate from the pack table because object reads do
 * not need it.
 */
public final class VerificationTable {
    private static final String SELECT_SQL = "SELECT " + PackTable.COLUMNS
            + ", f.pack, f.kind, f.value, f.first, f.grade, f.at, f.doubt, f.since, f.crc"
            + " FROM pack p JOIN proof f ON f.pack=p.id ";
    /** The index of this table's first column in the joined query. */
    private static final int FIRST_COLUMN = 9;

    private static final List<Grade> GRADES = List.of(Grade.values());
    private static final List<Cause> CAUSES = List.of(Cause.values());

    private VerificationTable() {}

    /** Records the verification of a newly uploaded pack. */
    static void insert(Transaction tx, long pack, Evidence first) {
        store(tx, pack, first, new Proof(Grade.DIGEST, first.at(), Optional.empty()));
    }

    private static void store(Transaction tx, long pack, Evidence first, Proof proof) {
        Long doubt = proof.doubt().map(found -> (long) found.cause().ordinal()).orElse(null);
        Long since = proof.doubt().map(found -> found.since().toEpochMilli()).orElse(null);
        tx.file().updateChecked("REPLACE INTO proof VALUES (?,?,?,?,?,?,?,?,?)", pack, first.kind(), first.value(),
                first.at().toEpochMilli(), proof.grade().ordinal(), proof.at().toEpochMilli(), doubt, since);
    }

    static void delete(Transaction tx, long pack) {
        tx.file().update("DELETE FROM proof WHERE pack=?", pack);
    }

    private static Held read(Row row) throws SQLException {
        PackTable.PackRow pack = PackTable.read(row, 1);
        row.startChecksum();
        row.number(FIRST_COLUMN);
        Evidence first = new Evidence(row.text(FIRST_COLUMN + 1), row.text(FIRST_COLUMN + 2),
                Instant.ofEpochMilli(row.number(FIRST_COLUMN + 3)));
        Grade grade = GRADES.get(row.integer(FIRST_COLUMN + 4));
        Instant at = Instant.ofEpochMilli(row.number(FIRST_COLUMN + 5));
        Optional<Doubt> doubt = decodeDoubt(row.numberOrNull(FIRST_COLUMN + 6), row.numberOrNull(FIRST_COLUMN + 7));
        row.verifyChecksum("proof", FIRST_COLUMN + 8);
        return new Held(pack.id(), pack.object(), pack.versions(), pack.filled() - pack.live().bytes(), first,
                new Proof(grade, at, doubt));
    }

    private static Optional<Doubt> decodeDoubt(@Nullable Long cause, @Nullable Long since) {
        return cause == null || since == null
                ? Optional.empty()
                : Optional.of(new Doubt(CAUSES.get(cause.intValue()), Instant.ofEpochMilli(since)));
    }

    public static List<Held> listAfter(Database file, long id, int limit) {
        return file.queryAll(SELECT_SQL + "WHERE p.id>? ORDER BY p.id LIMIT ?", VerificationTable::read, id, limit);
    }

    public static List<Held> listSuspect(Database file, long id, int limit) {
        return file.queryAll(SELECT_SQL + "WHERE f.doubt IS NOT NULL AND f.pack>? ORDER BY f.pack LIMIT ?",
                VerificationTable::read, id,
                limit);
    }

    public static Optional<Held> find(Database file, long id) {
        return file.queryFirst(SELECT_SQL + "WHERE p.id=?", VerificationTable::read, id);
    }

    /** Finds the single remote object that holds a version. */
    public static Optional<Held> findByVersion(Database file, byte[] version) {
        return file.queryFirst(SELECT_SQL + "WHERE p.id=(SELECT pack FROM metachunk WHERE owner=? AND idx=0)",
                VerificationTable::read,
                version);
    }

    public static Outcome recordResults(Transaction tx, NoteProofs command) {
        command.notes().forEach(note -> find(tx.file(), note.id())
                .filter(held -> held.object().key().equals(note.key()))
                .filter(held -> tx.replays(ReplayRule.LAST_PROOF_WINS) || supersedes(note.proof(), held.proof()))
                .ifPresent(held -> store(tx, held.id(), held.first(), note.proof())));
        return new Outcome.Done();
    }

    /** An audit stores its results late, so only a later full read may clear corruption that a client's read found. */
    private static boolean supersedes(Proof next, Proof stored) {
        return next.doubt().isPresent() || stored.doubt().filter(doubt -> doubt.cause() == RemoteObjects.Cause.ALTERED)
                .map(doubt -> next.grade() == RemoteObjects.Grade.WHOLE && !next.at().isBefore(doubt.since()))
                .orElse(true);
    }
}
