package io.spillway.cluster.directory.container.history;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.container.history.HistoryTable.Kind;
import io.spillway.cluster.directory.container.transaction.ProtectionRow;
import io.spillway.cluster.directory.container.transaction.ReplayRule;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.RenameTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.Database;
import org.jspecify.annotations.Nullable;

/** Logs each key's changes as events of the {@link HistoryTable}, and trims those that are no longer needed. */
public final class HistoryLog {
    /**
     * The origin of a rollback's changes. They are logged even while history is off, so that the rollback can be
     * undone.
     */
    public static final Origin ROLLBACK = new Origin(History.ROLLBACK, Origin.Way.RULE);

    /** This exceeds the number of events that a second of writes adds. */
    private static final long TRIM_BATCH_SIZE = 20_000;
    /**
     * Wave detection compares with the preceding days, so activity is retained this long even if the history is
     * shorter.
     */
    private static final long MIN_ACTIVITY_RETENTION = Duration.ofDays(8).toMillis();

    private HistoryLog() {}

    private static boolean isRollback(Transaction tx) {
        return tx.origin().by().equals(ROLLBACK.by()) && tx.origin().way() != Origin.Way.DIRECT;
    }

    static boolean isEnabled(Transaction tx) {
        return ProtectionRow.isLoggingHistory(tx) || isRollback(tx);
    }

    /** Logs a change of a version, and counts it for wave detection. */
    public static void logChange(Transaction tx, Change.Kind kind, VersionRow row, boolean replaces) {
        if (!isEnabled(tx)) {
            return;
        }
        switch (kind) {
            case PUT -> {
                append(tx, row, Kind.ADDED, null);
                // A rename or a rollback may bring an old version behind the seed's position.
                boolean mayBeOld = ProtectionRow.of(tx).seed() != null && tx.origin().way() != Origin.Way.DIRECT
                        && tx.origin().way() != Origin.Way.FORM;
                UnprotectedTable.add(tx, row, mayBeOld ? 0 : tx.commitTime());
                recordActivity(tx, replaces ? 1 : 0, 0);
            }
            case MARKER -> {
                append(tx, row, Kind.ADDED, null);
                recordActivity(tx, 0, replaces ? 1 : 0);
            }
            case DELETE -> {
                append(tx, row, Kind.REMOVED, null);
                // A rename counts as an overwrite, because ransomware also renames files.
                boolean renames = tx.origin().way() == Origin.Way.COPY;
                recordActivity(tx, renames ? 1 : 0, renames || row.isMarker() ? 0 : 1);
            }
            case ATTRIBUTES -> recordActivity(tx, 1, 0);
            // No rollback undoes these, but the recovery point has to know of them.
            case ACL, LOCK -> append(tx, row, Kind.EDITED, null);
            default -> {
                // Edits are logged before they are made, and moves change no content.
            }
        }
    }

    /** Logs the removal of an overwritten version, which has no change of its own. */
    public static void logOverwrite(Transaction tx, VersionRow row) {
        if (isEnabled(tx)) {
            append(tx, row, Kind.REMOVED, null);
        }
    }

    public static void beforeEdit(Transaction tx, VersionRow row) {
        if (isEnabled(tx)) {
            append(tx, row, Kind.EDITED, Cbor.encode(HistoryTable.Editable.of(tx.file(), row)));
        }
    }

    private static void append(Transaction tx, VersionRow row, Kind kind, byte @Nullable [] before) {
        long seq = HistoryTable.lastSequence(tx.file()) + 1;
        long ofRollback = tx.replays(ReplayRule.PLAIN_HISTORY) ? 0 : -tx.nextStamp();
        new HistoryTable.Event(seq, HistoryClock.timeOfNextEvent(tx, seq), row.keyBytes(), row.rawId(), kind,
                isRollback(tx) ? ofRollback : tx.nextStamp(), before).store(tx);
    }

    private static void recordActivity(Transaction tx, int overwrites, int deletes) {
        if (overwrites + deletes > 0 && tx.origin().way() != Origin.Way.RULE && !isRollback(tx)) {
            HistoryActivity.recordChanges(tx, overwrites, deletes);
        }
    }

    /**
     * Encrypting an object gives it another id, but is no change of its content, and its plaintext must not be kept.
     */
    public static Outcome rewriteVersion(Transaction tx, VersionRow old, VersionId next, Supplier<Outcome> commit) {
        ProtectionRow protection = ProtectionRow.of(tx);
        if (!protection.exists()) {
            return commit.get();
        }
        List<byte[]> keys = keysOf(tx, old);
        UnprotectedTable.remove(tx, old.rawId());
        tx.header().protection = ProtectionRow.NONE;
        Outcome outcome;
        try {
            outcome = commit.get();
        } finally {
            tx.header().protection = protection;
        }
        HistoryTable.replaceVersion(tx, keys, old, next);
        VersionTable.findRow(tx.file(), old.key(), next).ifPresent(row -> UnprotectedTable.add(tx, row, 0));
        return outcome;
    }

    /** Returns the present key of a version, and the key that it was written with. */
    public static List<byte[]> keysOf(Transaction tx, VersionRow row) {
        return List.of(row.keyBytes(),
                RenameTable.find(tx.file(), row.version()).map(keys -> keys.origin().utf8()).orElse(row.keyBytes()));
    }

    /**
     * Removes events that are older than the history, unless a batch or the recovery point needs them. Returns how
     * many.
     */
    public static long trim(Transaction tx) {
        ProtectionRow protection = ProtectionRow.of(tx);
        if (!protection.exists()) {
            return 0;
        }
        Database file = tx.file();
        long keep = protection.retentionAt(tx.safeTime());
        long over = tx.safeTime() - (keep > 0 ? keep : Expiry.UNDELETE_PERIOD.toMillis());
        long needed = Math.min(HistoryBatches.oldestOpenTime(file).orElse(over),
                UnprotectedTable.oldestWaitingTime(file)
                        .map(time -> Math.max(time, over - HistoryBatches.MAX_DELAY)).orElse(over));
        long before = Math.max(Math.min(over, needed), keep > 0 ? protection.since() : 0);
        long first = HistoryTable.firstSequence(file);
        // The last event stays, so that no number is given twice.
        long bound = Math.min(first + TRIM_BATCH_SIZE, HistoryTable.lastSequence(file));
        long end = file
                .queryFirst("SELECT seq FROM history WHERE seq<? AND time>=? ORDER BY seq LIMIT 1",
                        row -> row.number(1),
                        bound, before)
                .orElse(bound);
        if (end > first) {
            protection.withStart(file.queryFirst("SELECT max(time) FROM history WHERE seq<?", row -> row.number(1), end)
                    .orElseThrow()).store(tx);
            file.update("DELETE FROM history WHERE seq<?", end);
            HistoryActivity.deleteBefore(tx, Math.min(over, tx.safeTime() - MIN_ACTIVITY_RETENTION));
            HistoryClock.trimLagNotes(tx, end);
        }
        return end - first;
    }
}
