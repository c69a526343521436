package io.spillway.cluster.directory.container.version;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

import io.spillway.cluster.api.object.FileTimes;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.schema.KeyRange;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.RowWrite;

/**
 * The index of {@link FileTimes}: a row for each current version whose metadata names another time than the one it was
 * created with. It only narrows the search for candidates, each of which is then judged by its metadata. So a file
 * whose index is not filled yet gives the same results, by reading more.
 */
public final class FileTimeTable {
    /** The file time of version {@code v} in SQL; only where {@link #isComplete}. */
    public static final String FILE_TIME_SQL = "coalesce((SELECT time FROM file_time"
            + " WHERE version=v.version), v.created)";
    /** One command indexes this many versions, which blocks writers for a few milliseconds. */
    private static final int BACKFILL_BATCH_SIZE = 500;
    private static final RowWrite REPLACE = RowWrite.insertInto("REPLACE", "file_time", 3);

    private FileTimeTable() {}

    public static boolean isComplete(Database file) {
        return backfillPosition(file).isEmpty();
    }

    /** Returns the last indexed key, or empty if the backfill is complete. */
    private static Optional<byte[]> backfillPosition(Database file) {
        return file.queryFirst("SELECT position FROM fill WHERE name='file_time'",
                row -> Objects.requireNonNullElse(row.bytesOrNull(1), new byte[0]));
    }

    /** Indexes a current version that is new or has new metadata. */
    public static void insert(Transaction tx, VersionRow version, Map<String, String> metadata) {
        FileTimes.mtime(metadata).map(Instant::toEpochMilli).filter(time -> time != version.created())
                .ifPresent(time -> tx.file().write(REPLACE, version.rawId(),
                        version.keyBytes(), time));
    }

    /** Indexes a version that has become current, from its stored metadata. */
    public static void insert(Transaction tx, VersionRow version) {
        if (version.value().attributes() != 0) {
            insert(tx, version, AttributeTable.loadUserMetadata(tx.file(), version));
        }
    }

    public static void delete(Transaction tx, VersionRow version) {
        if (version.value().attributes() != 0) {
            tx.file().update("DELETE FROM file_time WHERE version=?", version.rawId());
        }
    }

    /** Indexes the next page of current versions. */
    public static Outcome backfill(Transaction tx) {
        backfillPosition(tx.file()).ifPresent(after -> {
            List<VersionRow> page = VersionTable.listRows(tx.file(), Ids.successor(after), KeyRange.afterAllKeys(),
                    BACKFILL_BATCH_SIZE);
            page.forEach(version -> insert(tx, version));
            if (page.size() < BACKFILL_BATCH_SIZE) {
                tx.file().update("DELETE FROM fill WHERE name='file_time'");
            } else {
                tx.file().update("UPDATE fill SET position=? WHERE name='file_time'", page.getLast().keyBytes());
            }
        });
        return new Outcome.Done();
    }

    public static void reindex(Transaction tx, VersionRow row, ObjectAttributes attributes) {
        if (row.isCurrent()) {
            delete(tx, row);
            insert(tx, row, attributes.metadata());
        }
    }
}
