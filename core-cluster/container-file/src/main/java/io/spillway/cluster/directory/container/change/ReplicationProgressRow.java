package io.spillway.cluster.directory.container.change;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ChangeLog.Mark;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.directory.Section.LateSlot;
import io.spillway.cluster.directory.Section.Standing;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.EpochTable;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Database;
import org.jspecify.annotations.Nullable;

/**
 * The replication progress of a site replica, and its slots that await data.
 *
 * @param highestStamp the highest stamp received; it may be ahead of the position, because slots are sent in their
 *     latest state
 * @param seeded the last slot of an initial sync in progress; otherwise null
 * @param complete the time, in milliseconds, up to which no change is missing
 */
public record ReplicationProgressRow(long highestStamp, boolean initialSyncDone, @Nullable Mark seeded, long late,
        long complete) {
    /** The state before anything has been replicated. */
    static final ReplicationProgressRow NEW = new ReplicationProgressRow(0, false, null, 0, 0);
    private static final String SELECT_LATE = "SELECT key, slot, reason, since, crc FROM late ";

    public static ReplicationProgressRow load(Database file) {
        return file.queryFirst("SELECT highest, whole, key, stamp, late, complete, crc FROM stream", row -> {
            row.startChecksum();
            long highestStamp = row.number(1);
            boolean initialSyncDone = row.number(2) == 1;
            byte[] key = row.bytesOrNull(3);
            long stamp = row.number(4);
            ReplicationProgressRow stream = new ReplicationProgressRow(highestStamp, initialSyncDone, key == null
                    ? null
                    : new Mark(Ids.toObjectKey(key), stamp),
                    row.number(5), row.number(6));
            row.verifyChecksum("stream", 7);
            return stream;
        }).orElse(NEW);
    }

    public void store(Transaction tx) {
        tx.file().updateChecked("REPLACE INTO stream VALUES (1,?,?,?,?,?,?,?)", highestStamp, initialSyncDone ? 1 : 0,
                seeded == null ? null : seeded.key().utf8(), seeded == null ? 0L : seeded.position(), late, complete);
    }

    public static Standing progress(Database file, Header header) {
        ReplicationProgressRow stream = load(file);
        return new Standing(EpochTable.allEpochs(file), header.lastChange, stream.initialSyncDone,
                Optional.ofNullable(stream.seeded), countLate(file), Instant.ofEpochMilli(stream.complete),
                DeferredSections.end(file));
    }

    public static void markLate(Transaction tx, ObjectKey key, VersionId slot, String reason) {
        long since = tx.file().queryFirst(SELECT_LATE + "WHERE key=? AND slot=?", row -> row.number(4), key.utf8(),
                Ids.toBytes(slot))
                .orElse(tx.now());
        tx.file().updateChecked("REPLACE INTO late VALUES (?,?,?,?,?)", key.utf8(), Ids.toBytes(slot), reason, since);
    }

    public static void clearLate(Transaction tx, ObjectKey key, VersionId slot) {
        tx.file().update("DELETE FROM late WHERE key=? AND slot=?", key.utf8(), Ids.toBytes(slot));
    }

    public static boolean isLate(Database file, ObjectKey key, VersionId slot) {
        return file.queryFirst("SELECT 1 FROM late WHERE key=? AND slot=?", _ -> true, key.utf8(), Ids.toBytes(slot))
                .orElse(false);
    }

    public static long countLate(Database file) {
        return file.queryFirst("SELECT count(*) FROM late", row -> row.number(1)).orElse(0L);
    }

    /** Lists the slots that await data, in key order, after the given one. */
    public static List<LateSlot> listLate(Database file, Optional<LateSlot> after, int limit) {
        return file.queryAll(SELECT_LATE + "WHERE (key, slot)>(?,?) ORDER BY key, slot LIMIT ?", row -> {
            row.startChecksum();
            LateSlot slot = new LateSlot(Ids.toObjectKey(row.bytes(1)), Ids.toVersionId(row.bytes(2)), row.text(3),
                    Instant.ofEpochMilli(row.number(4)));
            row.verifyChecksum("late", 5);
            return slot;
        }, after.map(last -> last.key().utf8()).orElse(new byte[0]),
                after.map(last -> Ids.toBytes(last.slot())).orElse(new byte[0]), limit);
    }
}
