package io.spillway.cluster.directory.container.history;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.directory.ClockFault;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.container.location.AvailableVolumes;
import io.spillway.cluster.directory.container.location.GarbageTable;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.ProtectionRow;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.ExpiredTable;
import io.spillway.cluster.directory.container.version.ExpiryBatchTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionRow.RowTable;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;

/**
 * Versions that clients have overwritten or deleted. They are stored in {@link ExpiredTable}, in batches with one
 * garbage note each. Unlike batches expired by rules, they have no row in {@code expiry}, so the expiry brake and
 * undelete ignore them.
 */
public final class HistoryBatches {
    /** The longest that a batch outlives its retention while the writes that replaced it lack a protection copy. */
    static final long MAX_DELAY = Duration.ofDays(7).toMillis();
    /** One command deletes a batch of this size in some tens of milliseconds. */
    private static final int MAX_VERSIONS = 256;
    private static final long BATCH_WINDOW_MILLIS = Duration.ofMinutes(1).toMillis();
    private static final long RETRY_MILLIS = Duration.ofMinutes(10).toMillis();
    public static final int MAX_BATCHES_PER_PURGE = 500;
    /** The cut-off time of a replicated purge that is still in progress at this site. */
    private static final HistoryNotes<Long> PURGE_NOTES = new HistoryNotes<>("purging", Long.class);

    private HistoryBatches() {}

    /** The location of a batch's data, stored by ordinal in the column {@code released}. */
    private enum BatchLocation {
        LOCAL,
        RELEASED,
        /** The batch's volumes were missing at a restore, and its rows have yet to be released. */
        LEFT_BEHIND
    }

    private record Batch(long id, long opened, long last, long until, long versions, long bytes, BatchLocation place) {
        static Batch read(Row row) throws SQLException {
            row.startChecksum();
            var batch = new Batch(row.number(1), row.number(2), row.number(3), row.number(4), row.number(5),
                    row.number(6),
                    BatchLocation.values()[row.integer(7)]);
            row.verifyChecksum("history_batch", 8);
            return batch;
        }

        Batch withAddedVersions(long time, int rows, long size) {
            return new Batch(id, opened, Math.max(last, time), until, versions + rows, bytes + rows * size, place);
        }

        Batch withLocation(BatchLocation other) {
            return new Batch(id, opened, last, until, versions, bytes, other);
        }

        void store(Transaction tx) {
            tx.file().updateChecked("REPLACE INTO history_batch VALUES (?,?,?,?,?,?,?,?)", id, opened, last, until,
                    versions,
                    bytes, place.ordinal());
        }
    }

    private static Optional<Batch> find(Transaction tx, long id) {
        return ProtectionRow.of(tx).exists()
                ? tx.file().queryFirst("SELECT * FROM history_batch WHERE id=?", Batch::read, id)
                : Optional.empty();
    }

    /** Counts a version in the newest batch, or in a new one, and returns the ID of that batch. */
    public static long addVersion(Transaction tx, VersionRow version, long minRetentionMillis, long now) {
        long until = tx.now() + Math.max(minRetentionMillis, ProtectionRow.of(tx).retentionAt(tx.safeTime()));
        Batch batch = tx.file().queryFirst("SELECT * FROM history_batch ORDER BY id DESC LIMIT 1", Batch::read)
                .filter(open -> open.versions < MAX_VERSIONS && open.place == BatchLocation.LOCAL && open.until >= until
                        && open.until <= until + BATCH_WINDOW_MILLIS
                        && Math.abs(now - open.opened) <= BATCH_WINDOW_MILLIS)
                .orElseGet(() -> new Batch(GarbageTable.noteExpired(tx, until + BATCH_WINDOW_MILLIS), now, now,
                        until + BATCH_WINDOW_MILLIS,
                        0, 0, BatchLocation.LOCAL));
        batch.withAddedVersions(now, 1, version.size()).store(tx);
        return batch.id;
    }

    /** Subtracts a version that was restored from its batch's totals. */
    public static void subtractVersion(Transaction tx, long id, long size) {
        find(tx, id).ifPresent(batch -> batch.withAddedVersions(0, -1, size).store(tx));
    }

    /**
     * Returns whether a due batch is retained, because the history was lengthened or a restore would fall back to its
     * versions. A rule's batch joins the history if that is longer than the undelete period.
     */
    public static boolean retainIfNeeded(Transaction tx, long id) {
        ProtectionRow protection = ProtectionRow.of(tx);
        long keep = protection.retentionAt(tx.safeTime());
        Optional<Batch> found = find(tx, id).or(() -> keep > 0
                ? adoptRuleBatch(tx, id, protection.since())
                : Optional.empty());
        if (found.isEmpty()) {
            continuePurge(tx, 1);
            return false;
        }
        Batch batch = found.get();
        boolean isAwaited = UnprotectedTable.oldestWaitingTime(tx.file()).filter(time -> time > 0 && time <= batch.last)
                .isPresent();
        boolean isNeeded = isAwaited && tx.header().state == Header.State.OPEN && tx.safeTime() < batch.until
                + MAX_DELAY;
        long left = Math.max(batch.last + keep - tx.safeTime(), isNeeded ? RETRY_MILLIS : 0);
        if (left > 0) {
            batch.store(tx);
            GarbageTable.postpone(tx, new GarbageNote.ExpiredVersions(id, Instant.ofEpochMilli(tx.now() + left)));
            return true;
        }
        tx.file().update("DELETE FROM history_batch WHERE id=?", id);
        // Versions set aside by a rollback outlive a short history, so the rollback can still be undone for unchanged
        // keys.
        if (isAwaited
                || tx.file().queryFirst("SELECT 1 FROM history_batch WHERE id<? AND until>? LIMIT 1", _ -> true, id,
                        Math.max(batch.until, tx.now()) + RETRY_MILLIS).isEmpty()) {
            protection.withStart(batch.last).store(tx);
        }
        return false;
    }

