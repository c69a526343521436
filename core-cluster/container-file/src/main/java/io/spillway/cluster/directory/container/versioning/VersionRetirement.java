package io.spillway.cluster.directory.container.versioning;

import java.util.Iterator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.Consumer;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.SectionHistory;
import io.spillway.cluster.directory.container.history.HistoryBatches;
import io.spillway.cluster.directory.container.history.HistoryLog;
import io.spillway.cluster.directory.container.history.UnprotectedTable;
import io.spillway.cluster.directory.container.history.VersionGaps;
import io.spillway.cluster.directory.container.intent.IntentTable;
import io.spillway.cluster.directory.container.location.GarbageTable;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.location.PackShares;
import io.spillway.cluster.directory.container.transaction.ProtectionRow;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.ExpiredTable;
import io.spillway.cluster.directory.container.version.ExpiryBatchTable;
import io.spillway.cluster.directory.container.version.NoncurrentTable;
import io.spillway.cluster.directory.container.version.ReadTable;
import io.spillway.cluster.directory.container.version.RenameTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionRow.Placement;
import io.spillway.cluster.directory.container.version.VersionRow.RowTable;
import io.spillway.cluster.directory.container.version.VersionRow.RowTable.Kind;

/**
 * Decides what becomes of a version that is overwritten, deleted or expired: it becomes noncurrent, is set aside in a
 * batch, or is removed with everything that depends on it. It also takes versions out of their batches again.
 */
public final class VersionRetirement {
    private VersionRetirement() {}

    /**
     * Prepares a key for a new version. The overwritten version is removed, and a surviving current version becomes
     * noncurrent.
     */
    public static void supersede(Transaction tx, ObjectKey key, Optional<VersionRow> current, Graces graces) {
        supersede(tx, key, current, gone -> retireOverwritten(tx, gone, graces));
    }

    /**
     * Prepares a key for a new version.
     *
     * @param dispose disposes of the overwritten version
     */
    public static void supersede(Transaction tx, ObjectKey key, Optional<VersionRow> current,
            Consumer<VersionRow> dispose) {
        Optional<VersionRow> replaced = switch (tx.header().versioning) {
            case OFF -> current;
            case ENABLED -> Optional.empty();
            case SUSPENDED ->
                current.filter(found -> !found.value().named())
                        .or(() -> NoncurrentTable.find(tx.file(), key, VersionId.NULL));
        };
        replaced.ifPresent(dispose);
        if (current.isPresent() && (replaced.isEmpty() || !replaced.get().isCurrent())) {
            VersionWriter.toggleCurrent(tx, current.get());
        }
    }

    /** Logs that a version was overwritten, and retires it. */
    public static void retireOverwritten(Transaction tx, VersionRow version, Graces graces) {
        HistoryLog.logOverwrite(tx, version);
        moveToHistoryOrRemove(tx, version, graces);
    }

    /** Moves a version into the history or, if the bucket has none, deletes it permanently. */
    public static void moveToHistoryOrRemove(Transaction tx, VersionRow version, Graces graces) {
        if (ProtectionRow.isLoggingHistory(tx)) {
            setAside(tx, version, 0);
        } else {
            remove(tx, version, graces);
        }
    }

    /** Deletes a version and its dependent rows, and records its local and remote data as garbage. */
    public static void remove(Transaction tx, VersionRow version, Graces graces) {
        byte[] id = version.rawId();
        if (version.value().placement() == Placement.BOTH || version.value().placement() == Placement.REMOTE) {
            PackShares.noteShare(tx, id, Optional.empty(),
                    tx.timeAfter(graces.remote()));
        }
        MetachunkTable.dropAll(tx, id);
        IntentTable.versionRemoved(tx, id, graces);
        RenameTable.deleteKeys(tx, id);
        UnprotectedTable.remove(tx, id);
        ReadTable.remove(tx, version);
        VersionGaps.noteDestroyed(tx, version);
        tx.file().update("DELETE FROM attributes WHERE version=?", id);
        VersionWriter.delete(tx, version);
    }

    /**
     * Moves a version into the history.
     *
     * @param minRetentionMillis the minimum retention in milliseconds, even if the history is shorter
     */
    public static void setAside(Transaction tx, VersionRow version, long minRetentionMillis) {
        moveToBatch(tx, version, HistoryBatches.addVersion(tx, version, minRetentionMillis, tx.commitTime()),
                Kind.VERSION);
    }

    /** Sets a version aside as of the primary's last event, so that a purge there ends it here too. */
    public static void setAsideReplica(Transaction tx, VersionRow version, SectionHistory sent) {
        moveToBatch(tx, version, HistoryBatches.addVersion(tx, version, 0, sent.latest()), Kind.VERSION);
    }

    public static void moveToBatch(Transaction tx, VersionRow version, long batch, Kind kind) {
        VersionWriter.delete(tx, version);
        VersionWriter.insert(tx, version.inTable(new RowTable.Expired(batch, kind)));
    }

    /** Sets aside versions that the primary does not have, for an operator to resolve. */
    public static void setAsideDivergent(Transaction tx, List<VersionRow> versions) {
        setAsideDivergent(tx, versions.iterator());
    }

    /** Takes the versions one by one, so that a whole bucket need not fit in memory. Without any, it does nothing. */
    public static void setAsideDivergent(Transaction tx, Iterator<VersionRow> versions) {
        if (versions.hasNext()) {
            long batch = GarbageTable.noteExpired(tx, tx.timeAfter(Section.DIVERGENT_RETENTION));
            var sizes = new LongSummaryStatistics();
            versions.forEachRemaining(version -> {
                moveToBatch(tx, version, batch, Kind.VERSION);
                sizes.accept(version.size());
            });
            ExpiryBatchTable.recordDivergentBatch(tx, batch, sizes);
        }
    }

    /** Restores a set-aside version as noncurrent, because the other site has it. */
    public static Optional<VersionRow> restoreAsNoncurrent(Transaction tx, ObjectKey key, VersionId version) {
        Optional<VersionRow> aside = ExpiredTable.find(tx.file(), key, version);
        aside.ifPresent(row -> {
            VersionWriter.delete(tx, row);
            ExpiryBatchTable.subtractVersion(tx, ExpiredTable.expiredTableOf(row).batch(), /* current= */ false,
                    row.size());
            HistoryBatches.subtractVersion(tx, ExpiredTable.expiredTableOf(row).batch(), row.size());
            VersionWriter.insert(tx, row.inTable(RowTable.FORMER));
        });
        return aside.map(row -> row.inTable(RowTable.FORMER));
    }

    /** Removes the row of a version that comes back. */
    public static void removeRestoredRow(Transaction tx, VersionRow version) {
        VersionWriter.delete(tx, version);
        uncountFromBrake(tx, version);
        HistoryBatches.subtractVersion(tx, ExpiredTable.expiredTableOf(version).batch(), version.size());
    }

    /** Removes a version from the expiry brake's counts. */
    public static void uncountFromBrake(Transaction tx, VersionRow version) {
        if (ExpiredTable.expiredTableOf(version).kind() != Kind.REPLACED) {
            ExpiryBatchTable.subtractVersion(tx, ExpiredTable.expiredTableOf(version).batch(),
                    ExpiredTable.expiredTableOf(version).representsMarker() || tx.header().versioning == Versioning.OFF,
                    version.size());
        }
    }
}
