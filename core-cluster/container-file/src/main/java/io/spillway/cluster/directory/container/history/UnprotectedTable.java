package io.spillway.cluster.directory.container.history;

import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.history.ProtectionQueue;
import io.spillway.cluster.api.history.ProtectionQueue.Standing;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.directory.ClockFault;
import io.spillway.cluster.directory.HistoryCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.schema.KeyRange;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.ProtectionRow;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.ExpiredTable;
import io.spillway.cluster.directory.container.version.NoncurrentTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionRow.Placement;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;
import io.spillway.cluster.directory.sqlite.RowWrite;

/** The queue of {@link ProtectionQueue}. A time of 0 marks a version that is older than any recovery point. */
public final class UnprotectedTable {
    /** One command queues this many keys in some tens of milliseconds. */
    private static final int SEED_BATCH_SIZE = 500;
    private static final RowWrite DELETE = RowWrite.delete("unprotected", "version");

    private UnprotectedTable() {}

    @SuppressWarnings("ArrayRecordComponent") // never compared, and the arrays never leave this package
    public record Entry(byte[] version, byte[] key, long size, long time) {
        static Entry read(Row row) throws SQLException {
            row.startChecksum();
            var entry = new Entry(row.bytes(1), row.bytes(2), row.number(3), row.number(4));
            row.number(5);
            row.verifyChecksum("unprotected", 6);
            return entry;
        }

        public void store(Transaction tx, String verb, Standing standing) {
            tx.file().updateChecked(verb + " INTO unprotected VALUES (?,?,?,?,?,?)", version, key, size, time,
                    standing.ordinal());
            if (time == 0 && standing == Standing.WAITING) {
                ProtectionRow.withdrawPoint(tx);
            }
        }

        public Optional<VersionRow> findVersionRow(Database file) {
            return VersionTable.findRowAnywhere(file, Ids.toObjectKey(key), Ids.toVersionId(version));
        }
    }

    /** Queues a version whose bytes are on the volumes alone, unless it is queued. */
    static void add(Transaction tx, VersionRow row, long time) {
        if (row.value().placement() == Placement.LOCAL) {
            addLocal(tx, row, time);
        }
    }

    /** Queues a version regardless of its row's placement, as when it has just lost its remote location. */
    public static void addLocal(Transaction tx, VersionRow row, long time) {
        if (ProtectionRow.of(tx).target() != null && tx.header().state == Header.State.OPEN && row.size() > 0) {
            new Entry(row.rawId(), row.keyBytes(), row.size(), time).store(tx, "INSERT OR IGNORE", Standing.WAITING);
        }
    }

    public static void remove(Transaction tx, byte[] version) {
        if (ProtectionRow.of(tx).target() != null) {
            tx.file().write(DELETE, version);
        }
    }

    static void correctTimes(Transaction tx, ClockFault fault) {
        List<Entry> page = listAfter(tx.file(), Standing.WAITING, fault.wrongFrom(), new byte[0], SEED_BATCH_SIZE);
        while (!page.isEmpty()) {
            // No entry moves forward in time, so none is visited twice.
            page.forEach(entry -> new Entry(entry.version, entry.key, entry.size,
                    Math.min(entry.time, fault.correctTime(entry.time))).store(tx, "REPLACE", Standing.WAITING));
            page = listAfter(tx.file(), Standing.WAITING, page.getLast().time, page.getLast().version, SEED_BATCH_SIZE);
        }
    }

    public static void clear(Transaction tx) {
        tx.file().update("DELETE FROM unprotected");
    }

    /**
     * Queues the next page of existing versions. It scans by key, because a replaced version changes its table but not
     * its key. A rename queues its own version.
     */
    public static Outcome enqueueExistingVersions(Transaction tx) {
        ProtectionRow protection = ProtectionRow.of(tx);
        byte[] from = protection.seed();
        if (from != null) {
            List<byte[]> keys = VersionTable.listDistinctKeys(tx.file(), List.of("version", "former", "expired"), from,
                    KeyRange.afterAllKeys(),
                    SEED_BATCH_SIZE);
            byte[] end = keys.size() < SEED_BATCH_SIZE ? KeyRange.afterAllKeys() : Ids.successor(keys.getLast());
            Stream.of(VersionTable.listRows(tx.file(), from, end, Integer.MAX_VALUE),
                    NoncurrentTable.listKeyRange(tx.file(), from, end, Integer.MAX_VALUE),
                    ExpiredTable.listKeyRange(tx.file(), from, end))
                    .flatMap(List::stream).forEach(row -> add(tx, row, 0));
            protection.withSeedPosition(keys.size() < SEED_BATCH_SIZE ? null : end).store(tx);
        }
        return new Outcome.Done();
    }

    public static Outcome markUnprotected(Transaction tx, HistoryCommand.MarkUnprotected command) {
        for (VersionId version : command.versions()) {
            tx.file().queryFirst("SELECT * FROM unprotected WHERE version=?", Entry::read, Ids.toBytes(version))
                    .map(entry -> command.standing() == Standing.WAITING
                            ? new Entry(entry.version, entry.key, entry.size, 0)
                            : entry)
                    .ifPresent(entry -> entry.store(tx, "REPLACE", command.standing()));
        }
        return new Outcome.Done();
    }

    public static Optional<Long> oldestWaitingTime(Database file) {
        return file.queryFirst("SELECT time FROM unprotected WHERE standing=0 ORDER BY time LIMIT 1",
                row -> row.number(1));
    }

    public static List<Entry> listAfter(Database file, Standing standing, long from, byte[] after, int limit) {
        return file.queryAll(
                "SELECT * FROM unprotected WHERE standing=? AND (time, version)>(?,?) ORDER BY time, version LIMIT ?",
                Entry::read, standing.ordinal(), from, after, limit);
    }

    public static History.Amount countAndSize(Database file, Standing standing) {
        return file.queryFirst("SELECT count(*), coalesce(sum(size),0) FROM unprotected WHERE standing=?",
                row -> new History.Amount(row.number(1), row.number(2)), standing.ordinal()).orElseThrow();
    }

    /** Queues all versions for protection copies again, since replicated versions were never queued. */
    public static void restartCopies(Transaction tx) {
        ProtectionRow row = ProtectionRow.of(tx);
        if (row.exists()) {
            clear(tx);
            row.withRecoveryPoint(null, null).withSeedPosition(row.target() == null ? null : new byte[0]).store(tx);
        }
    }

    public static ProtectionQueue.Progress progress(Database file, ProtectionRow protection) {
        if (protection.target() == null) {
            return new ProtectionQueue.Progress(false, Optional.empty(), 0, Optional.empty());
        }
        Long point = protection.point();
        Long mark = protection.mark();
        Optional<Long> oldest = oldestWaitingTime(file);
        Optional<Instant> recoveryPoint = Optional.empty();
        if (point != null && oldest.filter(time -> time == 0).isEmpty()) {
            // If the backup lacked nothing, it still lacks nothing up to the next change.
            long complete = mark == null || HistoryTable.isTrimmedAfter(file, mark)
                    ? point
                    : HistoryTable.timeOfEventAfter(file, mark).map(time -> time - 1).orElse(Long.MAX_VALUE);
            long safe = Math.min(complete, oldest.map(time -> time - 1).orElse(Long.MAX_VALUE));
            recoveryPoint = Optional.of(safe == Long.MAX_VALUE ? Instant.MAX : Instant.ofEpochMilli(safe));
        }
        return new ProtectionQueue.Progress(protection.seed() != null, oldest.map(Instant::ofEpochMilli),
                HistoryTable.lastSequence(file),
                recoveryPoint);
    }
}
