package io.spillway.appliance.command;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.appliance.node.NodeRestore;
import io.spillway.appliance.node.StartException;
import io.spillway.appliance.wiring.ReadOnlyStore;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.restore.RebuildResult;

/**
 * One bucket of a target, restored read-only and opened at the moment that an export is to write. It owns nothing
 * outside its scratch folder.
 *
 * @param backup the bucket as its backup has it
 * @param exact present if that backup's history has the moment that was asked for
 */
record BackupMoment(ReadOnlyStore store, NodeRestore.RestoreResult restored, RebuildResult.Container backup,
        Optional<Instant> exact) implements AutoCloseable {
    /** Restores and opens the last backup up to a time. */
    interface Restorer {
        BackupMoment restore(Instant upTo) throws Exception;
    }

    /** Lists the times of a bucket's backups, oldest first. */
    interface BackupTimes {
        List<Instant> of(ContainerRef bucket) throws Exception;
    }

    /**
     * Finds the backup that comes closest to a moment. The newest is tried first, because its history usually reaches
     * back far enough; then the first one after the moment, for a short history; then the last one before it.
     */
    static BackupMoment find(Optional<Instant> wanted, Restorer restorer, BackupTimes times) throws Exception {
        BackupMoment newest;
        try {
            newest = restorer.restore(Instant.MAX);
        } catch (StartException | RefusedException e) {
            return restoreDeletedBucket(wanted.orElseThrow(() -> e), restorer, e);
        }
        if (wanted.isEmpty() || !wanted.get().isBefore(newest.completeUntil())) {
            return newest;
        }
        Instant moment = wanted.get();
        if (newest.hasHistoryOf(moment)) {
            return newest.at(moment);
        }
        newest.close();
        List<Instant> made = times.of(newest.backup.ref());
        // A backup lacks the last writes before it, so the moment may be complete only in the second one after it.
        Instant last = newest.backup.asOf();
        for (Instant later : made.stream().filter(time -> time.isAfter(moment) && time.isBefore(last))
                .limit(2).toList()) {
            BackupMoment next = restorer.restore(later);
            boolean complete = !moment.isAfter(next.completeUntil());
            if (complete && next.hasHistoryOf(moment)) {
                return next.at(moment);
            }
            next.close();
            if (complete) {
                break;
            }
        }
        if (!made.isEmpty() && made.getFirst().isAfter(moment)) {
            return restoreDeletedBucket(moment, restorer, new RefusedException("no backup of bucket "
                    + newest.backup.name() + " reaches back to " + moment + "; name " + made.getFirst()
                    + " or a later time"));
        }
        return restorer.restore(moment);
    }

    /** At the moment, the name may have belonged to a bucket that only the older backups know. */
    private static BackupMoment restoreDeletedBucket(Instant moment, Restorer restorer, Exception otherwise)
            throws Exception {
        try {
            return restorer.restore(moment);
        } catch (StartException | RefusedException e) {
            otherwise.addSuppressed(e);
            throw otherwise;
        }
    }

    /** Returns the time up to which the backup has every write: a protected bucket's recovery point. */
    Instant completeUntil() {
        return backup.protection().flatMap(RebuildResult.Protected::recoveryPoint).filter(backup.asOf()::isAfter)
                .orElse(backup.asOf());
    }

    private boolean hasHistoryOf(Instant moment) throws ObjectStoreException {
        try {
            return store.batchReads().asOf(backup.name(), moment).requireCovered().logged();
        } catch (ObjectStoreException.OutsideHistory _) {
            return false;
        }
    }

    private BackupMoment at(Instant moment) {
        return new BackupMoment(store, restored, backup, Optional.of(moment));
    }

    @Override
    public void close() {
        store.close();
    }
}