    private static Optional<Batch> adoptRuleBatch(Transaction tx, long id, long since) {
        Optional<Batch> adopted = tx.file().queryFirst(
                """
                        SELECT e.time, e.until, count(v.size), coalesce(sum(v.size),0) FROM expiry e
                        LEFT JOIN expired v ON v.batch=e.id AND v.marked<>1 WHERE e.id=? AND e.time>? AND NOT (e.%s) \
                        GROUP BY e.id"""
                        .formatted(ExpiryBatchTable.IS_DIVERGENT),
                row -> new Batch(id, row.number(1), row.number(1), row.number(2), row.number(3), row.number(4),
                        BatchLocation.LOCAL),
                id, since);
        adopted.ifPresent(_ -> ExpiryBatchTable.deleteBatch(tx, id));
        return adopted;
    }

    /** Begins a purge that the primary site has made. The removal of each ended batch then ends another one. */
    public static void purgeReplica(Transaction tx, long before) {
        PURGE_NOTES.put(tx, 0, Math.max(before, PURGE_NOTES.find(tx.file(), 0).orElse(before)));
        continuePurge(tx, MAX_BATCHES_PER_PURGE);
    }

    private static void continuePurge(Transaction tx, int batches) {
        if (PURGE_NOTES.find(tx.file(), 0).filter(before -> expireBefore(tx, before, batches) < batches)
                .isPresent()) {
            PURGE_NOTES.removeFrom(tx, 0);
        }
    }

    /** Hands the batches up to a time to the collector, and returns their number. */
    public static int expireBefore(Transaction tx, long before, int limit) {
        ProtectionRow.of(tx).withStart(before).store(tx);
        List<Long> ended = tx.file().queryAll("SELECT id FROM history_batch WHERE last<=? ORDER BY id LIMIT ?",
                row -> row.number(1), before, limit);
        for (long id : ended) {
            tx.file().update("DELETE FROM history_batch WHERE id=?", id);
            GarbageTable.makeDue(tx, new GarbageNote.ExpiredVersions(id, tx.instant()));
        }
        return ended.size();
    }

    static void correctTimes(Transaction tx, ClockFault fault) {
        for (Batch batch : tx.file().queryAll("SELECT * FROM history_batch WHERE last>=?", Batch::read,
                fault.wrongFrom())) {
            new Batch(batch.id, fault.correctTime(batch.opened), fault.correctTime(batch.last), batch.until,
                    batch.versions,
                    batch.bytes, batch.place).store(tx);
        }
    }

    /** Whether a version went into the history before a time, and did not come there by a rule. */
    public static boolean wasSetAsideBefore(Database file, VersionRow version, long time) {
        return version.value().placement() == VersionRow.Placement.LOCAL
                && version.table() instanceof RowTable.Expired(long batch, var _)

                && file.queryFirst("SELECT 1 FROM history_batch WHERE id=? AND opened<?", _ -> true, batch, time)
                        .isPresent();
    }

    static Optional<Long> oldestOpenTime(Database file) {
        return file.queryFirst("SELECT opened FROM history_batch ORDER BY id LIMIT 1", row -> row.number(1));
    }

    /** Returns the ID of the oldest batch whose local data can be released. */
    public static Optional<Long> findUnreleasedBatch(Database file, Instant before) {
        return file.queryFirst("""
                SELECT id FROM history_batch b WHERE released<>1 AND last<? AND NOT EXISTS (SELECT 1 FROM expired v
                JOIN unprotected u ON u.version=v.version WHERE v.batch=b.id AND u.standing=0) ORDER BY id LIMIT 1""",
                row -> row.number(1), before.toEpochMilli());
    }

    public static Outcome markReleased(Transaction tx, long id) {
        find(tx, id).ifPresent(
                batch -> batch.withLocation(BatchLocation.RELEASED).store(tx));
        return new Outcome.Done();
    }

    /**
     * Marks the batches whose volumes are missing after a restore. This affects only totals, so only a batch's largest
     * version is checked.
     */
    public static void markMissingBatches(Transaction tx, AvailableVolumes volumes) {
        for (Batch batch : tx.file().queryAll("SELECT * FROM history_batch WHERE released=0", Batch::read)) {
            if (tx.file()
                    .queryFirst("SELECT version FROM expired WHERE batch=? ORDER BY size DESC LIMIT 1",
                            row -> row.bytes(1),
                            batch.id)
                    .stream().flatMap(version -> MetachunkTable.of(tx.file(), version).stream())
                    .anyMatch(metachunk -> volumes.isLostLocally(metachunk.location()))) {
                batch.withLocation(BatchLocation.LEFT_BEHIND).store(tx);
            }
        }
    }

    public static History.Amount sumWhere(Database file, String condition) {
        return file
                .queryFirst(
                        "SELECT coalesce(sum(versions),0), coalesce(sum(bytes),0) FROM history_batch WHERE "
                                + condition,
                        row -> new History.Amount(row.number(1), row.number(2)))
                .orElseThrow();
    }
}
