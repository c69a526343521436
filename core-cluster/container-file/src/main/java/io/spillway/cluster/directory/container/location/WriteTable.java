package io.spillway.cluster.directory.container.location;

import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.directory.ContainerRows.WriteState;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectCommand.BeginWrite;
import io.spillway.cluster.directory.ObjectCommand.StageMetachunks;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;
import io.spillway.cluster.directory.sqlite.RowWrite;

/**
 * The state of each write. A committed write's row stays while a metachunk or garbage note references one of its chunk
 * files, so that the orphan sweep spares them. An inline write has no row.
 */
public final class WriteTable {
    private static final int STATE_OPEN = 0;
    private static final int STATE_COMMITTED = 1;
    private static final int STATE_ABANDONED = 2;
    /** Any delayed commit of an aborted write arrives long before this. */
    private static final Duration ABANDONED_RETENTION = Duration.ofDays(7);

    private static final String SELECT_SQL = "SELECT id, state, live, time, crc FROM write ";
    private static final RowWrite REPLACE = RowWrite.insertInto("REPLACE", "write", 5);
    private static final RowWrite DELETE = RowWrite.delete("write", "id");

    private WriteTable() {}

    public static void insert(Transaction tx, WriteId write, WriteState state, long live) {
        int code = switch (state) {
            case OPEN -> STATE_OPEN;
            case COMMITTED -> STATE_COMMITTED;
            case ABANDONED -> STATE_ABANDONED;
            case UNKNOWN -> throw new IllegalArgumentException("an unknown write has no row");
        };
        tx.file().updateChecked("INSERT INTO write VALUES (?,?,?,?,?)", Ids.toBytes(write), code, live, tx.now());
    }

    public static WriteState state(Database file, WriteId write) {
        return find(file, Ids.toBytes(write)).map(WriteRow::writeState).orElse(WriteState.UNKNOWN);
    }

    /** Returns the states of those writes that have a row. */
    public static Map<WriteId, WriteState> states(Database file, List<WriteId> writes) {
        Map<WriteId, WriteState> states = new HashMap<>();
        file.allIn(SELECT_SQL + "WHERE id IN", WriteTable::read, writes.stream().map(Ids::toBytes).toList())
                .forEach(stored -> states.put(new WriteId(stored.id), stored.writeState()));
        return states;
    }

    private record WriteRow(String id, int state, long live, long time) {
        WriteState writeState() {
            return switch (state) {
                case STATE_OPEN -> WriteState.OPEN;
                case STATE_COMMITTED -> WriteState.COMMITTED;
                default -> WriteState.ABANDONED;
            };
        }
    }

    private static Optional<WriteRow> find(Database file, byte[] write) {
        return file.queryFirst(SELECT_SQL + "WHERE id=?", WriteTable::read, write);
    }

    private static WriteRow read(Row row) throws SQLException {
        row.startChecksum();
        WriteRow stored = new WriteRow(Ids.toHex(row.bytes(1)), row.integer(2), row.number(3), row.number(4));
        row.verifyChecksum("write", 5);
        return stored;
    }

    /** Verifies that damage is not hiding a write's row, because the files of an unknown write are deleted. */
    public static void requireUnknown(Database file, byte[] write) {
        file.queryFirst(SELECT_SQL + "WHERE id<? ORDER BY id DESC LIMIT 1", WriteTable::read, write);
        file.queryFirst(SELECT_SQL + "WHERE id>? ORDER BY id LIMIT 1", WriteTable::read, write);
    }

    private static void store(Transaction tx, byte[] write, int state, long live, long time) {
        tx.file().writeChecked(REPLACE, write, state, live, time);
    }

    public static Outcome begin(Transaction tx, BeginWrite command) {
        tx.file().updateChecked("INSERT INTO write VALUES (?,?,?,?,?)", Ids.toBytes(command.write()), STATE_OPEN, 0,
                tx.now());
        return new Outcome.Done();
    }

    /** A metachunk staged again replaces the former, whose chunks nobody has read: they are garbage at once. */
    public static Outcome stageMetachunks(Transaction tx, StageMetachunks command) {
        Optional<Refusal> refusal = refuseUnless(tx, command.write(), WriteState.OPEN);
        if (refusal.isPresent()) {
            return new Outcome.Refused(refusal.get());
        }
        byte[] write = Ids.toBytes(command.write());
        for (Metachunk metachunk : command.metachunks()) {
            int former = MetachunkTable.dropOne(tx, write, metachunk.index());
            addReferences(tx, write, former);
            MetachunkTable.insert(tx, write, write, metachunk);
        }
        return new Outcome.Done();
    }

