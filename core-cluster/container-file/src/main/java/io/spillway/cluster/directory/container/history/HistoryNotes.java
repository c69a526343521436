package io.spillway.cluster.directory.container.history;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;

/**
 * One kind of row in the table {@code history_note}, which holds what the history knows besides its events.
 */
public record HistoryNotes<T>(String kind, Class<T> type) {

    public Optional<T> find(Database file, long id) {
        return select(file, "id=?", id).stream().findFirst();
    }

    /** Returns the note with the highest ID up to the given one. */
    public Optional<T> findAtOrBefore(Database file, long id) {
        return select(file, "id<=? ORDER BY id DESC LIMIT 1", id).stream().findFirst();
    }

    List<T> all(Database file) {
        return select(file, "id>=? ORDER BY id", Long.MIN_VALUE);
    }

    public List<T> listAfter(Database file, long id, int limit) {
        return select(file, "id>? ORDER BY id LIMIT " + limit, id);
    }

    public long count(Database file) {
        return file.queryFirst("SELECT count(*) FROM history_note WHERE kind=?", row -> row.number(1), kind)
                .orElseThrow();
    }

    private List<T> select(Database file, String condition, long id) {
        return file.queryAll("SELECT * FROM history_note WHERE kind=? AND " + condition, this::read, kind, id);
    }

    private T read(Row row) throws SQLException {
        row.startChecksum();
        row.text(1);
        row.number(2);
        byte[] value = row.bytes(3);
        row.verifyChecksum("history_note", 4);
        return Cbor.decode(value, type);
    }

    public void put(Transaction tx, long id, T note) {
        tx.file().updateChecked("REPLACE INTO history_note VALUES (?,?,?,?)", kind, id, Cbor.encode(note, type));
    }

    public void remove(Transaction tx, long id) {
        tx.file().update("DELETE FROM history_note WHERE kind=? AND id=?", kind, id);
    }

    public void removeFrom(Transaction tx, long id) {
        tx.file().update("DELETE FROM history_note WHERE kind=? AND id>=?", kind, id);
    }

    /** Removes the notes up to an ID, except the last {@code kept} of them. */
    public void trim(Transaction tx, long id, int kept) {
        tx.file().update("""
                DELETE FROM history_note WHERE kind=?1 AND id<=(
                  SELECT id FROM history_note WHERE kind=?1 AND id<=?2 ORDER BY id DESC LIMIT 1 OFFSET ?3)""",
                kind, id, kept);
    }
}
