package io.spillway.cluster.directory.container.protection;

import java.util.Objects;

import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.directory.HistoryCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.history.HistoryActivity;
import io.spillway.cluster.directory.container.history.HistoryBatches;
import io.spillway.cluster.directory.container.history.HistoryClock;
import io.spillway.cluster.directory.container.history.HistoryLog;
import io.spillway.cluster.directory.container.history.UnprotectedTable;
import io.spillway.cluster.directory.container.intent.IntentTable;
import io.spillway.cluster.directory.container.move.Relocation;
import io.spillway.cluster.directory.container.site.ReplicatedHistory;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.ProtectionRow;
import io.spillway.cluster.directory.container.transaction.ReplayRule;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.VersionRow.Placement;
import io.spillway.cluster.directory.container.version.VersionTable;

/** Configures a bucket's history and protection, publishes its recovery point, and purges or corrects its history. */
public final class ProtectionCommands {
    private ProtectionCommands() {}

    public static Outcome configure(Transaction tx, HistoryCommand.ConfigureProtection command) {
        ProtectionRow old = ProtectionRow.of(tx);
        long keep = command.keep().toMillis();
        String target = command.target().orElse(null);
        long inForce = old.retentionAt(tx.safeTime());
        boolean shortens = keep < old.keep();
        var next = new ProtectionRow(target, keep, shortens ? inForce : old.formerKeep(),
                shortens ? tx.safeTime() + History.SHORTENING_DELAY.toMillis() : old.formerUntil(),
                inForce == 0 ? tx.commitTime() : old.since(), old.point(), old.mark(), old.seed());
        if (!Objects.equals(target, old.target())) {
            UnprotectedTable.clear(tx);
            next = next.withRecoveryPoint(null, null).withSeedPosition(target == null ? null : new byte[0]);
        }
        next.store(tx);
        ChangeTable.recordSettings(tx);
        return new Outcome.Done();
    }

    /** Publishes a recovery point, unless it precedes the history's start, where the fallback versions are gone. */
    public static Outcome publishRecoveryPoint(Transaction tx, HistoryCommand.PublishRecoveryPoint command) {
        ProtectionRow row = ProtectionRow.of(tx);
        long point = command.point().toEpochMilli();
        if (row.target() != null && row.seed() == null && (command.mark().isPresent() || point + 1 >= row.since())) {
            row.withRecoveryPoint(point, command.mark().orElse(null)).store(tx);
        }
        return new Outcome.Done();
    }

    public static Outcome dropCopies(Transaction tx, HistoryCommand.DropCopies command) {
        for (Generation version : command.versions()) {
            VersionTable.findGeneration(tx, version)
                    .filter(row -> row.value().placement() == Placement.BOTH
                            && !IntentTable.hasOpen(tx.file(), row.version()))
                    .ifPresent(row -> Relocation.dropProtectionCopy(tx, row, command.graces()));
        }
        return new Outcome.Done();
    }

    public static Outcome purgeHistory(Transaction tx, HistoryCommand.PurgeHistory command) {
        long before = Math.min(command.before().toEpochMilli(), tx.commitTime());
        int ended = HistoryBatches.expireBefore(tx, before, HistoryBatches.MAX_BATCHES_PER_PURGE);
        if (ended > 0 && !tx.replays(ReplayRule.PLAIN_HISTORY)) {
            // A secondary's positions are the primary's, so it must not count a change of its own.
            if (tx.header().state == Header.State.OPEN) {
                ReplicatedHistory.notePurge(tx, before);
                ChangeTable.recordSettings(tx);
            }
        } else if (ended > 0 && tx.header().isInUse()) {
            ChangeTable.recordSettings(tx);
        }
        return new Outcome.Moved(ended + HistoryLog.trim(tx));
    }

    /** Corrects a bucket that nobody writes to. It counts as a change, so that the bucket is backed up again. */
    public static Outcome correctHistoryTimes(Transaction tx) {
        if (HistoryClock.isAhead(tx.file(), ProtectionRow.of(tx), tx.commitTime())) {
            HistoryClock.correctClockFault(tx);
            if (tx.header().isInUse()) {
                ChangeTable.recordSettings(tx);
            }
        }
        return new Outcome.Done();
    }

    public static Outcome settleWave(Transaction tx) {
        HistoryActivity.settleWave(tx);
        if (tx.header().isInUse()) {
            ChangeTable.recordSettings(tx);
        }
        return new Outcome.Done();
    }
}