    /** Returns the refusal for committing a write that was already aborted or committed. */
    public static Optional<Refusal> refuseCommit(WriteState state) {
        return switch (state) {
            case UNKNOWN, OPEN -> Optional.empty();
            case COMMITTED -> Optional.of(new Refusal.WriteCommitted());
            case ABANDONED -> Optional.of(new Refusal.WriteAbandoned());
        };
    }

    private static Optional<Refusal> refuseUnless(Transaction tx, WriteId write, WriteState wanted) {
        WriteState state = state(tx.file(), write);
        if (state == wanted) {
            return Optional.empty();
        }
        return Optional.of(switch (state) {
            case ABANDONED -> new Refusal.WriteAbandoned();
            case COMMITTED -> new Refusal.WriteCommitted();
            case OPEN, UNKNOWN -> new Refusal.WriteMismatch("write " + write + " was not begun");
        });
    }

    /** Commits a write, and adds {@code metachunks} to its reference count. */
    public static void commit(Transaction tx, byte[] write, int metachunks) {
        if (metachunks == 0) {
            tx.file().update("DELETE FROM write WHERE id=? AND live=0", write);
            return;
        }
        store(tx, write, STATE_COMMITTED, referenceCount(tx, write) + metachunks, tx.now());
    }

    /** Commits a write that is known to have no row yet. */
    public static void commitNew(Transaction tx, byte[] write, int metachunks) {
        store(tx, write, STATE_COMMITTED, metachunks, tx.now());
    }

    private static long referenceCount(Transaction tx, byte[] write) {
        return find(tx.file(), write).map(WriteRow::live).orElse(0L);
    }

    /**
     * Aborts a write. Only an open write has staged metachunks to drop; those under any other write's ID belong to an
     * inline version with the same ID.
     */
    public static void abandon(Transaction tx, WriteId write) {
        byte[] id = Ids.toBytes(write);
        int staged = state(tx.file(), write) == WriteState.OPEN ? MetachunkTable.dropAll(tx, id) : 0;
        store(tx, id, STATE_ABANDONED, referenceCount(tx, id) + staged, tx.now());
    }

    /**
     * Aborts all open writes of a closing container. Their garbage notes keep the file until the chunks are deleted.
     */
    public static void abandonOpen(Transaction tx) {
        for (byte[] write : tx.file().queryAll("SELECT id FROM write WHERE state=? ORDER BY id", row -> row.bytes(1),
                STATE_OPEN)) {
            abandon(tx, new WriteId(Ids.toHex(write)));
        }
    }

    /**
     * Aborts all open writes without recording garbage. They may have been committed after this backup, and their
     * chunks may be an acknowledged object's only data.
     */
    public static void abortKeepingChunks(Transaction tx) {
        tx.file().queryAll("SELECT id FROM write WHERE state=? ORDER BY id", row -> row.bytes(1), STATE_OPEN)
                .forEach(write -> abortKeepingChunks(tx, write));
    }

    public static void abortKeepingChunks(Transaction tx, byte[] write) {
        MetachunkTable.delete(tx, write);
        find(tx.file(), write).ifPresent(stored -> store(tx, write, STATE_ABANDONED, stored.live, tx.now()));
    }

    public static void addReferences(Transaction tx, byte[] write, int chunks) {
        if (chunks > 0) {
            find(tx.file(), write)
                    .ifPresent(stored -> store(tx, write, stored.state, stored.live + chunks, stored.time));
        }
    }

    /** Counts one chunk of each write as gone for good. A committed write's row goes with its last chunk. */
    static void releaseReferences(Transaction tx, List<byte[]> writes) {
        Map<String, WriteRow> rows = new HashMap<>();
        tx.file().allIn(SELECT_SQL + "WHERE id IN", WriteTable::read, writes).forEach(row -> rows.put(row.id, row));
        for (byte[] write : writes) {
            WriteRow row = rows.remove(Ids.toHex(write));
            if (row != null) {
                tx.file().write(DELETE, write);
                if (row.live > 1 || row.state != STATE_COMMITTED) {
                    store(tx, write, row.state, row.live - 1, row.time);
                    rows.put(row.id, new WriteRow(row.id, row.state, row.live - 1, row.time));
                }
            }
        }
    }

    public static void pruneAbandoned(Transaction tx) {
        tx.file().update("DELETE FROM write WHERE state=2 AND time<?", tx.now() - ABANDONED_RETENTION.toMillis());
    }
}
