package io.spillway.cluster.directory.container.location;

import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.RemoteObjects.Cause;
import io.spillway.cluster.api.transition.RemoteObjects.Doubt;
import io.spillway.cluster.api.transition.RemoteObjects.Grade;
import io.spillway.cluster.api.transition.RemoteObjects.Held;
import io.spillway.cluster.api.transition.RemoteObjects.Proof;
import io.spillway.cluster.api.transition.RemoteObjects.Unreadable;
import io.spillway.cluster.api.transition.RemoteObjects.Version;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.TieringCommand.NoteProofs;
import io.spillway.cluster.directory.container.Ids;
import io.spillway.cluster.directory.container.ReplayRule;
import io.spillway.cluster.directory.container.Transaction;
import io.spillway.cluster.directory.container.move.IntentTable;
import io.spillway.cluster.directory.container.version.NoncurrentTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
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
    /** This limit keeps each read transaction short. */
    private static final int VERSIONS_PER_READ = 2000;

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

    /**
     * Scans a page of versions after a key, and returns those that depend on a remote object that failed verification.
     */
    public static Unreadable listUnreadable(Database file, byte[] after) {
        if (listSuspect(file, 0, 1).isEmpty()) {
            return new Unreadable(List.of(), Optional.empty());
        }
        // The key at which this read ends; none on the last page.
        Optional<byte[]> end = file.queryFirst("""
                SELECT key FROM version WHERE key>?1 UNION ALL SELECT key FROM former WHERE key>?1
                ORDER BY key LIMIT 1 OFFSET ?2""", row -> row.bytes(1), after, VERSIONS_PER_READ - 1);
        List<Version> found = new ArrayList<>(listSuspect(file, VersionTable.COLUMNS + ", m.pack FROM version v",
                row -> {
                    VersionRow version = VersionRow.read(row);
                    return new InPack(version, row.number(10));
                }, after, end));
        found.addAll(listSuspect(file, NoncurrentTable.COLUMNS + ", m.pack FROM former v", row -> {
            VersionRow version = NoncurrentTable.read(row);
            return new InPack(version, row.number(12));
        }, after, end));
        found.sort(Comparator.comparing(Version::key));
        return new Unreadable(found, end.map(Ids::toObjectKey));
    }

    private static List<Version> listSuspect(Database file, String versions, Row.Reader<InPack> reader, byte[] after,
            Optional<byte[]> end) {
        return file.queryAll("SELECT " + versions + " CROSS JOIN metachunk m ON m.owner=v.version AND m.idx=0"
                + " CROSS JOIN proof f ON f.pack=m.pack WHERE v.key>?1 AND (?2 IS NULL OR v.key<=?2)"
                + " AND f.doubt IS NOT NULL ORDER BY v.key", reader, after, end.orElse(null)).stream()
                // A protection copy has no open intent. The caller checks whether the local data is intact.
                .filter(each -> each.version.value().placement() == VersionRow.Placement.REMOTE
                        || !IntentTable.hasOpen(file, each.version.version()))
                .map(each -> toDoubtfulVersion(file, each)).toList();
    }

    private record InPack(VersionRow version, long pack) {}

    private static Version toDoubtfulVersion(Database file, InPack each) {
        Held held = find(file, each.pack).orElseThrow();
        return new Version(each.version.key(), each.version.version(), each.version.size(), held.object().target(),
                held.proof().doubt().orElseThrow());
    }

    /** An audit stores its results late, so only a later full read may clear corruption that a client's read found. */
    private static boolean supersedes(Proof next, Proof stored) {
        return next.doubt().isPresent() || stored.doubt().filter(doubt -> doubt.cause() == RemoteObjects.Cause.ALTERED)
                .map(doubt -> next.grade() == RemoteObjects.Grade.WHOLE && !next.at().isBefore(doubt.since()))
                .orElse(true);
    }
}
